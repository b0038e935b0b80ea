using Membership.Events;

namespace Membership.Client;

/// <summary>Finds the tokens and join keys that stop working. The rules differ between state versions, so dry runs decide.</summary>
internal sealed class SecretEffects(OptionalReads reads, AccessChange change, NetworkInfo network, IReadOnlyList<JoinKeyInfo> keys)
{
    // A node takes up to two steps of a transaction.
    private const int NodesPerDryRun = 250;

    private readonly Stopped _revoked = new(network.Network);
    private readonly Stopped _paused = new(network.Network);

    // False when a token may stop although no event has shown it.
    private bool _isComplete;

    /// <summary>True when the network already admits by a join token, and the change is not known to revoke it.</summary>
    public bool KeepsJoinToken => network.JoinRule == JoinRule.Token && !_revoked.JoinToken;

    private NetworkId Id => network.Network;

    private bool AffectsSetter => Affects(network.AdminTokenSetBy) || Affects(network.JoinTokenSetBy);

    public async Task ReadAsync()
    {
        _revoked.Add(change.Events);
        if (change.Leaving.Count + change.Suspending.Count + change.Demoting.Count == 0) return;
        if (keys.Count == 0 && !AffectsSetter) return;
        var isAdmin = await reads.IsAdminAsync().ConfigureAwait(false);
        _isComplete = isAdmin;

        // A suspension has no events for the secrets that it pauses, but the departure of the suspended member would revoke exactly these.
        await ProbeAsync(SuspendAndRemove).ConfigureAwait(false);

        Transaction SuspendAndRemove(Transaction all, NodeId node) => isAdmin
            ? all.SetNodeSuspended(node, suspended: true).DeregisterNode(node)
            : all.SetMemberSuspended(Id, node, suspended: true).KickMember(Id, node);
    }

    /// <summary>After a departure, reads what the dry run has hidden. The caller must still manage the network.</summary>
    public async Task ReadOutcomeAsync()
    {
        if (_isComplete || !AffectsSetter) return;
        if (await reads.NetworkAsync(Id).ConfigureAwait(false) is not { } after) return;
        _revoked.AdminToken = after.AdminTokenSetBy != network.AdminTokenSetBy;
        _revoked.JoinToken = after.JoinTokenSetBy != network.JoinTokenSetBy;
        _isComplete = true;
    }

    public bool KeepsWorking(JoinKeyInfo key) => !_revoked.Keys.Contains(key.KeyId) && !_paused.Keys.Contains(key.KeyId);

    public IEnumerable<AccessWarning> Warnings()
    {
        if (network.AdminTokenSetBy is { } admin && Affects(admin))
            yield return OfToken(admin, "network's admin token", _revoked.AdminToken, _paused.AdminToken, $"admin-token {Id}");
        if (network.JoinTokenSetBy is { } setter && Affects(setter))
            yield return OfToken(setter, "join token", _revoked.JoinToken, _paused.JoinToken, $"join-rule {Id} token");
        foreach (var key in keys.Where(key => !KeepsWorking(key)))
            yield return new(null, $"{AccessWarning.NameOf(key)} {FateOf(_revoked.Keys.Contains(key.KeyId), isPaused: true)}");
    }

    private AccessWarning OfToken(NodeId setter, string token, bool isRevoked, bool isPaused, string command)
    {
        // No query shows a paused token to a caller that cannot see its events.
        if (!_isComplete && change.Suspending.Contains(setter)) isPaused = true;
        return new(setter, $"has set the {token}, which {FateOf(isRevoked, isPaused)}", $"replace it with 'membership network {command}'");
    }

    private string FateOf(bool isRevoked, bool isPaused)
    {
        if (isRevoked) return "is revoked by this change";
        if (isPaused) return "stops working during the suspension";
        return _isComplete ? "stays valid" : "may be revoked or stay valid";
    }

    private bool Affects(NodeId? setter) =>
        setter is { } node && (change.Leaving.Contains(node) || change.Suspending.Contains(node) || change.Demoting.Contains(node));

    private async Task ProbeAsync(Func<Transaction, NodeId, Transaction> add)
    {
        foreach (var some in change.Suspending.Chunk(NodesPerDryRun))
        {
            if (await reads.DryRunAsync(some.Aggregate(new Transaction(), add)).ConfigureAwait(false) is { } events) _paused.Add(events);
            else _isComplete = false;
        }
    }

    private sealed class Stopped(NetworkId id)
    {
        public bool AdminToken { get; set; }

        public bool JoinToken { get; set; }

        public HashSet<uint> Keys { get; } = [];

        public void Add(IEnumerable<Event> events)
        {
            foreach (var one in events.Where(one => one.Subjects.Network == id))
            {
                AdminToken |= one is NetworkAdminTokenChanged;
                JoinToken |= one is NetworkJoinRuleChanged { TokenChanged: true };
                if (one is JoinKeyRemoved removed) Keys.Add(removed.KeyId);
            }
        }
    }
}
