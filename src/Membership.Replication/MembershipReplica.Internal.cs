using System.Globalization;
using System.Net;
using System.Runtime.CompilerServices;
using Membership.Queries;
using Membership.Replication.Engine;
using Membership.Replication.Requests;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Membership.Replication.Watch;

namespace Membership.Replication;

// Members for the host and for the endpoint that serves remote clients.
public sealed partial class MembershipReplica
{
    private IClientCredentials? _accepted;
    private string? _clientAddress;

    /// <summary>See <see cref="MembershipReplicaOptions.ClusterId"/>.</summary>
    internal string ClusterId => _options.ClusterId;

    /// <summary>The limits of the state machine.</summary>
    internal Limits Limits => _options.Limits;

    /// <summary>See <see cref="MembershipReplicaOptions.ReadyLagMax"/>.</summary>
    internal int ReadyLagMax => _options.ReadyLagMax;

    /// <summary>See <see cref="MembershipReplicaOptions.StopHostOnFault"/>.</summary>
    internal bool StopsHost => _options.StopHostOnFault;

    /// <summary>The failure of the start in a host that continues without its replica; null for none.</summary>
    internal Exception? StartError { get; set; }

    /// <summary>The reason why the replica will not serve, however long a caller waits; null while it starts or runs.</summary>
    internal string? Outage => _engine?.Fault.Current is { } fault ? $"the replica has stopped with {fault.Code}: {fault.Message}" : _lifecycle.Stage switch
    {
        LifecycleStage.New => StartError is { } error ? $"the replica could not start: {error.Message}" : "the replica is not started: start it, or its host, first",
        LifecycleStage.Stopped => "the replica is stopped",
        _ => null,
    };

    /// <summary>
    /// Hands leadership over when a stop begins, before the services that use this replica are stopped. Does nothing when this replica does not lead or there
    /// is no successor.
    /// </summary>
    internal Task GiveLeadershipAwayAsync(CancellationToken token) => _engine?.GiveLeadershipAwayAsync(token) ?? Task.CompletedTask;

    /// <summary>The revision of <see cref="State"/>.</summary>
    internal ulong Revision => Serving.Store.Revision;

    /// <summary>The replica's clock, in Unix ms.</summary>
    internal long ClockMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>True when this replica knows that its clock is far off. It must then not reject a request for its timestamp.</summary>
    internal bool HasWrongClock => _engine is { Clocks.IsWrong: true };

    /// <summary>True while this replica knows a leader.</summary>
    internal bool HasLeader => Engine.HasLeader;

    /// <summary>True when this replica has been cut off from the others for longer than a request waits. A shorter outage must fail no request.</summary>
    internal bool IsCutOff => Engine.Progress.IsCutOffFor(_options.RequestLimit);

    /// <summary>The number of times that the whole <see cref="State"/> was replaced, for example by a snapshot. Applied entries are not counted.</summary>
    internal int StateReplacements => Serving.StateReplacements;

    /// <summary>The keys and tokens of the present <see cref="State"/>.</summary>
    internal CredentialRecords Credentials => new(Serving.Store);

    /// <summary>The latest events.</summary>
    internal EventRing Events => Engine.Events;

    /// <summary>Lets streams wait for the latest events.</summary>
    internal EventDelivery Delivery => Serving.Delivery;

    /// <summary>Proposes changes with an idempotency key.</summary>
    internal KeyedProposals KeyedProposals => Engine.Proposals.Checks.Keyed;

    /// <summary>Lets a test cluster fail proposals. Lanes do not use it.</summary>
    internal ProposalInterceptor? Intercept { get; set; }

    /// <summary>Returns the used part of the connections or streams of clients, in percent. Null while the replica has no endpoint for clients.</summary>
    internal Func<int>? MeasureConnections { get; set; }

    /// <summary>Returns true when the confirmed state has this version. It waits for a new cluster's first upgrade, but not for a held one.</summary>
    /// <exception cref="ReplicaUnavailableException">No leader confirmed the state in time.</exception>
    internal async Task<bool> ReachesVersionAsync(uint version, CancellationToken token)
    {
        var checks = Engine.Proposals.Checks;
        if (!await checks.WaitForVersionAsync(Math.Min(version, ReleaseCheck.OldestStateVersion), canGoElsewhere: false, token).ConfigureAwait(false))
            throw new ReplicaUnavailableException("No leader has confirmed the state.");
        return checks.HasVersion(version);
    }

    /// <inheritdoc cref="Replication.MachineHost"/>
    internal MachineHost MachineHost { get; init; } = new();

    /// <summary>Sets the credentials that are accepted from clients.</summary>
    internal void Accept(IClientCredentials accepted)
    {
        _accepted = accepted;
        if (_engine is { } engine) engine.Accepted = accepted;
    }

    /// <summary>Announces the address at which clients are served.</summary>
    /// <param name="endPoint">The address at which the endpoint for clients listens.</param>
    /// <param name="address">The address at which clients reach the endpoint, as <c>host:port</c>; null to derive it from
    /// <paramref name="endPoint"/>.</param>
    internal void ServeClientsAt(IPEndPoint endPoint, string? address)
    {
        // Clients most likely use the same host name or address for this machine as its peers do.
        var isAnywhere = endPoint.Address.Equals(IPAddress.Any) || endPoint.Address.Equals(IPAddress.IPv6Any);
        var host = _options.Self.PeerAddress;
        _clientAddress = address
            ?? (isAnywhere ? string.Create(CultureInfo.InvariantCulture, $"{host[..host.LastIndexOf(':')]}:{endPoint.Port}") : $"{endPoint}");
        if (_engine is { } engine) engine.Clients.Own = _clientAddress;
    }

    /// <summary>The addresses at which voters serve clients, as far as this replica knows.</summary>
    internal IEnumerable<string> ClientAddresses =>
        _engine is not { } engine ? [] : engine is { WaitsForVote: false, Clients.Own: { } own } ? engine.Clients.OfOthers.Prepend(own)
            : engine.Clients.OfOthers;

    /// <summary>True while the replica waits for its vote in an existing cluster.</summary>
    internal bool WaitsForVote => _engine is { WaitsForVote: true };

    /// <inheritdoc cref="ReplicaEngine.WaitsForState"/>
    internal bool WaitsForState => _engine is { WaitsForState: true };

    /// <summary>
    /// Changes the cluster for an admin. The caller has checked the admin's token, except while this replica waits for its vote. In that case the leader checks
    /// the token.
    /// </summary>
    internal Task ChangeClusterAsync(ClusterChange change, CancellationToken token) => Engine.ChangeRouter.RunAsync(change, token);

    /// <summary>Opens a lane for a remote client, see <see cref="ProposalLane.IsOfClient"/>.</summary>
    internal ProposalLane OpenClientLane() => new(Engine.Proposals, _sessions) { IsOfClient = true };

    /// <summary>
    /// Returns when the present state contains every change that any replica acknowledged before the call. A remote client can ask other replicas, so the call
    /// fails at once while this replica knows no leader.
    /// </summary>
    internal Task ConfirmForClientAsync(CancellationToken token) => Engine.Reads.ConfirmAsync(canGoElsewhere: true, token);

    /// <summary>The same for open streams, which wait for an election, because moving them all would cost far more.</summary>
    internal async Task ConfirmUnlessCutOffAsync(CancellationToken token)
    {
        var confirming = Engine.Reads.ConfirmAsync(canGoElsewhere: IsCutOff, token);
        if (!await WaitUnlessCutOffAsync(confirming).ConfigureAwait(false)) throw new ReplicaUnavailableException("This replica is cut off: ask another one.");
        await confirming.ConfigureAwait(false);
    }

    /// <summary>Waits for a read. Returns false as soon as this replica is cut off, because its clients need their time to reach another one.</summary>
    internal async ValueTask<bool> WaitUnlessCutOffAsync(Task reading)
    {
        while (true)
        {
            await reading.WaitAsync(TimeSpan.FromMilliseconds(500), TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (reading.IsCompleted) return true;
            if (!IsStarted || IsCutOff) return false;
        }
    }

    /// <summary>
    /// Returns the version of a network right after a revision. The answer to a change contains the version that the change produced. Waits if this replica has
    /// not applied the revision yet. For an old revision, returns the oldest version that is still held.
    /// </summary>
    /// <param name="id">The network.</param>
    /// <param name="revision">The revision of an outcome.</param>
    /// <param name="canGoElsewhere">Whether the caller can ask another replica while this one knows no leader.</param>
    /// <param name="token">Ends the wait.</param>
    /// <exception cref="ReplicaUnavailableException">This replica did not apply that revision in time.</exception>
    internal async ValueTask<NetworkVersion?> ReadNetworkAsync(NetworkId id, ulong revision, bool canGoElsewhere, CancellationToken token)
    {
        await ReachAsync(revision, canGoElsewhere, token).ConfigureAwait(false);
        return Serving.Networks.Find(id, revision);
    }

    /// <summary>Finds the version of a network right after a revision. Returns false if the replica does not have this version now, or must not serve it.</summary>
    internal bool TryReadNetwork(NetworkId id, ulong revision, out NetworkVersion? network)
    {
        network = null;
        if (Engine is not { Quarantine.Current: null, Fault.Current: null, Networks: var networks } || networks.Revision < revision) return false;
        network = networks.Find(id, revision);
        return !(network?.Revision > revision);
    }

    /// <summary>Returns when this replica has applied the revision of an outcome.</summary>
    /// <exception cref="ReplicaUnavailableException">This replica did not apply that revision in time.</exception>
    internal async ValueTask ReachAsync(ulong revision, bool canGoElsewhere, CancellationToken token)
    {
        if (Serving.Networks.Revision < revision) await Engine.Reads.ApplyReportedAsync(canGoElsewhere, token).ConfigureAwait(false);

        // If no reported commit covers the revision, the leader's commit index does.
        if (Serving.Networks.Revision < revision) await Engine.Reads.ConfirmAsync(canGoElsewhere, token).ConfigureAwait(false);
    }

    /// <summary>Returns the next page of events for one of many watchers, see <see cref="EventDelivery.ReadAsync"/>.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    internal async ValueTask<SharedPage> ReadEventsAsync(
        ulong fromRevision, int max, WatchFilter filter, bool isPrompt, CancellationToken end, CancellationToken token)
    {
        Meter.WatchConsumers.Add(1);
        try
        {
            var shared = await Serving.Delivery.ReadAsync(fromRevision, max, filter, isPrompt, end, token).ConfigureAwait(false);
            if (shared.Page.OldestRevision is not null) Meter.WatchCutOffs.Add(1);
            return shared;
        }
        finally
        {
            Meter.WatchConsumers.Add(-1);
        }
    }
}

/// <summary>Returns the outcome of a change, with or without a call of <paramref name="propose"/>.</summary>
internal delegate Task<Outcome> ProposalInterceptor(Mutation change, Func<Task<Outcome>> propose, CancellationToken token);

/// <summary>A part of a snapshot file. Immutable.</summary>
/// <param name="Index">The last log index in the snapshot.</param>
/// <param name="Size">The size of the whole file in bytes.</param>
/// <param name="Sha256">The SHA-256 of the whole file: 64 lower-case hex digits.</param>
/// <param name="Offset">The position of <paramref name="Data"/> in the file.</param>
/// <param name="Data">The bytes. Empty after the end of the file.</param>
public sealed record SnapshotChunk(long Index, long Size, string Sha256, long Offset, ReadOnlyMemory<byte> Data)
{
    /// <summary>True when the file continues after <see cref="Data"/>.</summary>
    public bool HasMore => Offset < Size && Offset + Data.Length < Size;
}
