using Membership.Events;
using Membership.State;

namespace Membership.Mutations;

/// <summary>Checks a join key, and admits a node with it.</summary>
/// <remarks>Source: reference/commands/join_with_key.md.</remarks>
internal static class JoinKeyUse
{
    /// <summary>Returns the key if it is live, the proof is right, and its sponsor is not suspended; otherwise null.</summary>
    public static JoinKeyRow? FindValid(MutationContext c, JoinKeyName name, TokenMac proof)
    {
        if (!c.State.TryGetJoinKey(name, out var key) || key.Verifier.Mac != proof) return null;
        return c.State.Tables.IsLive(name.Network, key, c.Now) && !c.State.Tables.AreSecretsPaused(name.Network, key.Sponsor) ? key : null;
    }

    /// <summary>Returns the key if it is valid, and does not refuse the key pair; otherwise null.</summary>
    public static JoinKeyRow? FindAdmitting(MutationContext c, JoinKeyName name, TokenMac proof, PublicKey pair) =>
        FindValid(c, name, proof) is { } key && !Removals.Refuses(c.State, name, pair) && !IsForAnotherPerson(c, key, pair) ? key : null;

    /// <summary>Adds a registered node to the network of the key, and spends a use.</summary>
    /// <returns>The expiry of the membership in Unix seconds; 0 for none. Also whether a kept expiry has overridden the key.</returns>
    public static (uint ExpiresAt, bool KeepsExpiry) Admit(MutationContext c, JoinKeyName name, JoinKeyRow key, NodeId id)
    {
        // The network of a key exists (I15).
        var network = c.State.GetNetwork(name.Network);
        var node = c.State.GetNode(id);
        var (end, setter) = EndOfMember(c, key, id, Removals.Find(c.State, name, node.PublicKey));
        var kept = KeptExpiries.LimitOf(c.State, name.Network, id);
        var keepsExpiry = kept.End < end;
        if (keepsExpiry) (end, setter) = kept;
        Admission.Admit(c, network, id, node, keyId: name.Id, requiresApproval: key.RequiresApproval);

        var member = c.State.GetMember(name.Network, id);
        c.State.PutMember(name.Network, id, member with { Tags = key.Tags, TagsSetter = new(SetterKind.JoinKey), ExpirySetter = setter });
        if (!key.Tags.IsEmpty) c.Emit(new MemberTagsChanged(name.Network, id, key.Tags) { OldTags = TagChange.OldTagsOf(c, name.Network, member) });
        var expiresAt = Admission.Limit(c, name.Network, id, key.Sponsor, end);
        Spend(c, name, key);
        UsedKeys.Note(c.State, id, name, key.Enrols);
        return (expiresAt, keepsExpiry);
    }

    /// <summary>Counts a use of a key. The last use removes the key.</summary>
    public static void Spend(MutationContext c, JoinKeyName name, JoinKeyRow key)
    {
        var used = key.Used == uint.MaxValue ? key.Used : key.Used + 1;
        if (used == key.UsesMax) JoinKeyRemoval.Remove(c, name, key, JoinKeyCause.UsedUp);
        else c.State.PutJoinKey(name, key with { Used = used });
    }

    /// <summary>A key never changes a node's external id, so offboarding the key's person would miss such a machine.</summary>
    public static bool IsForAnotherPerson(MutationContext c, JoinKeyRow key, PublicKey pair) =>
        key.ExternalId.Length > 0 && c.State.TryGetKeyHolder(pair, out var holder) && c.State.GetNode(holder.Node).ExternalId != key.ExternalId;

    // A machine that returns before its former expiry keeps that date. A node that still has its former expiry needs no second one.
    private static (long End, Setter Setter) EndOfMember(MutationContext c, JoinKeyRow key, NodeId id, Removal? former)
    {
        (long End, Setter Setter) earliest = (c.State.EndIn(key.MemberLifetimeS * 1000L), new(SetterKind.JoinKey));
        if (former is null) return earliest;
        if (former.MemberEnd < earliest.End) earliest = (former.MemberEnd, former.MemberEndSetter);
        if (former.NodeEnd < earliest.End && c.State.EndOfNode(id).Fixed == ExpiryTables.Never) earliest = (former.NodeEnd, new(SetterKind.Admin));
        return earliest;
    }
}
