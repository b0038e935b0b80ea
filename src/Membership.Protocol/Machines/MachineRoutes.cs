namespace Membership.Protocol.Machines;

/// <summary>The routes between a machine and a host, relative to the host's address. See reference/machine-protocol.md.</summary>
internal static class MachineRoutes
{
    public const string Enrolment = "enrol";
    public const string Peers = "peers";
    public const string Renewal = "me/renewal";
    public const string Key = "me/key";
    public const string HostName = "me/host-name";
    public const string Logout = "me/logout";
    public const string Value = $"me/values/{{**{NameParameter}}}";

    /// <summary>The parameter of <see cref="Value"/>. A value's name can contain slashes.</summary>
    public const string NameParameter = "name";

    /// <summary>The parameter of a custom route that stands for the machine's network.</summary>
    public const string NetworkParameter = "network";

    /// <summary>The parameter of a custom route that stands for the machine's node.</summary>
    public const string NodeParameter = "node";
}
