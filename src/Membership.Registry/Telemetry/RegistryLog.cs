using System.Net;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Registry.Telemetry;

/// <summary>The log messages of the registry. They never contain a credential.</summary>
/// <remarks>
/// The ids are stable and never reused. Ids below 300 belong to the replica. A message without an <see cref="OperatorActionAttribute"/> needs no action. The
/// table in the manual is made from these methods.
/// </remarks>
internal static partial class RegistryLog
{
    /// <summary>A credential was refused.</summary>
    [OperatorAction("Nothing, if the client is not configured yet. Duplicates are logged once a minute, but `membership.credentials.refused` counts all.")]
    [LoggerMessage(300, LogLevel.Information, "Rejected the credential of {Command} from {Address}: {Code}.")]
    public static partial void CredentialRefused(this ILogger logger, string command, object address, string code);

    /// <summary>A snapshot file could not be read for a client.</summary>
    [OperatorAction("Check the disk.")]
    [LoggerMessage(301, LogLevel.Error, "A snapshot could not be read for a client.")]
    public static partial void SnapshotUnreadable(this ILogger logger, Exception problem);

    /// <summary>A handler threw an exception.</summary>
    [OperatorAction("Report this bug with the exception. The client retries the request.")]
    [LoggerMessage(302, LogLevel.Error, "A request failed without a response; its connection is closed.")]
    public static partial void RequestUnanswered(this ILogger logger, Exception problem);

    /// <summary>An answer was not sent because of an unexpected exception.</summary>
    [OperatorAction("Report it with the exception. The client retries the request.")]
    [LoggerMessage(303, LogLevel.Error, "A response could not be sent; its connection is closed.")]
    public static partial void AnswerUnsent(this ILogger logger, Exception problem);

    /// <summary>The endpoint has started to listen.</summary>
    [LoggerMessage(304, LogLevel.Information, "Clients are served on {EndPoint}.")]
    public static partial void ServesClients(this ILogger logger, EndPoint endPoint);

    /// <summary>The file of admin tokens was read again.</summary>
    [OperatorAction("Nothing, if you changed the file. The other replicas need the same tokens.")]
    [LoggerMessage(305, LogLevel.Information, "Reloaded the admin tokens from {File}. The number of valid tokens is {Count}.")]
    public static partial void AdminTokensChanged(this ILogger logger, string file, int count);

    /// <summary>The file of admin tokens is unreadable, or not private.</summary>
    [OperatorAction("Fix the file before the next restart. Until then, an unreadable file has no valid tokens, and one that is not private gets no new ones.")]
    [LoggerMessage(306, LogLevel.Error, "The admin token file {File} cannot be used: {Problem}")]
    public static partial void AdminTokensUnreadable(this ILogger logger, string file, string problem);

    /// <summary>A TLS handshake failed.</summary>
    [OperatorAction("If the client is yours, fix the problem in the message. Logged once a minute per address and reason.")]
    [LoggerMessage(307, LogLevel.Information, "TLS failed for the client at {Address}: {Reason}.")]
    public static partial void TlsFailed(this ILogger logger, IPAddress? address, string reason);

    /// <summary>A join key was refused, or has not taken effect for a member.</summary>
    [OperatorAction("If the machine is yours, lift its removal or give it another key. Logged once a minute per key and reason.")]
    [LoggerMessage(308, LogLevel.Information, "Rejected the join key {KeyId} of network {Network} for {Machine}: {Reason}.")]
    public static partial void JoinKeyRefused(this ILogger logger, uint keyId, NetworkId network, string machine, string reason);

    /// <summary>The function of <c>MapMembershipPeers</c> has thrown an exception.</summary>
    [OperatorAction("Fix the route's render callback or the node's values.")]
    [LoggerMessage(309, LogLevel.Error, "The host could not render node {Node}, so its peers see it as removed.")]
    public static partial void PeerNotRendered(this ILogger logger, NodeId node, Exception exception);

    /// <summary>A limit has refused or slowed a client.</summary>
    [OperatorAction("If the client is yours, raise the named option. Behind a proxy, forward client addresses. Duplicates are logged once a minute.")]
    [LoggerMessage(310, LogLevel.Warning, "A client at {Address} has reached the limit {Limit}.")]
    public static partial void ClientAtLimit(this ILogger logger, object address, string limit);

    /// <summary>An allocation was rejected with <c>range_full</c>.</summary>
    [OperatorAction("Use a larger range, or remove unused holders. Network 0 means node-scoped values. Logged once a minute per name and network.")]
    [LoggerMessage(311, LogLevel.Warning, "Cannot allocate {Name} in network {Network}: the range from {First} to {Last} is exhausted (range_full).")]
    public static partial void RangeExhausted(this ILogger logger, string name, NetworkId network, uint first, uint last);

    /// <summary>The host has a fallback policy, and has not said whether enrolment needs a login.</summary>
    [OperatorAction("Call `RequireAuthorization` on the route to require a login, or `AllowAnonymous` if the join key is enough.")]
    [LoggerMessage(312, LogLevel.Warning,
        "The enrolment route {Route} is exempt from the fallback policy and needs only a join key. Call RequireAuthorization or AllowAnonymous on it.")]
    public static partial void EnrolmentSkipsFallbackPolicy(this ILogger logger, string? route);

    /// <summary>Requests arrive faster than the replica can serve them.</summary>
    [OperatorAction("This is expected while a large fleet starts. If it continues, give the replicas more CPU. Duplicates are logged once a minute.")]
    [LoggerMessage(313, LogLevel.Warning, "The replica is overloaded, and rejects some {Requests}.")]
    public static partial void SheddingLoad(this ILogger logger, string requests);

    /// <summary>A machine has enrolled, but the range is full in its networks, or its number is unusable.</summary>
    [OperatorAction("Remove machines, or [choose a larger range](machines.md#changing-the-range). The machine keeps asking for an address.")]
    [LoggerMessage(314, LogLevel.Warning, "Node {Node} has no IP address of the range {Range} in network {Network}.")]
    public static partial void AddressInvalid(this ILogger logger, NodeId node, NetworkId network, IPNetwork range);

    /// <summary>A machine has received an IP address when it enrolled or renewed. The audit trail does not record which one.</summary>
    [LoggerMessage(315, LogLevel.Information, "Allocated {Address} to node {Node} in network {Network}.")]
    public static partial void AddressAllocated(this ILogger logger, string address, NodeId node, NetworkId network);

    /// <summary>A node without an active membership has called a route that does not admit it.</summary>
    [OperatorAction("Nothing, if the machine was declined or removed. Logged once a minute per route.")]
    [LoggerMessage(316, LogLevel.Information,
        "Rejected node {Node} on {Route}, because it has no active membership. If this route is for joining a network, call AllowNonMembers on it.")]
    public static partial void NonMemberRejected(this ILogger logger, NodeId node, string route);

    /// <summary>A machine has used a route of the library without TLS.</summary>
    [OperatorAction("Give the machines an `https` URL, or [trust the proxy](../embed/proxies.md). Their leases are still renewed. Logged once a minute.")]
    [LoggerMessage(317, LogLevel.Warning,
        "Rejected a machine's request over plain HTTP from {Address}. Behind a proxy that terminates TLS, the host must honour X-Forwarded-Proto. "
        + "On a trusted network, set Registry:InsecurePlaintext.")]
    public static partial void PlaintextRejected(this ILogger logger, IPAddress address);

    /// <summary>Every address of the range is in use, so a machine got one that is free only in its own networks.</summary>
    [OperatorAction("[Choose a larger range](machines.md#changing-the-range) before a machine joins both networks, because it would get only one peer.")]
    [LoggerMessage(318, LogLevel.Warning, "The range {Range} is full, so node {Node} in network {Network} shares {Address} with a machine of another network.")]
    public static partial void AddressShared(this ILogger logger, string address, NodeId node, NetworkId network, IPNetwork range);

    /// <summary>The host's <c>AddEnrolmentSteps</c> threw an exception, or one of its steps was rejected, after a machine was approved.</summary>
    [OperatorAction("Correct the step or its cause, or kick the member. The host retries every 30 seconds.")]
    [LoggerMessage(319, LogLevel.Warning, "The enrolment steps of node {Node} in network {Network} failed. It has no address and no peers until they succeed.")]
    public static partial void EnrolmentStepsFailed(this ILogger logger, NodeId node, NetworkId network, Exception failure);

    /// <summary>A machine has published a value that the registry rejects. A host logs each name and code once, for up to 256 of them.</summary>
    [OperatorAction("Declare the value with `--writers holder` and enough `--max-bytes`, or fix the agent. Machines retry within three minutes.")]
    [LoggerMessage(320, LogLevel.Warning, "The value {Name} of node {Node} was rejected with {Code}. Further rejections like it are not logged.")]
    public static partial void ValueRejected(this ILogger logger, string name, NodeId node, string code);
}
