using System.Text.Json.Nodes;
using Membership;
using Membership.Client;
using Membership.Queries;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace PilotFront.Old;

/// <summary>
/// Repeats the changes of the cluster at the old registry. In each round it reads the events since the last round, and makes the networks and nodes that they
/// name equal. Repeating a round does no harm, so the same rounds also repair the old registry after a crash of any side.
/// </summary>
internal sealed class Repetition(
    FrontSettings settings, MembershipClient cluster, FrontStore store, JoinProofs proofs, NodeIds ids, NodeCopies nodeCopies, Differences differences,
    ClusterOnlyChanges clusterOnly, ILogger<Repetition> log) : BackgroundService, IHealthCheck
{
    // The old registry writes its file every 5 s. After three times as long, a change is certainly on its disk.
    private static readonly TimeSpan WriteLimit = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(10);
    private const int ComparedPerRound = 50;
    private const int DifferencesShown = 100;
    private static readonly HashSet<string> NodeActions =
        ["node.deregistered", "node.suspension_set", "node.key_rotated", "identity.external_id_set", "task_exec.changed"];

    private readonly SemaphoreSlim _wake = new(0);
    private readonly Lock _lock = new();
    private readonly HashSet<NetworkId> _asked = [];
    private readonly Queue<NetworkId> _uncompared = [];
    private readonly Queue<NodeId> _uncomparedNodes = [];
    private TaskCompletionSource<bool> _nextRound = NewRound();
    private volatile string? _problem = "The first round has not ended.";
    private ulong _position;
    private DateTime _equalAt = DateTime.UtcNow;
    private ulong _reached;
    private DateTime _reachedAt;
    private DateTime _retriedAt;

    /// <summary>Checks both registries before the first client connects. At the first start, also makes them agree about ids.</summary>
    /// <exception cref="IOException">The old registry is unreachable.</exception>
    /// <exception cref="MembershipRequestException">The cluster is unreachable.</exception>
    /// <exception cref="FormatException">An admin token or a mode of the old registry is wrong, or the registries do not belong together.</exception>
    public async Task PrepareAsync(CancellationToken cancel)
    {
        var read = await cluster.GetAuditAsync(options: new() { Limit = 1 }, cancel: cancel);
        if (read.Code == Code.TlsRequired) throw new FormatException("replicas-tls: missing, but the replicas require TLS");
        if (read.Code is Code.AdminTokenInvalid or Code.AdminDisabled) throw new FormatException("token-file: the cluster refuses this admin token");
        read.Require();
        await using var old = await OldRegistry.ConnectAsync(settings.Old, settings.OldAdminToken, cancel);
        try
        {
            await old.ListNodesAsync(0, cancel);
        }
        catch (OldRegistryException)
        {
            throw new FormatException("old-token-file: the old registry refuses this admin token");
        }

        var isFirst = store.Read(state => state.Revision) == 0;
        if (isFirst) await ids.AlignAsync(old, cancel);
        await ids.CheckModesAsync(old, settings.RegisterUnsigned, cancel);
        if (isFirst) await new NetworkCopies(cluster, old, store, proofs).AdoptAsync(cancel);
    }

    /// <summary>Waits until the old registry has all changes that the cluster has accepted so far.</summary>
    /// <param name="networks">Networks to compare, even if no event names them.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns>False when the old registry does not have them in time. It then receives them later.</returns>
    public async Task<bool> CatchUpAsync(IEnumerable<NetworkId> networks, CancellationToken cancel)
    {
        Task<bool> round;
        lock (_lock)
        {
            _asked.UnionWith(networks);
            round = _nextRound.Task;
        }

        _wake.Release();
        try
        {
            return _problem is null && await round.WaitAsync(settings.CatchUpLimit, cancel);
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var (different, uncopied) = (differences.All, clusterOnly.All);
        var data = new Dictionary<string, object>
        {
            ["repeated_revision"] = _position,
            ["seconds_behind"] = (long)(DateTime.UtcNow - _equalAt).TotalSeconds,
            ["networks_to_compare"] = _uncompared.Count,
            ["difference_count"] = different.Count,
            ["differences"] = different.Take(DifferencesShown).ToList(),
            ["only_in_cluster_count"] = uncopied.Count,
            ["only_in_cluster"] = uncopied.Take(DifferencesShown).ToList(),
        };
        return Task.FromResult(
            _problem is { } problem ? HealthCheckResult.Unhealthy(problem, data: data)
            : different.Count > 0 ? HealthCheckResult.Degraded("The old registry differs from the cluster.", data: data)
            : HealthCheckResult.Healthy("The old registry has all changes.", data));
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await using var old = await OldRegistry.ConnectAsync(settings.Old, settings.OldAdminToken, stoppingToken);
                await RepeatAsync(old, stoppingToken);
            }
            catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e)
            {
                if (_problem != e.Message) log.LogWarning("The old registry does not receive changes: {Problem} The front tries again every second.", e.Message);
                _problem = e.Message;
                lock (_lock)
                {
                    _nextRound.TrySetResult(false);
                    _nextRound = NewRound();
                }

                await Task.Delay(Idle, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    // Runs rounds until the connection ends. The old registry may then have lost its last seconds, so the next connection begins at the written revision.
    private async Task RepeatAsync(OldRegistry old, CancellationToken cancel)
    {
        nodeCopies.ForgetOwners();
        await ids.CheckModesAsync(old, settings.RegisterUnsigned, cancel);
        var copies = new NetworkCopies(cluster, old, store, proofs);
        await copies.RefreshAsync(cancel);
        _position = _reached = store.Read(state => state.Revision);
        _reachedAt = DateTime.UtcNow;
        _uncompared.Clear();

        // An earlier release of the front may have passed these events without reporting a difference.
        foreach (var id in clusterOnly.Find("network", UnenforcedRules.Actions)) _uncompared.Enqueue(new((ushort)id));
        foreach (var id in clusterOnly.Find("node", UnenforcedRules.Actions)) _uncomparedNodes.Enqueue(new(id));
        while (true)
        {
            TaskCompletionSource<bool> round;
            List<NetworkId> asked;
            lock (_lock)
            {
                (round, _nextRound) = (_nextRound, NewRound());
                asked = [.. _asked];
                _asked.Clear();
            }

            try
            {
                await RunRoundAsync(old, copies, asked, cancel);
            }
            catch
            {
                lock (_lock) _asked.UnionWith(asked);
                round.TrySetResult(false);
                throw;
            }

            if (_problem is not null) log.LogInformation("The old registry receives changes, and has reached revision {Revision}.", _position);
            _problem = null;
            round.TrySetResult(true);
            if (_uncompared.Count + _uncomparedNodes.Count > 0) continue;
            KeepPosition();
            await _wake.WaitAsync(Idle, cancel);
            while (_wake.Wait(0, CancellationToken.None))
            {
                // One round serves all waiting clients.
            }
        }
    }

    private async Task RunRoundAsync(OldRegistry old, NetworkCopies copies, IEnumerable<NetworkId> asked, CancellationToken cancel)
    {
        var networks = new SortedSet<NetworkId>(asked);
        var nodes = new SortedSet<NodeId>();
        var position = _position;
        var isWhole = position == 0;
        for (ListOptions page = new() { Limit = ListOptions.LimitMax }; !isWhole;)
        {
            var read = await cluster.GetAuditAsync(new() { FromRevision = _position + 1 }, page, cancel);
            isWhole = read.Code == Code.AuditTruncated;
            if (isWhole) break;
            foreach (var happened in read.Require().Records)
            {
                clusterOnly.Add(happened);
                if (happened.Attributes.GetValueOrDefault("network_id") is ulong network) networks.Add(new((ushort)network));
                if (NodeActions.Contains(happened.Action)) nodes.Add(new((uint)(ulong)happened.Attributes["node_id"]));
            }

            position = RevisionOf(read);
            if (read.Require().Next is not { } next) break;
            page = page with { After = next };
        }

        if (isWhole)
        {
            position = RevisionOf(await cluster.ListNetworksAsync(new() { Limit = 1 }, cancel));
            var all = store.Read(state => state.Networks.Keys.Select(id => new NetworkId(id)).ToHashSet());
            await foreach (var network in cluster.EnumerateNetworksAsync(cancel: cancel)) all.Add(network.Network);
            all.Remove(NetworkId.Backbone);
            _uncompared.Clear();
            foreach (var network in all) _uncompared.Enqueue(network);
            _uncomparedNodes.Clear();
            foreach (var live in (await old.ListNodesAsync(0, cancel)).Keys) _uncomparedNodes.Enqueue(live);
            await ReadHistoryAsync(cancel);
            if (all.Count > 0) log.LogInformation("The front compares all {Count} networks with those of the old registry.", all.Count);
        }

        // A comparison of all networks takes several rounds, so that new changes do not wait for its end.
        for (var i = 0; i < ComparedPerRound && _uncompared.TryDequeue(out var network); i++) networks.Add(network);
        for (var i = 0; i < ComparedPerRound && _uncomparedNodes.TryDequeue(out var node); i++)
        {
            // Without an event, it is unknown whether the cluster has deleted a node that it lacks. So such a node stays.
            if ((await cluster.GetNodeAsync(node, cancel: cancel)).Code != Code.NodeNotFound) nodes.Add(node);
        }

        if (_uncompared.Count == 0 && DateTime.UtcNow - _retriedAt > RetryPause)
        {
            _retriedAt = DateTime.UtcNow;
            foreach (var network in differences.Networks) _uncompared.Enqueue(network);
            nodes.UnionWith(differences.Nodes.Shuffle().Take(ComparedPerRound));
        }

        // A refused item is recorded and tried again later, so that it holds up no other item.
        foreach (var network in networks)
        {
            try
            {
                differences.Set(network, await copies.CopyAsync(network, cancel));
            }
            catch (OldRegistryException e)
            {
                differences.Set(network, [e.Message]);
            }
        }

        foreach (var node in nodes)
        {
            try
            {
                await nodeCopies.CopyAsync(old, node, cancel);
            }
            catch (OldRegistryException e)
            {
                differences.Set(node, [e.Message]);
            }
        }

        if (_uncompared.Count == 0) differences.SetUnknown(copies.FindUnknown());

        // Without changes this request finds out whether the old registry still runs.
        await old.TryAsync("check_trust", cancel);
        (_position, _equalAt) = (position, DateTime.UtcNow);
    }

    // A comparison finds neither the changes that the front does not copy, nor the replaced keys of sleeping nodes.
    private async Task ReadHistoryAsync(CancellationToken cancel)
    {
        if ((await cluster.GetAuditAsync(options: new() { Limit = 1 }, cancel: cancel)).Require().IsTruncated) clusterOnly.AddGap();
        await foreach (var happened in cluster.EnumerateAuditAsync(cancel: cancel))
        {
            clusterOnly.Add(happened);
            if (happened.Action == "node.key_rotated") _uncomparedNodes.Enqueue(new((uint)(ulong)happened.Attributes["node_id"]));
        }
    }

    private void KeepPosition()
    {
        if (DateTime.UtcNow - _reachedAt < WriteLimit) return;
        if (_reached != store.Read(state => state.Revision)) store.Change(state => state.Revision = _reached);
        (_reached, _reachedAt) = (_position, DateTime.UtcNow);
    }

    private static ulong RevisionOf<T>(ClientOutcome<T> outcome)
    {
        outcome.Require();
        return ((Done<T>)outcome).Revision;
    }

    private static TaskCompletionSource<bool> NewRound() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
