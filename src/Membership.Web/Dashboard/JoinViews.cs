using Membership.Queries;
using Membership.State;

namespace Membership.Web.Dashboard;

/// <summary>A join key, without its secret.</summary>
internal sealed record JoinKeyView(uint Id, string Label, long? ExpiresAt, uint Uses, uint Used, IReadOnlyList<string> Tags, uint MemberLifetimeS, bool Enrols)
{
    /// <summary>The lease of the nodes that the key enrols, in seconds; 0 for permanent nodes.</summary>
    public uint NodeLifetimeS { get; init; }

    /// <summary>True while the key admits nobody because its creator is suspended.</summary>
    public bool IsPaused { get; init; }

    /// <summary>True when the machines that the key admits wait for approval.</summary>
    public bool RequiresApproval { get; init; }

    /// <inheritdoc cref="JoinKeyAnswer.ExpiresSoon"/>
    public bool ExpiresSoon { get; init; }

    public static JoinKeyView Of(NetworkId network, JoinKeyAnswer key, MembershipState state) =>
        new(key.Id, key.Label, key.ExpiresAt, key.Uses, key.Used, key.Tags, key.MemberLifetimeS, key.Enrols)
        {
            NodeLifetimeS = key.NodeLifetimeS,
            RequiresApproval = key.RequiresApproval,
            ExpiresSoon = key.ExpiresSoon,
            IsPaused = state.Tables.Joins.Keys.TryGetValue(new(network, key.Id), out var row) && state.Tables.AreSecretsPaused(network, row.Sponsor),
        };
}

/// <summary>A join request that waits for a decision.</summary>
internal sealed record JoinRequestView(ushort Network, string? NetworkName, uint Node, string? Name, long CreatedAt)
{
    public static JoinRequestView Of(JoinRequestAnswer request, Names names) =>
        new(request.Network.Value, names.OfNetwork(request.Network.Value), request.Node.Value, names.OfNode(request.Node.Value), request.CreatedAt);
}

/// <summary>A machine that was removed from a network.</summary>
internal sealed record RemovalView(
    string PublicKey, string Cause, ushort Network, string? NetworkName, uint? Node, string? Name, long? RemovedAt, long? RefusedFrom,
    IReadOnlyList<KeyLabel> Keys)
{
    public static RemovalView Of(NetworkId network, RemovalAnswer removal, Names names, MembershipState state) => new(
        removal.PublicKey.ToString(),
        removal.Cause.ToText(),
        network.Value,
        names.OfNetwork(network.Value),
        removal.Node?.Value,
        names.OfNode(removal.Node?.Value ?? 0),
        removal.RemovedAt,
        removal.RefusedFrom,
        [.. removal.KeyIds.Select(id => new KeyLabel(id, state.Tables.Joins.Keys.TryGetValue(new(network, id), out var key) ? key.Label : ""))])
    {
        Revision = state.Tables.Joins.Removals.TryGetValue(new(network, removal.PublicKey), out var stored) ? stored.Revision : 0,
    };

    /// <summary>The revision of the removal's audit records.</summary>
    public ulong Revision { get; init; }
}

/// <summary>A join key that rejects a removed machine.</summary>
internal sealed record KeyLabel(uint Id, string Label);
