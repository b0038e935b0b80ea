using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Membership.Protocol.Signing;

namespace Membership.Client;

/// <summary>Connects a machine to a host over HTTP: it enrols, renews its lease and follows its peers, until it is disposed.</summary>
/// <remarks>
/// Like a <see cref="PeerList"/>, it drops its peers only when the node or its membership is gone, or its key was replaced. It then enrols again. It
/// retries after every failure, which <see cref="MachineState.Failure"/> reports meanwhile. Thread-safe.
/// </remarks>
public sealed class MachineClient : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Watched<MachineStage> _stage;
    private readonly MachineTasks _tasks;
    private readonly List<Task> _running;

    /// <summary>Starts the client in the background.</summary>
    /// <param name="key">The machine's key pair, which must be the same after a restart. The caller disposes it after the client.</param>
    /// <param name="options">The hosts, the join key and the routes.</param>
    /// <exception cref="ArgumentException">An option is invalid.</exception>
    public MachineClient(NodeKey key, MachineClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentNullException.ThrowIfNull(options);
        options = options.Copy();
        options.Validate();
        var hosts = new HostHandler(key, options);
        Http = new(hosts) { BaseAddress = hosts.BaseAddress, DefaultRequestVersion = HttpVersion.Version20 };
        _stage = new(MachineStage.Of(options.SavedState));
        _tasks = new(options, new(key, options, hosts), _stage, _stop.Token);
        _running = [_tasks.RunAsync()];
    }

    /// <summary>The machine's node and peers, whether they are current, and why not.</summary>
    public MachineState Current => _stage.Value.State;

    /// <summary>Signs the application's own requests, and sends those with a relative URL to the current host. It does not retry them.</summary>
    public HttpClient Http { get; }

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
    /// or a restore. A later value for the same route replaces it, and an unchanged one is ignored.
    /// </summary>
    /// <param name="route">The host's route, which may contain <c>{network}</c> and <c>{node}</c>.</param>
    /// <param name="value">The JSON body.</param>
    /// <exception cref="ObjectDisposedException">The client was disposed.</exception>
    public void Publish(string route, JsonNode value)
    {
        ArgumentNullException.ThrowIfNull(route);
        ArgumentNullException.ThrowIfNull(value);
        var json = value.ToJsonString();
        lock (_running)
        {
            ObjectDisposedException.ThrowIf(_stage.Value.IsDisposed, this);
            var isNew = !_stage.Value.Values.ContainsKey(route);
            _stage.Update(stage => stage with { Values = stage.Values.SetItem(route, json) });
            if (isNew) _running.Add(_tasks.PublishAsync(route));
        }
    }

    /// <summary>Stops the client. The node stays registered, and <see cref="Current"/> keeps the last peers.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_running) _stage.Update(static stage => stage with { IsDisposed = true });
        await _stop.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_running).ConfigureAwait(false);
        _stage.Update(static stage => stage with { State = stage.State with { IsCurrent = false } });
        Http.Dispose();
    }

    private static bool Differs(MachineState one, MachineState other) =>
        one.Peers != other.Peers || one.IsCurrent != other.IsCurrent || one.Failure?.Message != other.Failure?.Message
        || Differs(one.Enrolment, other.Enrolment) || Differs(one.Self, other.Self);

    private static bool Differs(JsonElement? one, JsonElement? other) =>
        one is { } first && other is { } second ? !JsonElement.DeepEquals(first, second) : one.HasValue != other.HasValue;
}
