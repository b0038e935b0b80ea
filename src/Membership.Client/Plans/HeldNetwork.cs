namespace Membership.Client;

/// <summary>A network as the registry has it.</summary>
/// <param name="Info">The answer about the network itself.</param>
/// <param name="Settings">All settings, without members. Default peer rules are null, because plan ids depend on that.</param>
/// <param name="Members">All members, in the order in which they joined.</param>
internal sealed record HeldNetwork(NetworkInfo Info, NetworkDescription Settings, IReadOnlyList<MemberInfo> Members)
{
    /// <summary>A replica answers a limited number of queries of one connection in parallel.</summary>
    public const int ParallelReads = 16;

    public NetworkId Id => Info.Network;

    /// <summary>Lists all networks except the backbone.</summary>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public static ValueTask<List<NetworkInfo>> ListAsync(IMembership membership, QueryOptions? options, CancellationToken cancel) =>
        membership.EnumerateNetworksAsync(options, cancel).Where(info => !info.Network.IsBackbone).ToListAsync(cancel);

    /// <summary>Reads the settings and the members of networks.</summary>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public static async Task<List<HeldNetwork>> ReadAsync(IMembership membership, IEnumerable<NetworkInfo> selected, QueryOptions? options, CancellationToken cancel)
    {
        List<HeldNetwork> networks = [];
        foreach (var some in selected.Chunk(ParallelReads))
            networks.AddRange(await Task.WhenAll(some.Select(info => ReadAsync(membership, info, options, cancel))).ConfigureAwait(false));
        return networks;
    }

    /// <summary>Leaves out the members that wait for approval. Applying a file that lists one would later suspend it, or admit it without approval.</summary>
    public NetworkDescription Describe() => Settings with { Members = [.. Members.Where(member => !member.AwaitsApproval).Select(Describe)] };

    private static MemberDescription Describe(MemberInfo member) => new(member.Address.Node, member.Role, member.Tags)
    {
        Expiry = member.OwnExpiresAt is { } date ? Expiry.At(date) : null,
        IsOptional = member.ExpiresAt != member.OwnExpiresAt,
        IsSuspended = member is { IsSuspended: true, IsNodeSuspended: false },
    };

    private static async Task<HeldNetwork> ReadAsync(IMembership membership, NetworkInfo info, QueryOptions? options, CancellationToken cancel)
    {
        var id = info.Network;
        var settings = new NetworkDescription(info.Name)
        {
            JoinRule = info.JoinRule,
            Enterprise = info.Enterprise,
            MaxMembers = info.MaxMembers,
            AllowedPorts = [.. (await membership.GetNetworkPolicyAsync(id, options, cancel).ConfigureAwait(false)).Require().Policy!.AllowedPorts.Select(port => (uint)port)],
            Description = info.Description,
            Rules = info.Rules,
            PeerRules = info.PeerRules.IsDefault ? null : info.PeerRules,
            ExprPolicy = info.HasExprPolicy ? (await membership.GetExprPolicyAsync(id, options, cancel).ConfigureAwait(false)).Require().Document ?? "" : "",
            Roles = await membership.EnumerateRbacPreassignmentsAsync(id, options, cancel).ToListAsync(cancel).ConfigureAwait(false),
        };
        return new(info, settings, await membership.EnumerateNodesAsync(id, options, cancel).ToListAsync(cancel).ConfigureAwait(false));
    }
}
