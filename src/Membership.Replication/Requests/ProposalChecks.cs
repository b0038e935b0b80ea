using Membership.Protocol.Requests;
using Membership.Queries;
using Membership.Replication.Transport;

namespace Membership.Replication.Requests;

/// <summary>Prepares a proposal for the log. Every way to propose uses this class, so no caller can skip a check.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ProposalChecks(MembershipStore store, ReadBarrier reads, TimeProvider time)
{
    // Since this state version, the state machine itself looks up the current key of a node.
    private const uint CurrentKeySinceVersion = 5;

    // A leader raises the state version within a second after the last voter supports it. The wait is shorter than the time after which a client gives up.
    private const int UpgradeLooksMax = 150;
    private static readonly TimeSpan UpgradePause = TimeSpan.FromMilliseconds(20);

    // The state has at least this version.
    private volatile uint _version;

    // A new cluster begins at version 1, and then rises to its newest version in one step.
    private volatile uint _awaited = ReleaseCheck.OldestStateVersion;

    /// <summary>The state version at which this voter holds the cluster; null for none. A proposal does not wait for a later version.</summary>
    public uint? Hold { get; init; }

    /// <summary>Gives proposals their fingerprints.</summary>
    public KeyedProposals Keyed => field ??= new(store, reads);

    /// <summary>Returns the proposal with the verdicts on its keys and documents, and with the key version of its actor.</summary>
    /// <param name="proposal">A proposal whose shape is valid.</param>
    public Proposal Prepare(Proposal proposal)
    {
        var mutation = MutationChecks.Judge(proposal.Mutation);
        if (proposal.Actor is not { MeansCurrentKey: true, Node: var node })
            return ReferenceEquals(mutation, proposal.Mutation) ? proposal : proposal with { Mutation = mutation };

        var keyVersion = HasVersion(CurrentKeySinceVersion) ? 0 : new CredentialRecords(store).PresentKey(node)?.Version ?? 1;
        return proposal with { Mutation = mutation, Actor = Actor.ForNode(node, keyVersion) };
    }

    /// <summary>Returns the state version to wait for, so that the first writes of a new cluster don't run under the rules of version 1.</summary>
    public uint VersionFor(Mutation mutation) => Math.Max(mutation.SinceVersion(), _awaited);

    /// <summary>Returns true when a mutation need not wait for a later state version.</summary>
    public bool HasVersionFor(Mutation mutation) => HasVersion(VersionFor(mutation));

    /// <summary>Returns true when this replica's state has this version or a later one.</summary>
    public bool HasVersion(uint version) => _version >= version || (_version = store.Summary.Version) >= version;

    /// <summary>Gives a new cluster the time to raise its state version. Without this wait, a new command would be unknown in the first second.</summary>
    /// <returns>False when no leader answered, or when the token was cancelled. True also when the version did not rise.</returns>
    public async Task<bool> WaitForVersionAsync(uint version, bool canGoElsewhere, CancellationToken token)
    {
        try
        {
            await reads.ConfirmAsync(canGoElsewhere, token).ConfigureAwait(false);
            for (var look = 0; look < UpgradeLooksMax && !HasVersion(version) && !(Hold < version); look++)
                await time.PauseAsync(UpgradePause, token).ConfigureAwait(false);

            // If a missing voter prevents the upgrade, later writes must not wait for it again.
            _awaited = 0;
            return true;
        }
        catch (Exception e) when (e is ReplicaUnavailableException or OperationCanceledException)
        {
            return false;
        }
    }
}
