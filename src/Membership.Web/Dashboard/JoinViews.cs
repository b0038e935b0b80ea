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

    /// <summary>The external id of the nodes that the key enrols; null for none.</summary>
    public string? ExternalId { get; init; }

    public static JoinKeyView Of(NetworkId network, JoinKeyAnswer key, MembershipState state) =>
        new(key.Id, key.Label, key.ExpiresAt, key.Uses, key.Used, key.Tags, key.MemberLifetimeS, key.Enrols)
        {
            NodeLifetimeS = key.NodeLifetimeS,
            RequiresApproval = key.RequiresApproval,
            ExternalId = key.ExternalId,
            ExpiresSoon = key.ExpiresSoon,
            IsPaused = state.Tables.Joins.Keys.TryGetValue(new(network, key.Id), out var row) && state.Tables.AreSecretsPaused(network, row.Sponsor),
        };
}

/// <summary>A join request that waits for a decision.</summary>
internal sealed record JoinRequestView(ushort Network, string? NetworkName, NodeLabel Node, long CreatedAt)
{
    public static JoinRequestView Of(JoinRequestAnswer request, Names names) =>
        new(request.Network.Value, names.OfNetwork(request.Network), names.OfNode(request.Network, request.Node), request.CreatedAt);
}

/// <summary>What an approver needs to know about a waiting machine. Nothing verifies <paramref name="ClaimedName"/>.</summary>
internal sealed record ApprovalView(string? ClaimedName, string? Fingerprint, KeyLabel? JoinKey, RemovalView? EarlierRemoval)
{
    public static ApprovalView Of(MemberAnswer member, MembershipState state) => new(
        member.ClaimedName,
        member.PublicKey?.Fingerprint,
        member.AdmittedBy is { } key ? new(key.KeyId, key.Label) : null,
        member.EarlierRemoval is { } removal ? RemovalView.Of(member.Address.Network, removal, state) : null);
}

/// <summary>A machine that was removed from a network. <paramref name="Node"/> is null if an old record does not have it.</summary>
internal sealed record RemovalView(
    string PublicKey, string Cause, ushort Network, string? NetworkName, NodeLabel? Node, long? RemovedAt, long? RefusedFrom, IReadOnlyList<KeyLabel> Keys)
{
    public static RemovalView Of(NetworkId network, RemovalAnswer removal, MembershipState state) => new(
        removal.PublicKey.ToString(),
        removal.Cause.ToText(),
        network.Value,
        new Names(state).OfNetwork(network),
        removal.Node is { } node ? new Names(state).OfNode(network, node) : null,
        removal.RemovedAt,
        removal.RefusedFrom,
        [.. removal.KeyIds.Select(id => new KeyLabel(id, state.Tables.Joins.Keys.TryGetValue(new(network, id), out var key) ? key.Label : ""))])
    {
        Revision = state.Tables.Joins.Removals.TryGetValue(new(network, removal.PublicKey), out var stored) ? stored.Revision : 0,
    };

    /// <summary>The revision of the removal's audit records.</summary>
    public ulong Revision { get; init; }
}

/// <summary>A join key that has admitted a machine, or rejects it.</summary>
internal sealed record KeyLabel(uint Id, string Label);
