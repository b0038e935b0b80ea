using System.Text.RegularExpressions;

namespace Membership.Tests.Model;

// The names of machines, their approval, and the hosts' enrolment steps. Source: reference/machines.md.
internal sealed partial class MembershipModel
{
    public ModelHosts? Hosts { get; private set; }

    /// <summary>The time from which a node without a recorded renewal counts as unseen; null before any such time.</summary>
    public long? UnseenFrom { get; private set; }

    private bool HasMachines => Version >= 15;

    private void MigrateMachines()
    {
        if (Nodes.Count > 0) UnseenFrom = Time;
        foreach (var node in Nodes) node.SeenAt = node.RenewedAt;
        foreach (var network in Networks)
        {
            foreach (var member in network.Members.Where(member => member.AwaitsApproval))
            {
                var key = AdmittingKey(network, Node(new(member.Node))!).Id;
                member.Enrolment = new(key, network.Keys.GetValueOrDefault(key)?.Made.Label ?? "") { IsFromUpgrade = true };
            }
        }
    }

    private void ForgetLaterSightings()
    {
        foreach (var node in Nodes.Where(node => node.SeenAt > Time)) node.SeenAt = null;
        if (UnseenFrom > Time) UnseenFrom = null;
        if (HasMachines && Nodes.Count > 0) UnseenFrom = Time;
    }

    private bool AwaitsSteps(ModelMember member) => Hosts is { HasSteps: true } && member.Enrolment is { IsDue: true };

    private bool IsIsolated(ModelNetwork network, ModelMember member) => IsSuspended(network, member.Node) || AwaitsSteps(member);

    private bool IsMachine(uint node) => Node(new(node))!.HostName is not null || Numbers.Exists(held => held.Node == node && IsUsable(held.Number));

    private void NoteAdmittingKey(ModelMember member, CreateJoinKey key)
    {
        if (key.RequiresApproval || Hosts is { HasSteps: true }) member.Enrolment = new(key.KeyId, key.Label);
    }

    /// <summary>Gives an active member its name and its address, unless it first needs the hosts' enrolment steps.</summary>
    private void Activate(ModelNetwork network, ModelMember member)
    {
        if (IsSuspended(network, member.Node)) return;

        // After the upgrade, the steps stay due until the hosts have said whether they have any.
        var needsSteps = Hosts?.HasSteps ?? member.Enrolment is { IsFromUpgrade: true };
        member.Enrolment = needsSteps && member.Enrolment is { } enrolment ? enrolment with { IsDue = true } : null;
        if (AwaitsSteps(member)) return;
        GiveName(network, member);
        if (Range is not null) GiveAddress(network, member.Node);
    }

    private void ActivateEverywhere(ModelNode node)
    {
        foreach (var (network, member) in MembershipsInOrder(node)) Activate(network, member);
    }

    private IEnumerable<(ModelNetwork Network, ModelMember Member)> MembershipsInOrder(ModelNode node) =>
        from network in Networks orderby network.Id let member = network.Member(node.Id) where member is not null select (network, member);

    private Code Approve(ApproveMember m)
    {
        if (Fields(m.Network, m.Target, m.Node) is not Code.Ok and var fault) return fault;
        if (ManagerGate(m.Network, m.Node) is not Code.Ok and var refusal) return refusal;
        var network = Network(m.Network)!;
        if (network.Member(m.Target.Value) is not { } target) return Code.NotAMember;
        if (IsSuspendedByCaller(network, target.Node)) return Code.Suspended;
        return target.AwaitsApproval ? SuspendMember(new(m.Network, m.Target, Suspended: false, m.Node)) : Code.Ok;
    }

    private Code Rename(RenameMember m)
    {
        if (Fields(m.Network, m.Target, m.Node) is not Code.Ok and var fault) return fault;
        if (ManagerGate(m.Network, m.Node) is not Code.Ok and var refusal) return refusal;
        if (!IsMemberName(m.Name)) return Code.MemberNameInvalid;
        var network = Network(m.Network)!;
        if (network.Member(m.Target.Value) is not { } target) return Code.NotAMember;
        if (target.AwaitsApproval) return Code.ApprovalPending;
        if (network.Members.Exists(other => other != target && other.Name == m.Name)) return Code.MemberNameTaken;

        if (target.Name != m.Name) SetName(network, target, m.Name);
        return Code.Ok;
    }

    private Code Claim(ClaimHostName m)
    {
        if (m.Node.IsNobody || !IsHostName(m.HostName)) return Code.InvalidArgument;
        if (!IsNodeOrAdmin(m.Node)) return Code.NotAuthorized;
        if (Node(m.Node) is not { } node) return Code.NodeNotFound;

        Claim(node, m.HostName);
        return Code.Ok;
    }

    private void Claim(ModelNode node, string? hostName)
    {
        node.HostName = hostName ?? node.HostName;
        foreach (var (network, member) in MembershipsInOrder(node).Where(own => hostName is not null && !IsIsolated(own.Network, own.Member)))
            GiveName(network, member);
    }

    private void GiveName(ModelNetwork network, ModelMember member)
    {
        if (member.Name is not null || Node(new(member.Node))!.HostName is not { } hostName) return;

        var label = WithinLabel(NotInLabel().Replace(Folded(hostName).Split('.')[0], "-").Trim('-'), suffix: "");
        if (!IsMemberName(label)) label = WithinLabel($"machine-{label}", suffix: "");
        string[] suffixes = ["", $"-{member.Node}", .. Enumerable.Range(2, network.Members.Count).Select(attempt => $"-{member.Node}-{attempt}")];
        SetName(network, member, suffixes.Select(suffix => WithinLabel(label, suffix)).First(name => !network.Members.Exists(other => other.Name == name)));
    }

    private void SetName(ModelNetwork network, ModelMember member, string name)
    {
        member.Name = name;
        Own("member.renamed", ("network_id", network.Id), ("target_node_id", member.Node), ("name", name));
    }

    private Code Finish(FinishEnrolment m)
    {
        if (Fields(m.Network, m.Target) is not Code.Ok and var fault) return fault;
        if (!IsAdmin) return Code.AdminRequired;
        if (Network(m.Network) is not { } network) return Code.NetworkNotFound;
        if (network.Member(m.Target.Value) is not { } member) return Code.NotAMember;
        if (IsSuspended(network, member.Node)) return Code.Suspended;
        if (member.Enrolment?.KeyId != m.KeyId) return Code.AlreadyMember;

        Finish(network, member);
        return Code.Ok;
    }

    private void Finish(ModelNetwork network, ModelMember member)
    {
        member.Enrolment = null;
        Own("enrolment.finished", ("network_id", network.Id), ("target_node_id", member.Node));
        Activate(network, member);
    }

    private Code Serve(ServeMachines m)
    {
        var (valueName, range, isChosen, hasSteps) = m.Settings;
        if (!IsValueName(valueName)) return Code.InvalidArgument;
        if (!IsAdmin) return Code.AdminRequired;

        Hosts = (Hosts ?? new(valueName)) with { HasSteps = hasSteps };
        if (isChosen && !Hosts.IsChosen) StoreRange(range, valueName);
        var due = Nodes.SelectMany(MembershipsInOrder).Where(own => !hasSteps && own.Member.Enrolment is { IsDue: true });
        foreach (var (network, member) in due) Finish(network, member);
        return Code.Ok;
    }

    private bool IsHostName(string text) => text.Length > 0 && IsDescription(text);

    private static bool IsMemberName(string name) => IsLabel(name, 63) && name.Any(c => c is < '0' or > '9');

    private static string WithinLabel(string name, string suffix) => string.Concat(name.Take(63 - suffix.Length)).TrimEnd('-') + suffix;

    [GeneratedRegex("[^a-z0-9]+")]
    private static partial Regex NotInLabel();
}
