using Membership.Protocol.Requests;
using Membership.Protocol.Tokens;
using Membership.Queries;
using Membership.Registry.Admission;
using Membership.Registry.Telemetry;
using Membership.Replication;
using Membership.Replication.Telemetry;
using Membership.State;
using Microsoft.Extensions.Logging;

namespace Membership.Registry.Handling;

/// <summary>Tells the operator why a join key was refused. The caller does not learn it, because the reason would help to guess keys.</summary>
/// <remarks>The reason comes from the present state. Thread-safe.</remarks>
internal sealed class RefusedKeyLog(MembershipReplica replica, ClusterSecret secret, TimeProvider time, ILogger logger)
{
    private readonly LogThrottle _lines = new(LogThrottle.ConnectionPause, time);

    // Anyone can make up keys, and each line about such a key costs a search in the audit trail.
    private readonly Budget _missingKeys = new(perSecond: 0.2, burst: 20, time);

    /// <summary>Logs the join keys of a command that were refused, or have not taken effect for a member.</summary>
    public void Note(MutationCommand command, in Outcome outcome)
    {
        if (outcome.Repeated || !logger.IsEnabled(LogLevel.Information)) return;
        if (outcome.Code == Code.JoinTokenInvalid) Note(command.FindRejected(outcome), isMember: false);
        if (!outcome.IsOk) return;
        foreach (var (step, results) in outcome.Transaction is { } all ? command.Steps.Zip(all.Steps) : [(command, outcome.Results)])
        {
            if (step.Mutation is EnrolNode && results is { Existed: true, KeyNotApplied: true }) Note(step, isMember: true);
        }
    }

    private void Note(MutationCommand command, bool isMember)
    {
        if (command.ShownKey is not { } shown) return;
        var reason = replica.Read(0, (state, _) => FindFault(state, shown, command.Mutation, isMember));
        if (reason is null && _missingKeys.Take(default) > TimeSpan.Zero) return;
        if (!_lines.IsDue($"{shown} {reason}"))
        {
            if (reason is null) _missingKeys.Charge(default, -1);
            return;
        }

        var machine = command.Mutation is JoinWithKey join ? $"node {join.Node}" : Describe(command.RegisteredKey);
        logger.JoinKeyRefused(shown.Id, shown.Network, machine, reason ?? replica.Read(shown, ExplainAbsence));
    }

    // An agent prints its fingerprint, and the CLI takes the whole key.
    private static string Describe(PublicKey? key) => $"the public key {key} (fingerprint {key?.Fingerprint})";

    private static string ExplainAbsence(MembershipState state, JoinKeyText shown)
    {
        var (admin, removals) = (new Viewer(state, Actor.Admin()), new AuditFilter { Network = shown.Network, Action = "join_key.removed" });
        if (!admin.GetNetwork(shown.Network).IsOk) return "the network does not exist";
        var found = admin.GetLatestAudit(removals, limit: 1, selects: record => record.Attributes["key_id"] is ulong id && id == shown.Id);
        return found.Answer?.Items is [var removal]
            ? $"the key was removed with the cause {removal.Attributes["cause"]}"
            : "the network has no such key, and the latest audit records do not name it";
    }

    // Returns null for a key that the state does not have.
    private string? FindFault(MembershipState state, JoinKeyText shown, Mutation mutation, bool isMember) =>
        !state.Tables.Joins.Keys.TryGetValue(new(shown.Network, shown.Id), out var key) ? null
        : secret.MakeKeyProof(shown, key.Verifier) != key.Verifier.Mac ? "its secret is wrong, or the cluster's secret was replaced"
        : !state.Tables.IsLive(shown.Network, key, Math.Max(state.ClusterTime, replica.ClockMs)) ? "the key or the member that created it has expired"
        : state.Tables.AreSecretsPaused(shown.Network, key.Sponsor) ? "the member that created it is suspended"
        : mutation is EnrolNode && !key.Enrols ? "the key was created without 'enrols', so it admits only registered nodes, by join_with_key"
        : IsOfAnotherPerson(state, key.ExternalId, mutation)
            ? "the machine's node does not have the key's external id. An admin can set it with 'membership node external-id'"
        : isMember && IsOfSuspendedMember(state, shown, mutation) ? "the member is suspended, or waits for approval"
        : isMember && key.RequiresApproval ? "the key requires approval, so it changes nothing for an existing member"
        : isMember ? "the member has used the key before, or keeps tags, an expiry or a lifetime that a key must not replace"
        : FindRemoval(state, shown, mutation) is { } removal
            ? $"the machine has a removal with the cause {removal.Cause.ToText()}. An admin can lift it with 'membership removal lift'"
        : "the key has admitted this machine before, and it is no longer a member. The machine needs a new key";

    private static bool IsOfAnotherPerson(MembershipState state, string person, Mutation mutation) =>
        person.Length > 0 && FindNode(state, mutation) is { } id && state.Tables.TryGetNode(id, out var node) && node.ExternalId != person;

    private static bool IsOfSuspendedMember(MembershipState state, JoinKeyText shown, Mutation mutation) =>
        FindNode(state, mutation) is { } node && state.Tables.IsSuspended(shown.Network, node);

    private static NodeId? FindNode(MembershipState state, Mutation mutation) => mutation switch
    {
        JoinWithKey join => join.Node,
        { RegisteredKey: { } pair } => new CredentialRecords(state).FindNode(pair),
        _ => null,
    };

    private static RemovalAnswer? FindRemoval(MembershipState state, JoinKeyText shown, Mutation mutation)
    {
        var admin = new Viewer(state, Actor.Admin());
        var pair = mutation is JoinWithKey join ? admin.GetNode(join.Node).Answer?.PublicKey : mutation.RegisteredKey;
        if (pair is null) return null;
        return admin.ListRemovals(shown.Network, pair).Answer?.Items.FirstOrDefault(removal => removal.KeyIds.Contains(shown.Id));
    }
}
