using Membership.Queries;
using Membership.State;
using Membership.Testing.Rules;

namespace Membership.Tests.Scenarios;

/// <summary>Formats the results of the queries about machines, with names instead of ids. Omits default values.</summary>
internal sealed class MachineText(ScenarioNames names, MembershipState state)
{
    /// <summary>Formats <c>list_nodes</c> for the caller in <c>as=…</c>, selected by <c>name</c>, <c>ip_address</c> and <c>not_seen_since</c>.</summary>
    public IEnumerable<string> Members(Arguments a)
    {
        var selection = NodeSelection.All with
        {
            Network = names.Network(a.Next("the network")),
            Name = a.Named("name"),
            IpAddress = a.Named("ip_address"),
            NotSeenSince = a.Named("not_seen_since") is { } time
                ? DateTimeOffset.FromUnixTimeMilliseconds(ScenarioTime.StartMs + ScenarioTime.ParseMs(time))
                : null,
        };
        var viewer = a.Named("as") is { } caller ? new Viewer(state, ActorOf(names.Node(caller))) : state.AsAdmin();
        var result = viewer.ListAllNodes(selection);
        return result.Answer?.Items.Select(MemberLine) ?? [$"rejected: {OutcomeText.CodeName(result.Code)}"];
    }

    /// <summary>Formats <c>get_address_range</c>.</summary>
    public IEnumerable<string> Range()
    {
        var info = state.AsAdmin().GetAddressRange().Answer!;
        yield return info.IsStored ? $"{info.Range ?? "none"} value_name={info.ValueName} used={info.Used} capacity={info.Capacity}" : "not stored";
        foreach (var (machine, network, peer, address) in info.Conflicts)
            yield return $"  {names.TextOf(machine)} does not get {names.TextOf(peer)} at {address} in {names.TextOf(network)}";
    }

    /// <summary>Formats the peers that the machine routes send to a node.</summary>
    public IEnumerable<string> Peers(NodeId node) =>
        from peer in new PeerView(state, new(node) { Names = [PeerSelection.AllValues] }).ListAll(NodeId.Nobody).Items
        from shared in peer.Networks
        let address = shared is { Plan: { } plan, Number: { } number } ? plan.AddressOf(number) : null
        select $"{names.TextOf(peer.Node)} in {names.TextOf(shared.Network)}{Field("name", shared.Name)}{Field("ip_address", address)}";

    private static string Field(string name, string? text) => string.IsNullOrEmpty(text) ? "" : $" {name}={OutcomeText.Quoted(text)}";

    private Actor ActorOf(NodeId node) => Actor.ForNode(node, state.Tables.Nodes.Get(node).KeyVersion);

    private string MemberLine(MemberAnswer member)
    {
        var status = member switch
        {
            { AwaitsApproval: true } => " waiting",
            { IsSuspended: true } => " suspended",
            { AwaitsSteps: true } => " enrolling",
            _ => "",
        };
        return $"{names.TextOf(member.Address.Node)}{status}{Field("name", member.Name)}{Field("ip_address", member.IpAddress)}"
            + Field("external_id", member.ExternalId) + Field("last_seen", member.LastSeen is { } seen ? ScenarioTime.ToText(seen) : null)
            + Field("claimed_name", member.ClaimedName) + Field("key_id", $"{member.AdmittedBy?.KeyId}") + Field("label", member.AdmittedBy?.Label)
            + Field("earlier_removal", member.EarlierRemoval?.Cause.ToText());
    }
}
