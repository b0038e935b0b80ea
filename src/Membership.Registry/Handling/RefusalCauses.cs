using Membership.Protocol.Answers;
using Membership.Protocol.Requests;
using Membership.Replication;

namespace Membership.Registry.Handling;

/// <summary>Names the voters and the setting behind a refusal that the request has not caused: a held upgrade, or a full state.</summary>
internal static class RefusalCauses
{
    /// <summary>Adds the cause to the error of a mutation, if it has such a cause.</summary>
    public static async Task AddAsync(MembershipReplica replica, Request request, AnswerWriter writer, CancellationToken token)
    {
        if (writer.Error is not { Code: Code.StateFull or Code.UnknownCommand or Code.InvalidArgument, Field: null, Detail: null } error) return;
        if (request.Command is not MutationCommand command) return;
        var (state, needed) = (replica.Engine.Store.Summary, command.Mutation.SinceVersion());
        if (error.Code != Code.StateFull && needed <= state.Version) return;

        var reports = await replica.Engine.Tolerance.ReadReportsAsync(token).ConfigureAwait(false);
        writer.WriteError(error.Code == Code.StateFull
            ? error with { Detail = StateWarnings.OfLimit(state.Limit.BytesMax, ReplicaReport.LimitsOf(reports)) }
            : error with { Field = AnswerNames.StateVersion, Detail = OfVersion(needed, replica.Status, reports) });
    }

    // The reports can be missing on a busy machine, but the replica always knows its own hold.
    private static string OfVersion(uint needed, ReplicaStatus own, IEnumerable<ReplicaReport> reports)
    {
        var holders = reports.Where(report => report.IsVoter && report.HeldStateVersion < needed).Select(report => report.Address.Id).ToList();
        if (holders is [] && own.HeldStateVersion < needed && own.Role != ReplicaRole.Reader) holders.Add(own.ReplicaId);
        return $"the change needs state version {needed}, but " + (holders is []
            ? $"the cluster stays at {own.StateVersion} until every voter responds, runs a release with that version, and has no hold"
            : $"HoldStateVersion (--hold-state-version) of {StateWarnings.NameVoters(holders)} holds the cluster at {own.StateVersion}");
    }
}
