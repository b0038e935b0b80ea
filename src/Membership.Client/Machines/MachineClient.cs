using System.Collections.Concurrent;
using System.Net;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using System.Text.Json.Nodes;
using Membership.Protocol.Signing;

namespace Membership.Client;

/// <summary>Connects a machine to a host over HTTP: it enrols, renews its lease and follows its peers and settings, until it is disposed.</summary>
/// <remarks>
/// Like a <see cref="PeerList"/>, it drops its peers only when the node or its membership is gone, or its key was replaced. It then enrols again. It
/// retries after every failure, which <see cref="MachineState.Failure"/> reports meanwhile. Thread-safe.
/// </remarks>
public sealed class MachineClient : IAsyncDisposable
{
    private static readonly TimeSpan ConfirmationMax = TimeSpan.FromSeconds(30);
    private static readonly ConcurrentDictionary<MachineClient, bool> Running = [];

    private readonly CancellationTokenSource _stop = new();
    private readonly MachineClientOptions _options;
    private readonly MachineFolder? _folder;
    private readonly MachineKeys _keys;
    private readonly Watched<MachineStage> _stage;
    private readonly MachineTasks _tasks;
    private readonly List<Task> _running;
    private Task? _disposal;

    /// <summary>Starts a client that keeps its key and its state in a folder, so that it has its peers even if it boots during an outage.</summary>
    /// <param name="folder">The machine's identity, which must not be copied to other machines. It is created if needed, and so is its <c>node.key</c>.</param>
    /// <param name="options">The hosts and the join key.</param>
    /// <exception cref="ArgumentException">An option is invalid.</exception>
    /// <exception cref="IOException">Another client uses the folder, or the disk has failed for the key or the record of a logout.</exception>
    /// <exception cref="UnauthorizedAccessException">The account may not use one of those two files.</exception>
    /// <exception cref="InvalidDataException">The key is damaged.</exception>
    public MachineClient(string folder, MachineClientOptions options)
        : this(MachineStart.InFolder(folder, options))
    {
    }

    /// <summary>Starts a client whose application stores the key, and the state if it needs one. Such a client cannot rotate its key.</summary>
    /// <param name="key">The machine's key pair, which must be the same after a restart. The caller disposes it after the client.</param>
    /// <param name="options">The hosts, the join key and the saved state.</param>
    /// <exception cref="ArgumentException">An option is invalid.</exception>
    public MachineClient(NodeKey key, MachineClientOptions options)
        : this(MachineStart.WithKey(key, options))
    {
    }

    private MachineClient(MachineStart start)
    {
        (_options, _keys, _folder) = (start.Options, start.Keys, start.Folder);
        var hosts = new HostHandler(_keys, _options);
        Http = new(hosts) { BaseAddress = hosts.BaseAddress, DefaultRequestVersion = HttpVersion.Version20 };
        _stage = new(start.Stage);
        _tasks = new(_options, new(_options, hosts), _keys, _folder, _stage, _stop.Token);
        _running = [_tasks.RunAsync()];
        Running[this] = true;
    }

    /// <summary>The machine's status, networks and peers, whether they are current, and why not.</summary>
    public MachineState Current => _stage.Value.State;

    /// <summary>The machine's public key, by which a host or an admin can add it to a network without a join key.</summary>
    public PublicKey PublicKey => _keys.Current.PublicKey;

    /// <summary>Signs the application's own requests, and sends those with a relative URL to the current host. It does not retry them.</summary>
    public HttpClient Http { get; }

    /// <summary>The keys of this process's connected machines. A test cluster keeps their leases when it skips time.</summary>
    internal static IEnumerable<PublicKey> Connected => Running.Keys.Where(static client => client.Current.IsCurrent).Select(static client => client.PublicKey);

    /// <summary>
    /// Returns the state as soon as there is a saved state, an enrolment or a failure, and then after each change other than that of its cursor. A slow
    /// caller skips to the latest state. The sequence ends when the client is disposed.
    /// </summary>
    public async IAsyncEnumerable<MachineState> ReadChangesAsync([EnumeratorCancellation] CancellationToken cancel = default)
    {
        var seen = new MachineState();
        while (await _stage.WaitAsync(next => next.IsDisposed || Differs(seen, next.State), cancel).ConfigureAwait(false) is { IsDisposed: false } stage)
            yield return seen = stage.State;
    }

    /// <summary>
    /// Sends a value, such as the machine's endpoint, as a signed PUT. The client retries until the host accepts it, and sends it again after an enrolment
    /// as a new node or a restore. A later value for the same route replaces it. Each call sends, even an unchanged value.
    /// </summary>
    /// <param name="route"><c>me/values/</c> and the name of a value, or a route of your own, which may contain <c>{network}</c> and <c>{node}</c>.</param>
    /// <param name="value">The JSON body.</param>
    /// <exception cref="ObjectDisposedException">The client was disposed.</exception>
    public void Publish(string route, JsonNode value)
    {
        ArgumentNullException.ThrowIfNull(route);
        ArgumentNullException.ThrowIfNull(value);
        var json = new Publication(value.ToJsonString());
        lock (_running)
        {
            ObjectDisposedException.ThrowIf(_stage.Value.IsDisposed, this);
            var isNew = !_stage.Value.Values.ContainsKey(route);
            _stage.Update(stage => stage with { Values = stage.Values.SetItem(route, json) });
            if (isNew) _running.Add(_tasks.PublishAsync(route));
        }
    }

    /// <summary>Signs bytes with the machine's key, for example to prove to your host at a sign-in that the machine has its <see cref="PublicKey"/>.</summary>
    /// <remarks>Build the bytes yourself, with a prefix of your own. A signature of bytes that someone else has chosen could act for the node.</remarks>
    /// <exception cref="ObjectDisposedException">The key was disposed.</exception>
    public byte[] Sign(ReadOnlySpan<byte> data) => _keys.Current.Sign(data);

    /// <summary>Logs out: drops the peers at once, and deletes the node with all its memberships.</summary>
    /// <remarks>
    /// With a folder, the logout outlasts a restart, until the agent has another join key or the file <c>node.left</c> is deleted. An agent without
    /// a join key returns when the host admits it again. After a timeout or a cancellation, the client keeps trying in the background.
    /// The host needs <c>MapMembershipMachines</c>.
    /// </remarks>
    /// <param name="cancel">Ends the wait, but not the logout.</param>
    /// <exception cref="MembershipRequestException">The node stays registered, because it is suspended or has a newer key than this one.</exception>
    /// <exception cref="TimeoutException">No host has confirmed the logout within 30 seconds.</exception>
    /// <exception cref="IOException">The folder cannot be written. Nothing has changed.</exception>
    /// <exception cref="ObjectDisposedException">The client was disposed.</exception>
    public async Task LeaveAsync(CancellationToken cancel = default)
    {
        lock (_running)
        {
            ObjectDisposedException.ThrowIf(_stage.Value.IsDisposed, this);
            if (!_stage.Value.IsLoggedOut) _folder?.BeginLogout(Current.Cursor);
            _stage.Update(static stage => stage.Leaving());
        }

        var end = await WaitForAsync(MachineTasks.LoggingOut, static stage => stage.State.Status is not MachineStatus.Leaving, cancel).ConfigureAwait(false);
        if (end.RejectedLogout is { } rejection) ExceptionDispatchInfo.Throw(rejection);
    }

    /// <summary>Replaces the machine's key with a new one. The machine keeps its node, its addresses and its peers.</summary>
    /// <remarks>
    /// The folder holds both keys until a host has confirmed the new one. After an error or a crash, the client therefore finishes the rotation in the
    /// background. The host needs <c>MapMembershipMachines</c>.
    /// </remarks>
    /// <param name="cancel">Ends the wait, but not the rotation.</param>
    /// <exception cref="MembershipRequestException">A host has rejected the rotation, for example because the node is suspended.</exception>
    /// <exception cref="TimeoutException">No host has confirmed the new key within 30 seconds.</exception>
    /// <exception cref="IOException">The key's file cannot be replaced, for example because it is mounted or a link. Nothing has changed.</exception>
    /// <exception cref="InvalidOperationException">The client has no folder, has logged out, or was disposed.</exception>
    public async Task RotateKeyAsync(CancellationToken cancel = default)
    {
        NodeKey next;
        lock (_running)
        {
            ObjectDisposedException.ThrowIf(_stage.Value.IsDisposed, this);
            if (_stage.Value.IsLoggedOut) throw new InvalidOperationException("The machine has logged out, so it has no node whose key could be replaced.");
            next = _keys.Prepare();
            _stage.Update(stage => stage.With(MachineTasks.Rotating, failure: null) with { NextKey = next });
        }

        var end = await WaitForAsync(MachineTasks.Rotating, stage => stage.NextKey != next || FindDenial(stage) is not null, cancel).ConfigureAwait(false);
        if (end.NextKey == next) ExceptionDispatchInfo.Throw(FindDenial(end)!);

        static Exception? FindDenial(MachineStage stage) =>
            stage.Failures.TryGetValue(MachineTasks.Rotating, out var failure) && failure.Means(Meaning.Denied) ? failure : null;
    }

    /// <summary>Stops the client, and saves its state if it has a folder. The node stays registered, and <see cref="Current"/> keeps the last peers.</summary>
    public ValueTask DisposeAsync()
    {
        lock (_running)
        {
            _stage.Update(static stage => stage with { IsDisposed = true });
            return new(_disposal ??= Task.Run(StopAsync));
        }
    }

    private static bool Differs(MachineState one, MachineState other) =>
        one.Peers != other.Peers || (one.Status, one.IsCurrent, one.Failure?.Message) != (other.Status, other.IsCurrent, other.Failure?.Message)
        || !one.HasOwnRecordOf(other);

    private async Task<MachineStage> WaitForAsync(string task, Func<MachineStage, bool> hasEnded, CancellationToken cancel)
    {
        using var timeout = new CancellationTokenSource(ConfirmationMax, _options.TimeProvider);
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(cancel, timeout.Token);
        try
        {
            var end = await _stage.WaitAsync(stage => stage.IsDisposed || hasEnded(stage), ends.Token).ConfigureAwait(false);
            ObjectDisposedException.ThrowIf(!hasEnded(end), this);
            return end;
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            var failure = _stage.Value.Failures.GetValueOrDefault(task) ?? Current.Failure;
            throw new TimeoutException($"{task} has timed out, and continues in the background. {failure?.Message}".TrimEnd(), failure);
        }
    }

    private async Task StopAsync()
    {
        Running.TryRemove(this, out _);
        await _stop.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_running).ConfigureAwait(false);
        _stage.Update(static stage => stage with { State = stage.State with { IsCurrent = false } });
        Http.Dispose();
        try
        {
            if (_folder is not null && _folder.State.Saved != Current) _folder.State.Save(() => Current);
        }
        catch (Exception e) when (MachineFiles.IsFailure(e))
        {
            // The file keeps an earlier state, as after a crash.
        }

        _keys.Dispose();
        _folder?.Dispose();
    }
}
