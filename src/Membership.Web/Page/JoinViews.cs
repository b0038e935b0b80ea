using Membership.Queries;

namespace Membership.Web.Page;

/// <summary>A join key, without its secret.</summary>
internal sealed record JoinKeyView(uint Id, string Label, long? ExpiresAt, uint Uses, uint Used, IReadOnlyList<string> Tags, uint MemberLifetimeS, bool Enrols)
{
    public static JoinKeyView Of(JoinKeyAnswer key) => new(key.Id, key.Label, key.ExpiresAt, key.Uses, key.Used, key.Tags, key.MemberLifetimeS, key.Enrols);
}

/// <summary>A join request that waits for a decision.</summary>
internal sealed record JoinRequestView(ushort Network, string? NetworkName, uint Node, string? Name, long CreatedAt)
{
    public static JoinRequestView Of(JoinRequestAnswer request, Names names) =>
        new(request.Network.Value, names.OfNetwork(request.Network.Value), request.Node.Value, names.OfNode(request.Node.Value), request.CreatedAt);
}

/// <summary>A machine that was removed from a network.</summary>
internal sealed record RemovalView(string PublicKey, string Cause)
{
    public static RemovalView Of(RemovalAnswer removal) => new(removal.PublicKey.ToString(), removal.Cause.ToText());
}
