using System.Diagnostics;
using Membership.Replication.Telemetry;

namespace Membership.Replication.Requests;

/// <summary>
/// Creates the tracing activities of a proposal. They are <c>membership.propose</c>, <c>membership.forward</c> (only when another replica leads), and
/// <c>membership.entry</c>, which contains <c>membership.apply</c>. A log entry can have many proposals. Its activity continues the trace of the first
/// traced proposal and links to the traces of the others.
/// </summary>
internal static class ProposalTrace
{
    // An entry can have up to 4 096 proposals. A trace with that many links would be of little use.
    private const int LinksMax = 128;

    /// <summary>Starts the activity that covers a caller's wait for the outcome of a proposal.</summary>
    public static TraceSpan Propose(MutationKind kind) =>
        MembershipTelemetry.IsTraced ? TraceSpan.Start("membership.propose").With("membership.command", kind.ToText()) : default;

    /// <summary>Starts the activity that covers a request with proposals to the leader.</summary>
    public static TraceSpan Forward(IReadOnlyList<PendingProposal> proposals, string? leader) =>
        Start("membership.forward", ActivityKind.Client, proposals).With("membership.leader.id", leader);

    /// <summary>Starts the activity that covers a log entry, from the append on the leader until the entry is applied.</summary>
    public static TraceSpan Entry(IReadOnlyList<PendingProposal> proposals, long term) =>
        Start("membership.entry", ActivityKind.Internal, proposals).With("membership.term", term);

    /// <summary>Starts the activity that covers the application of a log entry on its leader.</summary>
    public static TraceSpan Apply(Activity entry, long index) =>
        TraceSpan.Start("membership.apply", ActivityKind.Internal, entry.Context).With("membership.index", index);

    private static TraceSpan Start(string name, ActivityKind kind, IReadOnlyList<PendingProposal> proposals)
    {
        if (!MembershipTelemetry.IsTraced) return default;
        var origins = proposals.Select(proposal => proposal.Origin).OfType<Activity>().Distinct().Take(LinksMax + 1).ToArray();
        var parent = origins.Length > 0 ? origins[0].Context : default;
        var links = origins.Skip(1).Select(origin => new ActivityLink(origin.Context));
        return TraceSpan.Start(name, kind, parent, links).With("membership.proposals", proposals.Count);
    }
}
