using Membership.Cli.Commands;
using Membership.Cli.Infrastructure;

return (int)await new CommandLine(CommandList.All).RunAsync(args);
