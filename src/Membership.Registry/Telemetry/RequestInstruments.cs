using System.Diagnostics;
using System.Diagnostics.Metrics;
using Membership.Protocol.Requests;
using Membership.Queries;
using Membership.Replication;
using Membership.Replication.Telemetry;

namespace Membership.Registry.Telemetry;

/// <summary>Measures and traces requests, and counts the requests of each network. Thread-safe.</summary>
/// <remarks>Source: reference/events.md. Each replica counts only its own requests. The counts are not part of the state.</remarks>
internal sealed class RequestInstruments
{
    private readonly MembershipReplica _replica;
    private readonly TimeProvider _time;
    private readonly GuardedHistogram<double> _duration;
    private readonly GuardedCounter<long> _refused;
    private readonly NetworkCounts _ofNetworks = new();

    /// <summary>Adds the instruments to the replica's meter.</summary>
    public RequestInstruments(MembershipReplica replica, TimeProvider time)
    {
        _replica = replica;
        _time = time;
        _duration = replica.Meter.Duration(
            "membership.wire.request.duration",
            "Request latency, by `membership.command` and `membership.code`. For `watch`, it includes waiting for events.");
        _refused = replica.Meter.Meter.CreateCounter<long>(
            "membership.credentials.refused", "{credential}", "Invalid signatures and tokens, by `membership.code`. A high rate suggests guessing.");
        replica.Meter.Meter.CreateObservableCounter(
            "membership.network.requests", Observe, "{request}", "Completed requests per existing network, by `membership.network.id`.");
    }

    /// <summary>Starts the measurement of a request. Returns null when no one listens.</summary>
    public RequestMeasure? Begin(Request? request) => TraceSpan.HasListeners || _duration.Enabled
        ? new(this, request, TraceSpan.Start("membership.request", ActivityKind.Server, request?.Trace ?? default), _time.GetTimestamp())
        : null;

    /// <summary>Counts a request of a network. Call it only for existing networks, so that the number of counters stays bounded.</summary>
    public void Count(NetworkId network) => _ofNetworks.Increment(network);

    /// <summary>Returns the number of counted requests of a network.</summary>
    public long CountOf(NetworkId network) => _ofNetworks[network];

    /// <summary>Counts an invalid credential.</summary>
    public void CountRefused(Code code) => _refused.Add(1, new KeyValuePair<string, object?>(MembershipTelemetry.CodeTag, code.ToName()));

    private void End(Request? request, TraceSpan trace, long began, Code? code)
    {
        var command = request?.Type ?? "unreadable";
        var name = code?.ToName() ?? "abandoned";
        trace.With("membership.command", command).With(MembershipTelemetry.CodeTag, name).Dispose();
        if (_duration.Enabled)
        {
            _duration.Record(
                _time.GetElapsedTime(began).TotalSeconds, new("membership.command", command), new(MembershipTelemetry.CodeTag, name));
        }
    }

    private List<Measurement<long>> Observe()
    {
        ForgetDeleted();
        return [.. _ofNetworks.Counted().Select(network => new Measurement<long>(
            _ofNetworks[network], new KeyValuePair<string, object?>("membership.network.id", (int)network.Value)))];
    }

    private void ForgetDeleted()
    {
        try
        {
            foreach (var network in _ofNetworks.Counted())
            {
                if (!_replica.Read(network, static (state, id) => new Viewer(state, Actor.Admin()).GetNetwork(id).IsOk)) _ofNetworks.Forget(network);
            }
        }
        catch (ReplicaUnavailableException)
        {
            // The state is in doubt, so the counters stay.
        }
    }

    /// <summary>The measurement of one request.</summary>
    internal sealed class RequestMeasure(RequestInstruments instruments, Request? request, TraceSpan trace, long began)
    {
        /// <summary>Ends the measurement. The code is null when the request was cancelled without an answer.</summary>
        public void End(Code? code) => instruments.End(request, trace, began, code);
    }
}
