namespace Membership.Protocol.Machines;

/// <summary>The HTTP headers between a machine and a host.</summary>
internal static class MachineHeaders
{
    /// <summary>The host's cluster id. It also shows that a response is not a proxy's.</summary>
    public const string Cluster = "Membership-Cluster";

    /// <summary>The node of an enrolment.</summary>
    public const string Node = "Membership-Node";

    /// <summary>The network of an enrolment.</summary>
    public const string Network = "Membership-Network";

    /// <summary>On a stream: the milliseconds over which machines should spread their reconnects if this host fails.</summary>
    public const string Spread = "Membership-Spread";

    /// <summary>On a request: the position from which a stream of server-sent events resumes.</summary>
    public const string Cursor = "Last-Event-ID";
}
