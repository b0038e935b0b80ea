using System.Text.Json.Nodes;
using Membership;
using Membership.Client;

namespace PilotFront.Old;

/// <summary>Makes the members, the roles and the enterprise flag of one copy equal. A refused step does not hold up the other steps.</summary>
/// <param name="old">The old registry.</param>
/// <param name="proofs">The proofs of nodes that have joined.</param>
/// <param name="network">The network in the cluster.</param>
/// <param name="members">Its members with their roles.</param>
/// <param name="copy">The id of the copy.</param>
/// <param name="isEnterprise">The present enterprise flag of the copy.</param>
internal sealed class MemberCopy(OldRegistry old, JoinProofs proofs, NetworkInfo network, Dictionary<NodeId, string> members, ushort copy, bool isEnterprise)
{
    // For more missing members than this, one list of all live nodes is faster than a request for each.
    private const int FewNodes = 20;

    private static readonly string Owner = Role.Owner.ToText();
    private static readonly string Admin = Role.Admin.ToText();
    private readonly List<string> _refusals = [];
    private Dictionary<NodeId, string> _present = [];

    /// <summary>The join tokens that the copy may have.</summary>
    public required List<string> Tokens { get; init; }

    /// <summary>A join token of a node that the old registry has accepted; null for none.</summary>
    public string? ShownToken { get; private set; }

    /// <summary>The enterprise flag of the copy.</summary>
    public bool IsEnterprise { get; private set; } = isEnterprise;

    private List<NodeId> Missing => [.. members.Keys.Except(_present.Keys)];

    private List<NodeId> Former => [.. _present.Keys.Except(members.Keys)];

    private List<NodeId> WithOtherRole => [.. _present.Keys.Where(node => network.Enterprise && members.TryGetValue(node, out var role) && role != _present[node])];

    /// <summary>Returns the differences that remain.</summary>
    public async Task<IReadOnlyList<string>> RunAsync(CancellationToken cancel)
    {
        _present = await old.ListNodesAsync(copy, cancel);

        // Former members go first, because they keep their access until then. Roles come last, because a new member may be the owner.
        if (Former.Count > 0) await CorrectAsync(cancel);
        if (Missing.Count > 0) await AddAsync(cancel);
        if (WithOtherRole.Count > 0) await CorrectAsync(cancel);
        await SetEnterpriseAsync(network.Enterprise, cancel);

        string?[] problems =
        [
            Describe("it still has the former members", Former),
            Describe("it lacks the members", Missing),
            Describe("it has other roles for the members", WithOtherRole),
            IsEnterprise == network.Enterprise ? null : "it has another enterprise flag",
        ];
        return problems.Any(problem => problem is not null) ? [.. problems.OfType<string>(), .. _refusals.Distinct().Take(3)] : [];
    }

    private static string? Describe(string problem, List<NodeId> nodes) =>
        nodes.Count == 0 ? null : $"{problem} {string.Join(", ", nodes.Order().Take(FewNodes))}{(nodes.Count > FewNodes ? $" and {nodes.Count - FewNodes} more" : "")}";

    // The old registry refuses sleeping nodes. They follow when they register.
    private async Task AddAsync(CancellationToken cancel)
    {
        var missing = Missing.Count > FewNodes ? [.. Missing.Intersect((await old.ListNodesAsync(0, cancel)).Keys)] : Missing;
        var hasLimit = false;
        foreach (var node in missing)
        {
            if (await old.FindNodeAsync(node, cancel) is null)
            {
                _refusals.Add("offline members follow when they register");
                continue;
            }

            var isAdded = await JoinAsync(node, cancel);
            if (!isAdded && !hasLimit)
            {
                // The copy may have a lower limit from before the front.
                hasLimit = true;
                await SetEnterpriseAsync(true, cancel);
                isAdded = await ChangeAsync("set_network_policy", cancel, ("max_members", network.MaxMembers)) && await JoinAsync(node, cancel);
            }

            if (isAdded) proofs.Remove(network.Network, node);
        }

        _present = await old.ListNodesAsync(copy, cancel);
    }

    private async Task<bool> JoinAsync(NodeId node, CancellationToken cancel)
    {
        var proof = proofs.Find(network.Network, node);
        foreach (var token in Tokens.Append(proof?.Token).OfType<string>().Distinct())
        {
            if (!await ChangeAsync("join_network", cancel, ("node_id", node.Value), ("token", token))) continue;
            if (!Tokens.Contains(token)) Tokens.Add(ShownToken = token);
            return true;
        }

        return proof is not null && await AcceptInviteAsync(node, proof, cancel);
    }

    // The signature names the network. So it is valid only if both registries have the same id for the network.
    private async Task<bool> AcceptInviteAsync(NodeId node, JoinProof proof, CancellationToken cancel)
    {
        foreach (var member in _present.Keys.Take(FewNodes))
        {
            if (await old.FindNodeAsync(member, cancel) is null) continue;
            await ChangeAsync("invite_to_network", cancel, ("inviter_id", member.Value), ("target_node_id", node.Value));
            break;
        }

        return await ChangeAsync("respond_invite", cancel, ("node_id", node.Value), ("accept", true), ("signature", proof.Signature));
    }

    // Removes former members, and sets the roles. Only enterprise networks have roles, and only they can remove a sleeping member.
    private async Task CorrectAsync(CancellationToken cancel)
    {
        await SetEnterpriseAsync(true, cancel);
        _present = await old.ListNodesAsync(copy, cancel);
        if (_present.Values.Count(role => role == Owner) != 1)
        {
            // Without the flag the roles are lost. With the flag again, the first member is the owner.
            await SetEnterpriseAsync(false, cancel);
            await SetEnterpriseAsync(true, cancel);
            _present = await old.ListNodesAsync(copy, cancel);
        }

        var owner = _present.Keys.Where(members.ContainsKey).OrderByDescending(node => members[node] == Owner).FirstOrDefault();
        if (!owner.IsNobody && _present[owner] != Owner && await ChangeAsync("transfer_ownership", cancel, ("new_owner_id", owner.Value)))
            _present = await old.ListNodesAsync(copy, cancel);

        foreach (var (node, role) in _present.Where(node => node.Value != Owner))
        {
            var change = !members.TryGetValue(node, out var wanted) ? "kick_member"
                : wanted == role || wanted == Owner ? null
                : wanted == Admin ? "promote_member" : "demote_member";
            if (change is not null) await ChangeAsync(change, cancel, ("target_node_id", node.Value));
        }

        // An owner cannot be kicked, and can leave only a network without the flag.
        foreach (var node in Former.Where(node => _present[node] == Owner))
        {
            await SetEnterpriseAsync(false, cancel);
            await ChangeAsync("leave_network", cancel, ("node_id", node.Value));
        }

        _present = await old.ListNodesAsync(copy, cancel);
    }

    private async Task SetEnterpriseAsync(bool flag, CancellationToken cancel)
    {
        if (flag != IsEnterprise && await ChangeAsync("set_network_enterprise", cancel, ("enterprise", flag))) IsEnterprise = flag;
    }

    private async Task<bool> ChangeAsync(string type, CancellationToken cancel, params IEnumerable<(string Name, JsonNode? Value)> fields)
    {
        if (await old.TryAsync(type, cancel, fields.Prepend(("network_id", copy))) is not { } refusal) return true;
        _refusals.Add(refusal);
        return false;
    }
}
