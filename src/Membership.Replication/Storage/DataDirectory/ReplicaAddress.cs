using System.Globalization;
using System.Net;

namespace Membership.Replication;

/// <summary>A replica and the addresses at which other replicas reach it.</summary>
/// <param name="Id">The id: 1 to 64 characters of <c>a-z 0-9 -</c>.</param>
/// <param name="RaftEndPoint">
/// The address for Raft: an <see cref="IPEndPoint"/>, or a <see cref="DnsEndPoint"/> for a name that is resolved at each connection. It identifies the
/// replica among the voters: a replica with a new address counts as a new voter.
/// </param>
/// <param name="PeerEndPoint">The address of the peer channel. It can be the address for Raft.</param>
public sealed record ReplicaAddress(string Id, EndPoint RaftEndPoint, EndPoint PeerEndPoint)
{
    /// <summary>Creates a replica with one address for all requests of other replicas.</summary>
    /// <param name="id">The id: 1 to 64 characters of <c>a-z 0-9 -</c>.</param>
    /// <param name="endPoint">An <see cref="IPEndPoint"/>, or a <see cref="DnsEndPoint"/> for a name that is resolved at each connection.</param>
    public ReplicaAddress(string id, EndPoint endPoint)
        : this(id, endPoint, endPoint)
    {
    }

    /// <summary>The address for Raft as <c>host:port</c>.</summary>
    public string RaftAddress => ToText(RaftEndPoint);

    /// <summary>The address of the peer channel as <c>host:port</c>.</summary>
    public string PeerAddress => ToText(PeerEndPoint);

    /// <summary>The one or two different addresses.</summary>
    internal EndPoint[] EndPoints => RaftEndPoint.Equals(PeerEndPoint) ? [RaftEndPoint] : [RaftEndPoint, PeerEndPoint];

    /// <summary>Parses an address such as <c>10.0.0.7:4711</c>, <c>[::1]:4711</c> or <c>r4.example:4711</c>.</summary>
    /// <returns>The address; null when the text is invalid.</returns>
    public static EndPoint? TryParseEndPoint(string? text)
    {
        try
        {
            return text is null || text.Contains(' ', StringComparison.Ordinal) || text.Length > 261 ? null : ParseEndPoint(text);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>Returns an address as <c>host:port</c>.</summary>
    internal static string ToText(EndPoint endPoint) => endPoint switch
    {
        DnsEndPoint dns => string.Create(NumberFormatInfo.InvariantInfo, $"{dns.Host}:{dns.Port}"),
        _ => endPoint.ToString()!,
    };

    /// <summary>Parses the format of <see cref="ToText"/>.</summary>
    /// <exception cref="FormatException">The text has another format.</exception>
    internal static EndPoint ParseEndPoint(string text) => Parse(text) switch
    {
        IPEndPoint { Port: 0 } or DnsEndPoint { Port: 0 } => throw new FormatException($"'{text}' has port 0, which does not accept connections."),
        var endPoint => endPoint,
    };

    /// <summary>Parses an address to listen on. With port 0, the operating system chooses a port.</summary>
    /// <returns>The address; null when the text is invalid.</returns>
    internal static IPEndPoint? TryParseListen(string? text)
    {
        try
        {
            return text is null ? null : Parse(text) as IPEndPoint;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private static EndPoint Parse(string text)
    {
        var colon = text.LastIndexOf(':');
        if (colon <= 0 || !ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, NumberFormatInfo.InvariantInfo, out var port))
            throw new FormatException($"'{text}' is not host:port.");
        var host = text[..colon];
        if (!host.AsSpan().ContainsAny(':', '[')) return IPAddress.TryParse(host, out var ip) ? new IPEndPoint(ip, port) : new DnsEndPoint(host, port);

        // Without brackets, the port could be part of the IPv6 address.
        return host is ['[', .., ']'] && IPAddress.TryParse(host.AsSpan(1, host.Length - 2), out var ipv6)
            ? new IPEndPoint(ipv6, port)
            : throw new FormatException($"'{text}' is not host:port. An IPv6 address needs brackets, as in [2001:db8::1]:4711.");
    }
}
