using System.Net;
using Membership.Client;
using Membership.Protocol.Forms;
using Membership.Protocol.Json;
using Membership.Protocol.Requests;
using Membership.Queries;

namespace Membership.Protocol.Commands;

/// <summary>The commands for the addresses, names and approval of machines.</summary>
internal static class MachineCommands
{
    private static readonly Field<uint> UsedAddresses = new(Field.Used.Name, FieldTypes.UInt, "The number of addresses that a member has.", "1");

    private static readonly Shape<AddressConflict, AddressConflict> Conflict = new("AddressConflict", a => new(
        a.Take(Field.NodeId, c => c.Machine), a.Network(c => c.Network), a.Take(Field.Target, c => c.Peer), a.Take(Field.IpAddress, c => c.IpAddress)));

    public static readonly Change<(NetworkRef Network, NodeId Target), ApproveMember, TargetOfNetwork> ApproveMember = new(
        "approve_member", "Approves a machine that waits for it, and never lifts a suspension.", Credential.Any, CommandOrder.Pipelined,
        request: f => new ApproveMember(f.MutatedNetwork(i => i.Network), f.Target(i => i.Target), f.ActingNode()),
        answer: a => new(a.Network(x => x.Mutation.Network), a.Take(Field.Target, x => x.Mutation.Target)));

    public static readonly Change<(NetworkRef Network, NodeId Target, string Name), RenameMember, TargetOfNetwork> RenameMember = new(
        "rename_member", "Sets a member's name.", Credential.Any, CommandOrder.Pipelined,
        request: f => new RenameMember(f.MutatedNetwork(i => i.Network), f.Target(i => i.Target), f.Take(Field.MemberName, i => i.Name), f.ActingNode()),
        answer: a => new(a.Network(x => x.Mutation.Network), a.Take(Field.Target, x => x.Mutation.Target)));

    public static readonly Change<(IPNetwork? Range, string? ValueName), SetAddressRange, uint> SetAddressRange = new(
        "set_address_range", "Sets the range of the machines' IP addresses.", Credential.Admin, CommandOrder.Pipelined,
        request: f => new SetAddressRange(Range(f.Of(i => i.Range)), f.Maybe(Field.ValueName, i => i.ValueName)),
        answer: a => a.Take(Field.Moved, x => x.Results.Moved));

    public static readonly Question<None, GetAddressRange, AddressRangeInfo, AddressRangeInfo> GetAddressRange = new(
        "get_address_range", "Returns the range of the machines' IP addresses, and any conflicts among them.",
        request: _ => new(),
        find: (_, s) => s.State.GetAddressRange(),
        answer: a => new(
            a.Take(Field.Stored, x => x.Value.IsStored), a.Maybe(Field.Range, x => x.Value.Range), a.Take(Field.ValueName, x => x.Value.ValueName),
            (int)a.Take(UsedAddresses, x => (uint)x.Value.Used), a.Take(Field.Capacity, x => x.Value.Capacity),
            a.List(Field.Conflicts, Conflict, x => x.Value.Conflicts)));

    // Only the machine routes send the rows below, within their own process. They are not public, so the protocol does not have them.

    internal static readonly Change<(NodeId Node, string HostName), ClaimHostName, NodeId> ClaimHostName = new(
        "claim_host_name", "", Credential.Any, CommandOrder.Pipelined,
        request: f => new ClaimHostName(f.Node(i => i.Node), f.Take(Field.ClaimedName, i => i.HostName)),
        answer: a => a.Take(Field.NodeId, x => x.Mutation.Node));

    internal static readonly Change<(NetworkRef Network, NodeId Target, uint KeyId), FinishEnrolment, NodeId> FinishEnrolment = new(
        "finish_enrolment", "", Credential.Admin, CommandOrder.Pipelined,
        request: f => new FinishEnrolment(f.MutatedNetwork(i => i.Network), f.Target(i => i.Target), f.Take(Field.KeyId, i => i.KeyId)),
        answer: a => a.Take(Field.Target, x => x.Mutation.Target));

    private static IPNetwork? Range(Fields<IPNetwork?> f)
    {
        if (!AddressRanges.TryParse(f.Take(Field.Range, AddressRanges.ToText), out var range, out var problem))
            f.Message.Refuse(new FieldProblem(Field.Range.Name, problem));
        return range;
    }
}
