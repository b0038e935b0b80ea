using Membership.Replication.Peers;
using Membership.Replication.Storage;
using Membership.Replication.Transport;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Raft;

/// <summary>
/// The channels to all known replicas. Each channel opens at its first use, and opens again after the replica's address has changed.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class PeerSet(
    ReplicaDirectory directory, ReplicaTls? tls, PeerIdentity self, PeerOptions options, TimeProvider time, ILoggerFactory loggers) : IAsyncDisposable
{
    private readonly Lock _sync = new();
    private readonly Dictionary<string, Channel> _channels = [];
    private readonly HashSet<string> _readerIds = [];
    private readonly List<Task> _closing = [];
    private bool _isClosed;

    /// <inheritdoc cref="PeerIdentity.Founding"/>
    public FoundingCheck? Founding => self.Founding;

    /// <inheritdoc cref="PeerIdentity.Releases"/>
    public ReleaseCheck? Releases => self.Releases;

    /// <summary>The readers; null for none. They have channels, but only <see cref="AskReadersAsync"/> asks them all.</summary>
    public ReaderList? Readers { get; init; }

    /// <summary>The channels to all other replicas, except the readers.</summary>
    public IEnumerable<PeerClient> All =>
        directory.All.Select(known => known.Address.Id).Where(id => Readers?.Find(id) is null).Select(Find).OfType<PeerClient>();

    /// <summary>Returns the channel to a replica; null for this replica and for unknown ones.</summary>
    public PeerClient? Find(string? replicaId) => ChannelTo(replicaId)?.Client;

    /// <summary>Returns the forwarder that collects proposals for a replica.</summary>
    public BatchingForwarder? FindForwarder(string? replicaId) => ChannelTo(replicaId)?.Forwarder;

    /// <summary>Returns the connection that asks a replica for its term.</summary>
    public TermClient? FindTerm(string? replicaId) => ChannelTo(replicaId)?.Term;

    /// <summary>Asks all replicas at the same time, and waits for <see cref="PeerOptions.AnswerTimeout"/>. The result has the answers that arrived.</summary>
    public Task<IReadOnlyList<T>> AskAllAsync<T>(Func<PeerClient, CancellationToken, Task<T>> ask, CancellationToken token) =>
        AskAllAsync(static _ => true, ask, token);

    /// <summary>
    /// Asks the chosen replicas at the same time, and waits for the usual time or the given limit. The result contains only the answers that arrived. The
    /// method returns early when <paramref name="isEnough"/> returns true for these answers.
    /// </summary>
    public Task<IReadOnlyList<T>> AskAllAsync<T>(
        Func<string, bool> isChosen, Func<PeerClient, CancellationToken, Task<T>> ask, CancellationToken token,
        Func<IReadOnlyList<T>, bool>? isEnough = null, TimeSpan? answerMax = null) =>
        AskAsync(All.Where(peer => isChosen(peer.Address.ReplicaId)), ask, isEnough, answerMax, token);

    /// <summary>Asks all readers for their status at the same time. The result has the answers that arrived in the usual time.</summary>
    public Task<IReadOnlyList<PeerStatus>> AskReadersAsync(CancellationToken token) =>
        AskAsync((Readers?.All ?? []).Select(reader => Find(reader.Id)).OfType<PeerClient>(), static (peer, t) => peer.GetStatusAsync(t), null, null, token);

    /// <summary>
    /// Asks all replicas for their status. When the answers name voters that this replica did not know, the method asks again, so that it reaches these
    /// voters, too. A replica that waits for its vote needs this, because it may know only one other replica.
    /// </summary>
    public async Task<IReadOnlyList<PeerStatus>> AskStatusesAsync(CancellationToken token, Func<IReadOnlyList<PeerStatus>, bool>? isEnough = null)
    {
        while (true)
        {
            var known = directory.All.ToList();
            var statuses = await AskAllAsync(static _ => true, static (peer, t) => peer.GetStatusAsync(t), token, isEnough).ConfigureAwait(false);
            var trusted = statuses.Where(status => !directory.IsFormer(status.ReplicaId));
            directory.MergeFromPeer(trusted.SelectMany(status => KnownReplica.ParseAll(status.Voters ?? [])));

            // Another task may have brought the same news meanwhile.
            if (directory.All.SequenceEqual(known) || isEnough?.Invoke(statuses) is true) return statuses;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        lock (_sync)
        {
            _isClosed = true;
            foreach (var channel in _channels.Values) _closing.Add(channel.CloseAsync());
            _channels.Clear();
        }

        await Task.WhenAll(_closing).ConfigureAwait(false);
    }

    private async Task<IReadOnlyList<T>> AskAsync<T>(
        IEnumerable<PeerClient> asked, Func<PeerClient, CancellationToken, Task<T>> ask, Func<IReadOnlyList<T>, bool>? isEnough, TimeSpan? answerMax,
        CancellationToken token)
    {
        using var limit = new TimeLimit(answerMax ?? options.AnswerTimeout, time, token);
        var answers = new List<T>();
        var questions = asked.Select(peer => TryAskAsync(peer, ask, limit.Token)).ToArray();
        await foreach (var question in Task.WhenEach(questions).ConfigureAwait(false))
        {
            var (isAnswered, answer) = await question.ConfigureAwait(false);
            if (!isAnswered) continue;
            answers.Add(answer!);
            if (isEnough?.Invoke(answers) is not true) continue;
            await limit.CancelAsync().ConfigureAwait(false);
            break;
        }

        token.ThrowIfCancellationRequested();
        return answers;
    }

    private Channel? ChannelTo(string? replicaId)
    {
        if (replicaId == self.ReplicaId || (Readers?.Find(replicaId) ?? directory.Find(replicaId)) is not { } address) return null;
        lock (_sync)
        {
            if (_isClosed) return null;
            if (_channels.TryGetValue(address.Id, out var present))
            {
                if (present.Client.Address.EndPoint.Equals(address.PeerEndPoint)) return present;
                Close(address.Id);
            }

            // Readers may come and go under ever new ids.
            foreach (var gone in _readerIds.Where(id => Readers?.Find(id) is null).ToList()) Close(gone);
            if (Readers?.Find(address.Id) is not null) _readerIds.Add(address.Id);
            return _channels[address.Id] = Open(address);
        }
    }

    private void Close(string replicaId)
    {
        _readerIds.Remove(replicaId);
        _closing.RemoveAll(closing => closing.IsCompleted);
        if (_channels.Remove(replicaId, out var channel)) _closing.Add(channel.CloseAsync());
    }

    private Channel Open(ReplicaAddress address)
    {
        var peer = new PeerAddress(address.Id, address.PeerEndPoint);
        var client = new PeerClient(peer, self, tls, options, time, loggers.CreateLogger<PeerClient>());
        return new(client, new(client.ForwardAsync, options, time), new(peer, self, tls, options, time));
    }

    private static async Task<(bool IsAnswered, T? Answer)> TryAskAsync<T>(
        PeerClient peer, Func<PeerClient, CancellationToken, Task<T>> ask, CancellationToken limit)
    {
        try
        {
            return (true, await ask(peer, limit).ConfigureAwait(false));
        }
        catch (Exception e) when (e is PeerUnavailableException or OperationCanceledException)
        {
            return (false, default);
        }
    }

    private sealed record Channel(PeerClient Client, BatchingForwarder Forwarder, TermClient Term)
    {
        public async Task CloseAsync()
        {
            await Client.DisposeAsync().ConfigureAwait(false);
            await Forwarder.DisposeAsync().ConfigureAwait(false);
            await Term.DisposeAsync().ConfigureAwait(false);
        }
    }
}
