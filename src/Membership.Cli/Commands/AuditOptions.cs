using System.CommandLine;
using Membership.Audit;
using Membership.Cli.Connections;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Queries;

namespace Membership.Cli.Commands;

/// <summary>Options that select audit records. The replicas apply some of these options, and the tool applies the others.</summary>
internal static class AuditOptions
{
    private static readonly Option<IdOrName<NetworkId>> Network = Arguments.NetworkFilter();
    private static readonly Option<IdOrName<NodeId>> About = Arguments.NodeFilter();
    private static readonly Option<string> Action = Text("--action", "only records with this action, such as network.joined", "ACTION");
    private static readonly Option<string> ActorName = Text("--actor", "only changes by this actor, such as admin:0 or node:5", "ACTOR");
    private static readonly Option<DateTimeOffset?> Since = Time("--since", "only records since this date or time; 2h means two hours ago");
    private static readonly Option<DateTimeOffset?> Until = Time("--until", "only records before this time");
    private static readonly Option<ulong?> From = Arguments.Revision("--from-revision", "start at this revision (default: the oldest record)");

    private static readonly Option<RequestId?> Request = new("--request")
    {
        Description = "only records for this request id; use it to resolve an unknown outcome",
        HelpName = "ID",
        CustomParser = Parsing.Of<RequestId?>(word => RequestId.TryParse(word, out var id) ? id : null, "a request id (32 hex digits)"),
    };

    public static IEnumerable<Option> All => [Network, About, Action, ActorName, Since, Until, From, Request];

    /// <summary>Returns the filter for the replicas.</summary>
    public static AuditFilter FilterOf(CommandContext context) =>
        new() { Network = context.Get(Network), Node = context.Get(About), Action = context.Get(Action), FromRevision = context.Get(From) };

    /// <summary>Returns the instants of the options <c>--since</c> and <c>--until</c>, as far as they are set.</summary>
    public static IEnumerable<string> DescribeTimes(CommandContext context) =>
        from option in new[] { Since, Until }
        let time = context.Get(option)
        where time is not null
        select $"{option.Name} is {Timestamp.OfMilliseconds(time.Value)}";

    /// <summary>Applies the options that the replicas do not know.</summary>
    public static bool Selects(CommandContext context, AuditEntry record) =>
        (context.Get(ActorName) is not { } actor || record.Actor == actor)
        && (context.Get(Request) is not { } request || record.RequestId == request)
        && (context.Get(Since) is not { } since || record.Time >= since.ToUnixTimeMilliseconds())
        && (context.Get(Until) is not { } until || record.Time < until.ToUnixTimeMilliseconds());

    /// <summary>Returns true when the options could select records before this one. The replicas check a first revision themselves.</summary>
    public static bool BeginsUpTo(CommandContext context, AuditEntry record) => context.Get(From) is null && !(context.Get(Since)?.ToUnixTimeMilliseconds() > record.Time);

    public static bool HasStartTime(CommandContext context) => context.Has(Since);

    private static Option<string> Text(string name, string description, string form) => new(name) { Description = description, HelpName = form };

    private static Option<DateTimeOffset?> Time(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "TIME",
        CustomParser = Parsing.OfTime(Parsing.Moment, "a time such as 2026-07-01, 2026-07-01T12:00:00Z, or 2h for two hours ago"),
    };
}
