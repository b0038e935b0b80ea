using System.Globalization;
using System.Text;
using Membership.Queries;
using Membership.State;
using Membership.Testing.Rules;
using Membership.Tests.Properties;

namespace Membership.Tests.Scenarios;

/// <summary>Formats a state with names instead of ids. Omits default values.</summary>
internal sealed class StateText(ScenarioNames names)
{
    public IEnumerable<string> Network(MembershipState state, NetworkId id)
    {
        var t = state.Tables;
        if (!t.Networks.TryGetValue(id, out var n)) return ["no network"];

        var lines = new List<string>
        {
            $"network #{id} name={n.Name} rule={n.JoinRule.ToText()} created={ScenarioTime.ToText(n.CreatedAt)}",
        };
        if (n.Enterprise) lines[0] += " enterprise";
        if (n.IsOwnedByRegistry) lines.Add("  owned by the registry");
        if (n.JoinToken is { } token) lines.Add($"  join token version={Number(token.Version)}");
        if (n.AdminToken is { } adminToken) lines.Add($"  admin token version={Number(adminToken.Version)}");
        if (!n.Policy.Equals(NetworkPolicy.None)) lines.Add($"  policy {Policy(n.Policy)}");
        if (!n.PeerRules.IsDefault) lines.Add($"  peer rules [{n.PeerRules}]");
        if (n.Rules is { } rules) lines.Add($"  rules {RuleSetText.ToText(rules)}");
        if (t.ExprPolicies.TryGetValue(id, out var document)) lines.Add($"  expr_policy {Encoding.UTF8.GetString(document.Span)}");
        var (from, to) = Ranges.ByJoin(id);
        foreach (var (_, node) in t.MembersByJoin.Between(from, to)) lines.Add($"  {MemberLine(t, id, node)}");
        foreach (var (key, _) in t.InvitesByNetwork.CopyRange(Ranges.Members(id))) lines.Add($"  invited {InviteLine(state, key.Node, id)}");
        foreach (var (_, assigned) in t.PreAssignments.CopyRange(Ranges.PreAssignments(id)))
            lines.Add($"  pre-assigned {OutcomeText.Quoted(assigned.ExternalId)} {assigned.Role.ToText()}");
        return lines;
    }

    public IEnumerable<string> Node(MembershipState state, NodeId id)
    {
        var t = state.Tables;
        if (!t.Nodes.TryGetValue(id, out var node)) return ["no node"];

        var lines = new List<string>
        {
            $"node #{id} key={names.TextOf(node.PublicKey)} version={Number(node.KeyVersion)}"
                + $" registered={ScenarioTime.ToText(node.RegisteredAt)}",
        };
        if (node.ExternalId.Length > 0) lines[0] += $" external_id={OutcomeText.Quoted(node.ExternalId)}";
        if (node.TaskExec) lines[0] += " task_exec";
        if (t.IsSuspended(id)) lines[0] += " suspended";
        if (state.RenewedAt(id) is { } renewed) lines[0] += $" renewed={ScenarioTime.ToText(renewed)}";
        foreach (var (key, former) in t.FormerKeys.CopyRange(Ranges.FormerKeys(id)))
            lines.Add($"  former key {names.TextOf(former)} version={Number(key.Version)}");
        foreach (var network in t.Members.NetworksOf(id))
        {
            t.Members.TryGetValue(network, id, out var member);
            lines.Add($"  in {names.TextOf(network)} {member.Role.ToText()}");
        }

        foreach (var (_, network) in t.Inbox.CopyRange(Ranges.Inbox(id, 0)))
        {
            t.Invites.TryGetValue(new(id, network), out var invite);
            lines.Add($"  invited to {names.TextOf(network)} by {names.TextOf(invite.Inviter)}");
        }

        return lines;
    }

    /// <summary>Formats an admin's answer to <c>list_removals</c>, ordered by the names of the keys.</summary>
    public IEnumerable<string> Removals(MembershipState state, NetworkId network) =>
        (state.AsAdmin().ListRemovals(network).Answer?.Items ?? []).Select(RemovalLine).Order(StringComparer.Ordinal);

    /// <summary>Formats the setters that an admin's queries show for a network, its members and their nodes.</summary>
    public IEnumerable<string> Setters(MembershipState state, NetworkId id)
    {
        var admin = state.AsAdmin();
        var network = admin.GetNetwork(id).Answer!;
        if (network.JoinTokenSetBy is { } join) yield return $"join token: {names.TextOf(join)}";
        if (network.AdminTokenSetBy is { } token) yield return $"admin token: {names.TextOf(token)}";
        foreach (var member in state.Members(id))
        {
            var lifetime = admin.GetNode(member.Address.Node).Answer!.LifetimeSetBy;
            var setters = SetterText("tags", member.TagsSetBy) + SetterText("expiry", member.ExpirySetBy) + SetterText("lifetime", lifetime);
            if (setters.Length > 0) yield return $"{names.TextOf(member.Address.Node)}:{setters}";
        }
    }

    public IEnumerable<string> Values(MembershipState state) =>
        from value in state.Values()
        let network = value.Scope.Network is { } id ? $" network={names.TextOf(id)}" : ""
        let node = value.Scope.Node is { } id ? $" node={names.TextOf(id)}" : ""
        select $"{value.Name}{network}{node} {value.Content.Kind}={OutcomeText.Quoted(value.Content.ToString())} revision={Number(value.Revision)}";

    public IEnumerable<string> Sessions(MembershipState state)
    {
        foreach (var (key, session) in state.Tables.Sessions)
        {
            var line = $"{Owner(key)} client={names.ClientText(key.Client)} used={ScenarioTime.ToText(session.LastUse)}";
            if (session.GreatestIssuedAt > 0) line += $" issued={ScenarioTime.ToText(session.GreatestIssuedAt)}";
            if (session.MinSequence > 0) line += $" floor={Number(session.MinSequence - 1)}";
            var sequences = new List<string>();
            foreach (var (sequence, _) in session.Outcomes) sequences.Add(Number(sequence));
            yield return $"{line} outcomes={string.Join(',', sequences)}";
        }

        foreach (var (node, latest) in state.Tables.Renewals)
            yield return $"{names.TextOf(node)} client={names.ClientText(latest.Id.Client)} renewal={Number(latest.Id.Sequence)}";
    }

    public static IEnumerable<string> Counters(MembershipState state)
    {
        var c = state.Header;
        yield return $"revision={Number(c.Revision)} time={TimeOrNone(c.Time)} founded={TimeOrNone(c.FoundedAt)}"
            + $" last_node=#{c.LastNodeId} last_network=#{c.LastNetworkId}"
            + $" session_floor={TimeOrNone(c.SessionFloorTime)}";
        if (c.StateVersion >= 2) yield return $"  session_time={TimeOrNone(c.SessionTime)} time_floor={TimeOrNone(c.TimeFloor)}";
        foreach (var (revision, id) in state.Tables.FreedIds) yield return $"  free #{id} since revision {Number(revision)}";
    }

    private string RemovalLine(RemovalAnswer removal)
    {
        var line = $"{names.TextOf(removal.PublicKey)} cause={removal.Cause.ToText()} keys=[{string.Join(',', removal.KeyIds)}]";
        if (removal.Node is { } node) line += $" node=#{node}";
        if (removal.RemovedAt is { } at) line += $" at={ScenarioTime.ToText(at)}";
        return removal.RefusedFrom is { } from ? $"{line} refused_from={ScenarioTime.ToText(from)}" : line;
    }

    private string SetterText(string setting, Setter? setter) => setter switch
    {
        null => "",
        { Kind: SetterKind.Node, Node: var node } => $" {setting}={names.TextOf(node)}",
        _ => $" {setting}={setter}",
    };

    private string MemberLine(Tables t, NetworkId network, NodeId node)
    {
        t.Members.TryGetValue(network, node, out var member);
        var line = $"{member.Role.ToText()} {names.TextOf(node)} joined={ScenarioTime.ToText(member.JoinedAt)}";
        if (t.IsSuspended(network, node)) line += " suspended";
        if (member.AwaitsApproval) line += " awaits_approval";
        return member.Tags.IsDefaultOrEmpty ? line : $"{line} tags={string.Join(',', member.Tags)}";
    }

    private string InviteLine(MembershipState state, NodeId target, NetworkId network)
    {
        state.Tables.Invites.TryGetValue(new(target, network), out var invite);
        var line = $"{names.TextOf(target)} by={names.TextOf(invite.Inviter)} created={ScenarioTime.ToText(invite.CreatedAt)}";
        return state.ClusterTime - invite.CreatedAt > state.Limits.InviteTtlMs ? $"{line} (expired)" : line;
    }

    private static string Policy(NetworkPolicy p) =>
        $"max_members={Number((ulong)p.MaxMembers)} ports=[{string.Join(',', p.AllowedPorts)}]"
        + $" description={OutcomeText.Quoted(p.Description)}";

    private string Owner(SessionKey key) => key.Kind switch
    {
        ActorKind.Admin => "admin",
        ActorKind.NetworkAdmin => $"network_admin {names.TextOf(new NetworkId((ushort)key.Id))}",
        ActorKind.Node => names.TextOf(new NodeId(key.Id)),
        _ => $"key {names.TextOf(key.PublicKey)}",
    };

    private static string TimeOrNone(long timeMs) => timeMs == 0 ? "none" : ScenarioTime.ToText(timeMs);

    private static string Number(ulong value) => value.ToString(CultureInfo.InvariantCulture);
}
