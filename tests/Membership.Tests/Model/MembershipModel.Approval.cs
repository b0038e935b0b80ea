namespace Membership.Tests.Model;

// Members that wait for approval. Source: reference/admission.md, approval.
internal sealed partial class MembershipModel
{
    private void BeginWait(ModelNetwork network, ModelMember member)
    {
        member.IsSuspended = member.AwaitsApproval = true;
        Own("member.suspension_set", ("network_id", network.Id), ("target_node_id", member.Node), ("suspended", true), ("awaits_approval", true));
    }

    /// <summary>Only a decision clears the removal that the machine had before its wait.</summary>
    private void EndWait(ModelNetwork network, ModelMember member)
    {
        if (!member.AwaitsApproval) return;
        member.AwaitsApproval = false;
        var node = Node(new(member.Node))!;
        var admitting = AdmittingKey(network, node);
        ModelRemovals.Admit(network, node);
        KeepAsMostRecent(network, node, admitting);
    }

    /// <summary>Leaves no removal. The node's keys no longer count as applied.</summary>
    private static void GiveUpWait(ModelNetwork network, ModelNode node)
    {
        var own = node.UsedKeys.FindAll(used => used.Network == network.Id);
        node.UsedKeys = node.UsedKeys.RemoveRange(own).AddRange(own.Select(used => used with { End = 0 }));
    }

    private Code EnrolWaiting(EnrolNode m, ModelNetwork network, ModelNode node, ModelJoinKey? key)
    {
        var admitting = AdmittingKey(network, node);
        if (key is not null && !node.UsedKeys.Exists(used => (used.Network, used.Id) == (network.Id, m.KeyId)))
        {
            Remember(network, key, node, isApplied: false);
            KeepAsMostRecent(network, node, admitting);
        }

        return Enrolled(network, node, wasMember: true, isApplied: admitting.Id == m.KeyId && admitting.End is null);
    }

    private static (ushort Network, uint Id, bool Enrols, long? End) AdmittingKey(ModelNetwork network, ModelNode node) =>
        node.UsedKeys.FindLast(used => used.Network == network.Id && used.Enrols);

    private void KeepAsMostRecent(ModelNetwork network, ModelNode node, (ushort Network, uint Id, bool Enrols, long? End) key)
    {
        node.UsedKeys = node.UsedKeys
            .RemoveAll(used => Network(new(used.Network)) is null)
            .RemoveAll(used => used.Network == network.Id && (used.Id == key.Id || !network.Keys.ContainsKey(used.Id)))
            .Add(key);
        node.UsedKeys = node.UsedKeys.RemoveRange(node.UsedKeys.Where(used => used.Network == network.Id && !used.Enrols).SkipLast(8));
    }

    private bool IsSuspendedByCaller(ModelNetwork? network, uint node) =>
        IsSuspended(null, node) || network?.Member(node) is { IsSuspended: true, AwaitsApproval: false };

    private bool LeavesWaiting(Mutation step, Outcome outcome) =>
        step is EnrolNode enrolment && Network(enrolment.Network)!.Member(outcome.Results.Node.Value)!.AwaitsApproval;
}
