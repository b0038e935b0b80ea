using System.Collections.Immutable;
using System.Globalization;
using System.Text;

namespace Membership.Tests.Model;

// Peer rules, suspension, and numbers from a range.
internal sealed partial class MembershipModel
{
    /// <summary>The last allocated number and the released ones, by network and name. Nodes have the network 0.</summary>
    public ImmutableDictionary<(ushort Network, string Name), ModelPool> Pools { get; private set; } = [];

    private Code SetRules(SetPeerRules m)
    {
        if (Fields(m.Network, m.Node) is not Code.Ok and var fault) return fault;
        if (ManagerGate(m.Network, m.Node) is not Code.Ok and var refusal) return refusal;
        var sides = m.Rules.Pairs.SelectMany(pair => new[] { pair.First, pair.Second });
        if (!sides.All(side => side == "*" || IsLabel(side, Limits.TagBytesMax))) return Code.TagInvalid;

        var network = Network(m.Network)!;
        var pairs = m.Rules.Pairs.Select(pair => $"{pair.First}:{pair.Second}").ToList();
        if (!pairs.SequenceEqual(network.Pairs)) Own("network.peer_rules_changed", ("network_id", network.Id), ("pairs", pairs));
        network.Pairs = pairs;
        return Code.Ok;
    }

    private bool ArePeers(ModelNetwork network, uint one, uint other)
    {
        if (network.Member(one) is not { } first || network.Member(other) is not { } second) return false;
        if (IsIsolated(network, first) || IsIsolated(network, second)) return false;
        return first.Tags.Append("*").Any(a => second.Tags.Append("*").Any(b => network.Pairs.Contains($"{a}:{b}") || network.Pairs.Contains($"{b}:{a}")));
    }

    /// <summary>Adds an event that ends the tags of a member. Call it before the change.</summary>
    private void OwnEndingTags(ModelNetwork network, uint node, string action, params (string Name, object Value)[] attributes) =>
        Own(action, network.Pairs is ["*:*"] ? attributes : [.. attributes, ("old_tags", network.Member(node)!.Tags)]);

    private Code SuspendMember(SetMemberSuspended m)
    {
        if (Fields(m.Network, m.Target, m.Node) is not Code.Ok and var fault) return fault;
        if (ManagerGate(m.Network, m.Node) is not Code.Ok and var refusal) return refusal;
        var network = Network(m.Network)!;
        if (m.Suspended && !network.Enterprise) return Code.EnterpriseRequired;
        if (network.Member(m.Target.Value) is not { } target) return Code.NotAMember;
        if (m.Suspended && target.Role == Role.Owner) return Code.CannotKickOwner;
        if (target.Role != Role.Member && ActsAsAdminOf(network)) return Code.CannotKickAdmin;

        var wasWaiting = target.AwaitsApproval;
        Suspend(network, target, m.Suspended);
        if (Version < 15 || !wasWaiting || ImposedEndOfActor(network) is not { } end || target.ImposedEnd <= end) return Code.Ok;
        target.ExpirySetter = Recorded(SetterKind.Node, new(Sponsor));
        GiveEnd(network, target, end);
        return Code.Ok;
    }

    private void Suspend(ModelNetwork network, ModelMember member, bool isSuspended)
    {
        if (member.IsSuspended == isSuspended && !member.AwaitsApproval) return;
        EndWait(network, member);
        member.IsSuspended = isSuspended;
        Own("member.suspension_set", ("network_id", network.Id), ("target_node_id", member.Node), ("suspended", isSuspended));
        Activate(network, member);
    }

    private Code SuspendNode(SetNodeSuspended m)
    {
        if (Fields(null, m.Node) is not Code.Ok and var fault) return fault;
        if (!IsAdmin) return Code.AdminRequired;
        if (Node(m.Node) is not { } node) return Code.NodeNotFound;

        if (node.IsSuspended == m.Suspended) return Code.Ok;
        Own("node.suspension_set", ("node_id", node.Id), ("suspended", m.Suspended));
        node.IsSuspended = m.Suspended;
        ActivateEverywhere(node);
        return Code.Ok;
    }

    private bool IsSuspended(ModelNetwork? network, uint node) => Node(new(node))?.IsSuspended is true || network?.Member(node)?.IsSuspended is true;

    private bool IsSuspendedMember(ModelNetwork network, uint node) => network.Member(node) is not null && IsSuspended(network, node);

    private bool HasPausedToken =>
        _actor.Kind == ActorKind.NetworkAdmin && Network(_actor.Network) is { AdminToken: { } token } network && IsSuspendedMember(network, token.Setter.Value);

    /// <summary>The common check of suspended callers.</summary>
    private bool IsRefusedAsSuspended(Mutation mutation) => mutation switch
    {
        RenewNode => false,
        _ when _actor.Kind != ActorKind.Node => HasPausedToken,
        DeregisterNode => IsSuspended(null, _actor.Id) || Networks.Exists(network => IsSuspendedByCaller(network, _actor.Id)),
        LeaveNetwork leave => IsSuspendedByCaller(Network(leave.Network), _actor.Id),
        _ => IsSuspended(mutation.Subject.Network is { } id ? Network(id) : null, _actor.Id),
    };

    private Code Allocate(AllocateValue m)
    {
        if (m.Scope.Node is null || m.Last < m.First) return Code.InvalidArgument;
        if (StoreGate(m.Scope, m.Name) is not Code.Ok and var refusal) return refusal;
        if (!RulesOf(m.Name).Unique) return Code.ValueNotUnique;
        if (IsAddress(m.Scope, m.Name)) return AllocateAddress(m);
        if (Value(m.Scope, m.Name) is { } held)
        {
            _results = new(Number: NumberOf(held) ?? 0, Flag: true);
            return NumberOf(held) is null ? Code.ValueInvalid : Code.Ok;
        }

        var key = PoolOf(m.Scope, m.Name);
        var taken = Values.Where(value => PoolOf(value.Scope, value.Name) == key).Select(NumberOf).ToList();
        if (NextFree(Pools.GetValueOrDefault(key), m.First, m.Last, number => taken.Contains(number)) is not { } chosen) return Code.RangeFull;
        var stored = Set(new(m.Scope, m.Name, chosen.ToString(CultureInfo.InvariantCulture)), "allocate_value");
        if (stored != Code.Ok) return stored;

        NoteAllocation(key, chosen);
        _results = new(Number: chosen);
        return Code.Ok;
    }

    /// <summary>Searches after the last allocated number, and takes a released one only if no other is free.</summary>
    private static uint? NextFree(ModelPool? pool, uint first, uint last, Func<uint, bool> isTaken)
    {
        var size = last - first + 1L;
        var start = pool is null ? 0 : pool.Last >= first && pool.Last <= last ? pool.Last - first + 1L : pool.Last;
        var released = pool?.Released ?? [];
        var free = Enumerable.Range(0, (int)Math.Min(size, int.MaxValue)).Select(i => (uint)(first + ((start + i) % size))).Where(number => !isTaken(number));
        return free.Take(released.Count + 1).Select(number => (uint?)number).MinBy(number => released.IndexOf(number!.Value));
    }

    private void NoteAllocation((ushort Network, string Name) key, uint number) =>
        Pools = Pools.SetItem(key, new(number, Pools.GetValueOrDefault(key)?.Released.Remove(number) ?? []));

    /// <summary>Call it after the value is gone. An address is released with its last holder in the registry.</summary>
    private void Release(StoredValue value)
    {
        if (!RulesOf(value.Name).Unique || NumberOf(value) is not { } number) return;
        if (IsAddress(value.Scope, value.Name) && !Numbers.Exists(held => held.Number == number)) Release(AddressPool, number);
        Release(PoolOf(value.Scope, value.Name), number);
    }

    private void Release((ushort Network, string Name) key, uint number)
    {
        if (Pools.GetValueOrDefault(key) is not { } pool) return;
        Pools = Pools.SetItem(key, pool with { Released = [.. pool.Released.Remove(number).Add(number).TakeLast(16)] });
    }

    private static (ushort Network, string Name) PoolOf(Scope scope, string name) => (Circle(scope)?.Value ?? 0, name);

    private static uint? NumberOf(StoredValue value) => NumberOf(Encoding.UTF8.GetString(value.Content.Bytes.Span));

    private static uint? NumberOf(string text) =>
        uint.TryParse(text, CultureInfo.InvariantCulture, out var number) && number.ToString(CultureInfo.InvariantCulture) == text ? number : null;
}
