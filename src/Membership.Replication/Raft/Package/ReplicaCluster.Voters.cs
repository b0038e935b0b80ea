using System.Net;
using System.Threading.Channels;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using Membership.Replication.Storage;

namespace Membership.Replication.Raft;

// Passes the stored voters to the package, and changes them. The package uses a list of voters only after the list is applied. Two majorities overlap only
// if their lists differ by at most one change, so no replica may act on a list that is two changes behind its log.
internal sealed partial class ReplicaCluster
{
    private static readonly TimeSpan UsePause = TimeSpan.FromMilliseconds(1);

    private readonly VoteGate _configuration;

    // Applying an entry must not wait for the package's lock. The installation of a snapshot holds that lock while it waits for the applying to end.
    private readonly Channel<(IReadOnlySet<EndPoint> Voters, long Version)> _stored = Channel.CreateUnbounded<(IReadOnlySet<EndPoint>, long)>();
    private Task _following = Task.CompletedTask;
    private long _usedVersion;

    /// <summary>The log index of the list of voters that the package uses.</summary>
    public long VotersVersion => Volatile.Read(ref _usedVersion);

    /// <summary>Returns when the package uses the stored list of voters. Until then, the election gate is closed.</summary>
    public async Task WaitForStoredVotersAsync(CancellationToken token)
    {
        while (VotersVersion < _configuration.Version) await Task.Delay(UsePause, Clock, token).ConfigureAwait(false);
    }

    /// <summary>Returns when <see cref="RaftCluster{TMember}.Members"/> is the last list of voters in the log. A leader must wait for this before a change.</summary>
    /// <exception cref="NotLeaderException">The leadership has ended.</exception>
    public async Task WaitForVotersAsync(CancellationToken token)
    {
        while (UnusedConfigurations().Count > 0)
        {
            if (!IsLeading) throw new NotLeaderException();
            await Task.Delay(UsePause, Clock, token).ConfigureAwait(false);
        }
    }

    /// <summary>Sends the log to a replica, and then gives it a vote. Returns false when it has a vote already, or has not caught up.</summary>
    /// <param name="address">The replica's Raft address.</param>
    /// <param name="roundsMax">The number of requests within which the replica must catch up.</param>
    /// <param name="token">Cancels the wait.</param>
    public async Task<bool> AddMemberAsync(EndPoint address, int roundsMax, CancellationToken token)
    {
        await WaitForVotersAsync(token).ConfigureAwait(false);
        using var voter = NewVoter(address);
        return await AddMemberAsync(voter, roundsMax, _configuration, static voter => voter.EndPoint, token).ConfigureAwait(false);
    }

    /// <summary>Takes the vote from a replica. Returns false when it has no vote.</summary>
    public async Task<bool> RemoveMemberAsync(EndPoint address, CancellationToken token)
    {
        await WaitForVotersAsync(token).ConfigureAwait(false);
        return await RemoveMemberAsync(ClusterMemberId.FromEndPoint(address), _configuration, static voter => voter.EndPoint, token).ConfigureAwait(false);
    }

    // The election gate: returns true when the log has a committed list of voters that the package does not use yet.
    private bool MissesConfiguration()
    {
        var unused = UnusedConfigurations();

        // A leader appends a list only after the former one is committed. After a crash, this replica may not know of that commit.
        if (unused is [.., var followed, _]) _ = _log.CommitAsync(followed, CancellationToken.None).AsTask().MayBeAbandoned();
        return unused.Count > 1 || unused.Any(index => index <= _log.LastCommittedEntryIndex) || VotersVersion < _configuration.Version;
    }

    private IReadOnlyList<long> UnusedConfigurations() => _log.FindConfigurations(after: VotersVersion);

    private async Task FollowConfigurationAsync(CancellationToken token)
    {
        await UseAsync((await _configuration.LoadConfigurationAsync(token).ConfigureAwait(false)).Members, _configuration.Version, token).ConfigureAwait(false);
        _configuration.ConfigurationChanged += OnStoredAsync;
        _following = UseAllAsync();

        async Task UseAllAsync()
        {
            await foreach (var (voters, version) in _stored.Reader.ReadAllAsync(LifecycleToken).ConfigureAwait(false)) await UseAsync(voters, version, LifecycleToken).ConfigureAwait(false);
        }
    }

    private async Task StopFollowingConfigurationAsync()
    {
        _configuration.ConfigurationChanged -= OnStoredAsync;
        _stored.Writer.TryComplete();
        await _following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private ValueTask OnStoredAsync(IClusterConfiguration<EndPoint> configuration, CancellationToken token)
    {
        _stored.Writer.TryWrite((configuration.Members, _configuration.Version));
        return default;
    }

    private async Task UseAsync(IReadOnlySet<EndPoint> voters, long version, CancellationToken token)
    {
        var change = await ChangeConfigurationAsync(token).ConfigureAwait(false);
        await using (change.ConfigureAwait(false))
        {
            foreach (var former in Members.Where(voter => !voters.Contains(voter.EndPoint))) change.MarkAsRemoved(former);

            // The order of a set differs between processes, and the simulator needs the same order in each run.
            var added = voters.Except(Members.Select(voter => voter.EndPoint)).OrderBy(ReplicaAddress.ToText, StringComparer.Ordinal);
            foreach (var address in added) change.MarkAsAdded(NewVoter(address));
        }

        Volatile.Write(ref _usedVersion, version);
    }

    private Voter NewVoter(EndPoint address) => new(this, address, ClusterMemberId.FromEndPoint(address) == Id ? null : _connect(address), Logger);
}
