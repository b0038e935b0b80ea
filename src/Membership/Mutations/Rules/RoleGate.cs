namespace Membership.Mutations;

/// <summary>Checks the actor of commands that do not depend on a role in a network. Here, an admin is the holder of a configured admin token.</summary>
/// <remarks>Source: reference/commands.md.</remarks>
internal static class ActorGate
{
    /// <summary>Returns true when the actor's key or token still has the version that the replica checked.</summary>
    public static bool IsCurrent(MutationContext c) => c.Actor.Kind switch
    {
        ActorKind.Node => c.State.TryGetNode(c.Actor.Node, out var node) && node.KeyVersion == c.Actor.Version,
        ActorKind.NetworkAdmin => c.State.TryGetNetwork(c.Actor.Network, out var network) && network.AdminToken?.Version == c.Actor.Version,
        _ => true,
    };

    /// <summary>Requires an admin.</summary>
    public static Code Admin(MutationContext c) => c.Actor.IsAdmin ? Code.Ok : Code.AdminRequired;

    /// <summary>Requires the node itself or an admin.</summary>
    public static Code NodeOrAdmin(MutationContext c, NodeId node) =>
        c.Actor.IsAdmin || c.Actor.Is(node) ? Code.Ok : Code.NotAuthorized;

    /// <summary>Requires the node itself.</summary>
    public static Code NodeItself(MutationContext c, NodeId node) => c.Actor.Is(node) ? Code.Ok : Code.NotAuthorized;
}

/// <summary>
/// Checks the role of the actor in a network. The network must exist. The holder of a configured admin token always passes. The holder of the network's admin
/// token has the role in <see cref="Actor.Level"/>. A node must be a member with a sufficient role.
/// </summary>
/// <remarks>Source: reference/mutations.md, the role gate.</remarks>
internal static class RoleGate
{
    /// <summary>Requires the owner.</summary>
    public static Code Owner(MutationContext c, NetworkId id, NodeId? claimed, out Network network) =>
        Check(c, id, claimed, Role.Owner, out network);

    /// <summary>Requires the owner or an admin of the network.</summary>
    public static Code OwnerOrAdmin(MutationContext c, NetworkId id, NodeId? claimed, out Network network) =>
        Check(c, id, claimed, Role.Admin, out network);

    /// <summary>Returns true when the actor has the role of an admin, not of an owner. The actor must have passed the role check before.</summary>
    public static bool ActsAsAdmin(MutationContext c, NetworkId id) => c.Actor.Kind switch
    {
        ActorKind.NetworkAdmin => c.Actor.Level == Role.Admin,
        ActorKind.Node => c.State.TryGetMember(id, c.Actor.Node, out var member) && member.Role == Role.Admin,
        _ => false,
    };

    private static Code Check(MutationContext c, NetworkId id, NodeId? claimed, Role least, out Network network)
    {
        if (!c.State.TryGetNetwork(id, out network)) return Code.NetworkNotFound;
        switch (c.Actor.Kind)
        {
            case ActorKind.Admin:
                return Code.Ok;
            case ActorKind.NetworkAdmin when c.Actor.Network == id:
                return c.Actor.Level >= least ? Code.Ok : Code.RoleRequired;
            case ActorKind.Node:
                return CheckNode(c, id, claimed, least);
            default:
                return Code.NotAuthorized;
        }
    }

    private static Code CheckNode(MutationContext c, NetworkId id, NodeId? claimed, Role least)
    {
        if (!c.State.TryGetMember(id, c.Actor.Node, out var member)) return Code.ActorNotAMember;
        if (member.Role < least) return Code.RoleRequired;
        if (claimed is { } node && node != c.Actor.Node) return Code.NotAuthorized;
        c.ActorRole = member.Role.ToText();
        return Code.Ok;
    }
}
