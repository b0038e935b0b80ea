using System.CommandLine;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Protocol.Tokens;

namespace Membership.Cli.Connections;

/// <summary>Two options for a secret: <c>NAME-file</c> reads it from a file, and <c>NAME</c> has the secret itself.</summary>
/// <param name="name">The name of the option, such as <c>--token</c>.</param>
/// <param name="description">The kind of secret, such as "join token". It is also the prompt at a terminal.</param>
/// <param name="variable">
/// The environment variable with the secret; null for none. A second variable with the suffix <c>_FILE</c> names a file with the secret.
/// </param>
internal sealed class SecretOption(string name, string description, string? variable = null)
{
    private readonly Option<string> _file = new($"{name}-file")
    {
        Description = $"a file containing the {description}; - for stdin{(variable is null ? "" : $" [env {variable}_FILE]")}",
        HelpName = "FILE",
    };

    private readonly Option<string> _text = new(name)
    {
        Description = $"the secret itself (visible in shell history and process lists){(variable is null ? "" : $" [env {variable}]")}",
        HelpName = "SECRET",
    };

    public IEnumerable<Option> Options => [_file, _text];

    /// <summary>True when one of the options is on the command line.</summary>
    public bool IsGiven(CommandContext context) => context.Has(_file) || context.Has(_text);

    /// <summary>Reads the secret; returns null when there is none.</summary>
    /// <exception cref="ToolException">Both options are set, or the file has no secret.</exception>
    public string? Read(CommandContext context)
    {
        if (context.Has(_file) && context.Has(_text)) throw ToolException.WrongArgument($"{name} and {name}-file exclude each other, set one of them");
        if (context.Get(_text) is { } text) return NotEmpty(text, name);
        if (context.Get(_file) is { } file) return ReadFile(context, file);
        return IsGiven(context) || variable is null ? null : ReadEnvironment(context, variable);
    }

    /// <summary>Reads a new secret, which the command sets in the registry. A weak secret is accepted with a warning.</summary>
    public string? ReadNew(CommandContext context)
    {
        var secret = Read(context);
        if (secret is not null && TokenStrength.IsWeak(secret))
            context.Terminal.WriteError($"warning: {name} is easy to guess, use a longer one, for example from 'openssl rand -base64 24'");
        return secret;
    }

    private string? ReadEnvironment(CommandContext context, string variable)
    {
        if (context.Settings.Variable(variable) is { } text) return text;
        return context.Settings.Variable($"{variable}_FILE") is { } file ? ReadFile(context, file) : null;
    }

    private string ReadFile(CommandContext context, string file)
    {
        if (file == "-") return NotEmpty(context.Terminal.AskSecret(description, context.Cancel), file);
        return NotEmpty(InputFile.LinesOf(InputFile.ReadText(file)).Select(Terminal.SecretIn).FirstOrDefault(secret => secret is not null) ?? "", file);
    }

    private static string NotEmpty(string secret, string source) =>
        secret.Length > 0 ? secret : throw ToolException.WrongArgument($"{source} has no secret, write one into it");
}
