using System.Net;
using System.Text.Json;
using Membership.Protocol.Machines;
using Microsoft.Extensions.Logging;

namespace Membership.Client;

/// <summary>Configures a <see cref="MachineClient"/>. Routes are relative to the host's address.</summary>
public sealed class MachineClientOptions
{
    /// <summary>The base addresses of the hosts, or of a proxy in front of them. Beyond loopback, they must use HTTPS.</summary>
    /// <remarks>Their order does not matter. Each client prefers a random one, and returns to it within minutes after a failover.</remarks>
    public required IReadOnlyList<Uri> Hosts { get; set; }

    /// <summary>Allows plain HTTP to other machines, where anyone on the network can read the join key. The host needs <c>InsecurePlaintext</c>.</summary>
    public bool AllowPlaintextTokens { get; set; }

    /// <summary>A join key that allows enrolment; null or empty for a machine that is already a member, or that your host admits in another way.</summary>
    public string? JoinKey { get; set; }

    /// <summary>The name that the machine claims, of up to 256 bytes; null or empty to send none. Defaults to this computer's host name.</summary>
    /// <remarks>An approver sees it, and each new membership gets its name from it. Changing it renames no member.</remarks>
    public string? HostName { get; set; } = Dns.GetHostName();

    /// <summary>The expected cluster id, or null. If it is missing or outdated, the first enrolment is rejected, and the client adopts the host's id.</summary>
    public string? Cluster { get; set; }

    /// <summary>The route of <c>MapMembershipEnrolment</c>. Defaults to <c>enrol</c>.</summary>
    public string EnrolmentRoute { get; set; } = MachineRoutes.Enrolment;

    /// <summary>The route of <c>MapMembershipPeers</c>. Defaults to <c>peers</c>. Routes may contain <c>{network}</c> and <c>{node}</c>.</summary>
    /// <remarks>These stand for the ids of the latest enrolment, so a machine that has never had a join key needs a route without them.</remarks>
    public string PeersRoute { get; set; } = MachineRoutes.Peers;

    /// <summary>The route of <c>MapMembershipRenewal</c>, or any other that accepts a signed POST without a body. Defaults to <c>me/renewal</c>.</summary>
    public string RenewalRoute { get; set; } = MachineRoutes.Renewal;

    /// <summary>Returns the node id in the host's JSON for a peer. By default, it reads the number in the property <c>node</c>.</summary>
    public Func<JsonElement, NodeId> IdOfPeer { get; set; } = static peer =>
        peer.ValueKind is JsonValueKind.Object && peer.TryGetProperty(MachineFields.Node, out var id) && id.ValueKind is JsonValueKind.Number
            ? new(id.GetUInt32())
            : throw new JsonException("A peer has no number in the property 'node'. Add it on the host, or set IdOfPeer.");

    /// <summary>The state that the application saved in an earlier run with the same key, or null. A state in the client's folder takes precedence.</summary>
    public MachineState? SavedState { get; set; }

    /// <summary>The longest time between two renewals, from one second to one day. Defaults to five minutes.</summary>
    public TimeSpan RenewalIntervalMax { get; set; } = TimeSpan.FromMinutes(5);

    /// <summary>Sends the requests, and must not follow redirects. The caller disposes it. If null, the client creates its own.</summary>
    /// <remarks>
    /// It needs no keep-alive settings. After a failure, a request may ask for HTTP/1.1, and may have an IP address in its URL and the host's name in its
    /// <c>Host</c> header. The handler must keep both. Turn off its cookies if a load balancer uses them to choose a host.
    /// </remarks>
    public HttpMessageHandler? Handler { get; set; }

    /// <summary>The clock for signatures, timeouts and delays.</summary>
    public TimeProvider TimeProvider { get; set; } = TimeProvider.System;

    /// <summary>Receives a warning for each failed attempt, or is null. The client ignores its exceptions.</summary>
    public ILogger? Logger { get; set; }

    /// <summary>Returns the addresses of a name. Tests replace it.</summary>
    internal Func<string, CancellationToken, Task<IPAddress[]>> LookUp { get; set; } = Dns.GetHostAddressesAsync;

    /// <summary>Gets a file's name before and after each operation in the folder. Tests make it throw.</summary>
    internal Action<string>? FileProbe { get; set; }

    /// <summary>Returns a copy that the caller cannot change.</summary>
    internal MachineClientOptions Copy()
    {
        var copy = (MachineClientOptions)MemberwiseClone();
        copy.JoinKey = string.IsNullOrWhiteSpace(JoinKey) ? null : JoinKey.Trim();
        copy.HostName = string.IsNullOrWhiteSpace(HostName) ? null : HostName.Trim();
        return copy;
    }

    /// <exception cref="ArgumentException">An option is invalid.</exception>
    internal void Validate()
    {
        if (Hosts is not { Count: > 0 } || Hosts.Any(host => host is not { IsAbsoluteUri: true, Scheme: "http" or "https" }))
            throw new ArgumentException("Hosts needs at least one address, and each must begin with https:// or http://.");
        if (!AllowPlaintextTokens && Hosts.FirstOrDefault(host => host is { Scheme: "http", IsLoopback: false }) is { } exposed)
        {
            throw new ArgumentException(
                $"{HostHandler.TextOf(exposed)} would receive the join key without TLS. Use https://. "
                + "On a trusted network, you can set AllowPlaintextTokens here and Registry:InsecurePlaintext on the hosts instead.");
        }

        if (!string.IsNullOrWhiteSpace(HostName) && ClaimHostName.CheckHostName(HostName.Trim()) is not null)
            throw new ArgumentException("HostName must have at most 256 bytes, and no control character.");

        ArgumentNullException.ThrowIfNull(EnrolmentRoute);
        ArgumentNullException.ThrowIfNull(PeersRoute);
        ArgumentNullException.ThrowIfNull(RenewalRoute);
        ArgumentNullException.ThrowIfNull(IdOfPeer);
        ArgumentNullException.ThrowIfNull(TimeProvider);
        ArgumentOutOfRangeException.ThrowIfLessThan(RenewalIntervalMax, TimeSpan.FromSeconds(1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(RenewalIntervalMax, TimeSpan.FromDays(1));
    }
}
