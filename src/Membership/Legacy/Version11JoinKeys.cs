using Membership.Events;
using Membership.Mutations;
using Membership.State;

namespace Membership.Legacy;

/// <summary><c>join_with_key</c> and <c>enrol_node</c> before state version 12.</summary>
internal static class Version11JoinKeys
{
    /// <summary>Continues <c>join_with_key</c> after the checks of the actor and the node.</summary>
    public static Code Join(MutationContext c, JoinWithKey request, Node node)
    {
        var isMember = c.State.TryGetNetwork(request.Network, out var network) && c.State.IsMember(request.Network, request.Node);
        if (isMember && c.StateVersion >= StateVersions.MemberBeforeKey) return Code.AlreadyMember;
        var name = new JoinKeyName(request.Network, request.KeyId);
        if (Find(c, name, request.Proof, node.PublicKey, node) is not { } key) return Code.JoinTokenInvalid;
        if (isMember) return Code.AlreadyMember;
        if (Admission.CheckRoom(c, network, request.Node) is var room and not Code.Ok) return room;

        Admit(c, name, key, request.Node);
        return Code.Ok;
    }

    /// <summary>Continues <c>enrol_node</c> after the checks of the actor and the key pair. The node is null when the pair is not registered.</summary>
    public static Code Enrol(MutationContext c, EnrolNode request, NodeId id, Node? known)
    {
        var name = new JoinKeyName(request.Network, request.KeyId);
        var isMember = c.State.TryGetNetwork(name.Network, out var network) && c.State.IsMember(name.Network, id);
        var hasTerms = c.StateVersion == 11;
        var isApplied = true;
        if (Find(c, name, request.Proof, request.PublicKey, known) is not { Enrols: true } key)
        {
            if (!isMember || UsedKeys.LastEnrolling(known!, name.Network) is not { } last) return Code.JoinTokenInvalid;
            isApplied = last.Name == name && last.End > c.Now;
        }
        else if (isMember)
        {
            if (hasTerms) isApplied = Version11KeyTerms.TryReplace(c, name, key, id, known!);
            else Version11KeyMemory.NoteUse(c, name, key, id);
        }
        else
        {
            if (Admission.CheckRoom(c, network, id) is var room and not Code.Ok) return room;
            if (known is null && request.Register(c, key.NodeLifetimeS, out id) is var code and not Code.Ok) return code;
            Admit(c, name, key, id);
            if (hasTerms) isApplied = Version11KeyTerms.TrySetLifetime(c, name.Network, key, id);
        }

        return request.RenewAndAnswer(c, id, isMember, isApplied || !hasTerms);
    }

    /// <summary>Returns the expiry that a key gives a node now, apart from the imposed end of its creator.</summary>
    public static long EndOfMember(MutationContext c, JoinKeyName name, JoinKeyRow key, Node node) =>
        Math.Min(c.State.EndIn(key.MemberLifetimeS * 1000L), Version11KeyMemory.EndOf(c, name, key, node.PublicKey, node));

    /// <summary>Counts a use of a key by a member.</summary>
    public static void Spend(MutationContext c, JoinKeyName name, JoinKeyRow key, NodeId id)
    {
        JoinKeyUse.Spend(c, name, key);
        Version11KeyMemory.NoteUse(c, name, key, id);
    }

    private static JoinKeyRow? Find(MutationContext c, JoinKeyName name, TokenMac proof, PublicKey pair, Node? node) =>
        JoinKeyUse.FindValid(c, name, proof) is { } key && Version11KeyMemory.EndOf(c, name, key, pair, node) > c.Now ? key : null;

    private static void Admit(MutationContext c, JoinKeyName name, JoinKeyRow key, NodeId id)
    {
        // The network of a key exists (I15).
        var network = c.State.GetNetwork(name.Network);
        var node = c.State.GetNode(id);
        Admission.Admit(c, network, id, node, keyId: name.Id);
        Tag(c, name.Network, id, key);

        c.Results = c.Results with { ExpiresAt = Admission.Limit(c, name.Network, id, key.Creator, EndOfMember(c, name, key, node)) };

        // The admission revokes the key if the new member has an imposed end, and its own token has created the key.
        if (c.State.TryGetJoinKey(name, out _)) Spend(c, name, key, id);
    }

    private static void Tag(MutationContext c, NetworkId network, NodeId node, JoinKeyRow key)
    {
        if (key.Tags.IsEmpty) return;
        var member = c.State.GetMember(network, node);
        c.State.PutMember(network, node, member with { Tags = key.Tags });
        c.Emit(new MemberTagsChanged(network, node, key.Tags));
    }
}
