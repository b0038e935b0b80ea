using Membership.State;

namespace Membership.Mutations;

/// <summary>Gives the lifetimes and the tags of an enrolling key to a member, as far as no caller has set them.</summary>
/// <remarks>
/// Source: reference/admission.md, enrolling again. A key is only about the plain members of one network. So it changes no expiry of an owner or an
/// admin, and not the lifetime of a node that has other networks.
/// </remarks>
internal static class JoinKeyTerms
{
    /// <summary>Lets a key that is new to a member take effect. Returns true when the member now has all terms of the key.</summary>
    public static bool Apply(MutationContext c, JoinKeyName name, JoinKeyRow key, NodeId id)
    {
        if (IsNotMeantFor(c, key, id))
        {
            UsedKeys.Note(c.State, id, name, enrols: true, isApplied: false);
            return false;
        }

        var lifetime = SetLifetime(c, name.Network, key, id);
        var tags = SetTags(c, name.Network, key, id);
        var expiry = SetExpiry(c, name.Network, key, id);
        var isApplied = lifetime != Term.Kept && tags != Term.Kept && expiry is Term.Equal or Term.Replaced;
        if (isApplied || lifetime == Term.Replaced || tags == Term.Replaced || expiry is Term.Replaced or Term.Limited) JoinKeyUse.Spend(c, name, key);

        // Even a key without any effect is remembered, because the machine would otherwise return with it after a removal.
        UsedKeys.Note(c.State, id, name, enrols: true, isApplied);
        return isApplied;
    }

    /// <summary>Tries a member's last key again, which has not taken effect wholly. The expiry stays, because each start would otherwise extend it.</summary>
    public static bool ApplyAgain(MutationContext c, JoinKeyName name, JoinKeyRow key, NodeId id)
    {
        if (IsNotMeantFor(c, key, id)) return false;
        var lifetime = SetLifetime(c, name.Network, key, id);
        var tags = SetTags(c, name.Network, key, id);
        var isExpiryKept = !MayReplaceExpiry(c, name.Network, key, id) && EndOfMember(c, key) != c.State.Tables.Ends.OwnEndOf(name.Network, id);
        if (lifetime == Term.Kept || tags == Term.Kept || isExpiryKept) return false;
        UsedKeys.Note(c.State, id, name, enrols: true);
        return true;
    }

    /// <summary>Gives a new member's node the lifetime of its key. Returns false when the node keeps another one.</summary>
    public static bool ApplyLifetime(MutationContext c, NetworkId network, JoinKeyRow key, NodeId id) => SetLifetime(c, network, key, id) != Term.Kept;

    // Nobody has approved this member for the terms of the key, or they are another person's.
    private static bool IsNotMeantFor(MutationContext c, JoinKeyRow key, NodeId id) =>
        key.RequiresApproval || JoinKeyUse.IsForAnotherPerson(c, key, c.State.GetNode(id).PublicKey);

    private static Term SetLifetime(MutationContext c, NetworkId network, JoinKeyRow key, NodeId id)
    {
        if (c.State.EndOfNode(id).LifetimeMaxS == key.NodeLifetimeS && (key.NodeLifetimeS > 0 || c.State.EndOfNode(id).LifetimeS == 0)) return Term.Equal;
        var node = c.State.GetNode(id);
        var member = c.State.GetMember(network, id);
        if (!node.LifetimeSetter.YieldsToKey || member.Role != Role.Member || HasOtherNetworks(c, network, id)) return Term.Kept;
        SetNodeEphemeral.Set(c, id, key.NodeLifetimeS, maxS: key.NodeLifetimeS, new(SetterKind.JoinKey));
        return Term.Replaced;
    }

    private static Term SetTags(MutationContext c, NetworkId network, JoinKeyRow key, NodeId id)
    {
        var member = c.State.GetMember(network, id);
        if (LeavesTags(c, key) || member.Tags.AsSpan().SequenceEqual(key.Tags.AsSpan())) return Term.Equal;
        if (!member.TagsSetter.YieldsToKey) return Term.Kept;

        // The tags of a key for guests must not outlast the lifetime that comes with them.
        if (key.MemberLifetimeS > 0 && !MayReplaceExpiry(c, network, key, id)) return Term.Kept;
        TagChange.Set(c, network, id, member, key.Tags, new(SetterKind.JoinKey));
        return Term.Replaced;
    }

    private static Term SetExpiry(MutationContext c, NetworkId network, JoinKeyRow key, NodeId id)
    {
        var end = EndOfMember(c, key);
        var current = c.State.Tables.Ends.OwnEndOf(network, id);
        if (end == current) return Term.Equal;
        if (!MayReplaceExpiry(c, network, key, id)) return Term.Kept;
        if (KeptExpiries.LimitOf(c.State, network, id) is var kept && kept.End < end)
        {
            SetMemberExpiry.Set(c, network, id, new(kept.End), kept.Setter);
            return kept.End == current ? Term.Kept : Term.Limited;
        }

        SetMemberExpiry.Set(c, network, id, new(end), new(SetterKind.JoinKey));
        return Term.Replaced;
    }

    private static bool LeavesTags(MutationContext c, JoinKeyRow key) => key.Tags.IsEmpty && c.StateVersion >= StateVersions.KnownMachines;

    private static bool MayReplaceExpiry(MutationContext c, NetworkId network, JoinKeyRow key, NodeId id)
    {
        // A member that has joined without a key was admitted for good, so a key must not turn it into a guest.
        if (!c.State.TryGetMember(network, id, out var member) || member is not { Role: Role.Member, ExpirySetter.Kind: SetterKind.JoinKey }) return false;

        // The tags of an earlier key must not outlast the lifetime that came with them.
        var keepsEarlierTags = LeavesTags(c, key) && member is { Tags.IsEmpty: false, TagsSetter.Kind: SetterKind.JoinKey };
        return !keepsEarlierTags || EndOfMember(c, key) <= c.State.Tables.Ends.OwnEndOf(network, id);
    }

    private static long EndOfMember(MutationContext c, JoinKeyRow key) => c.State.EndIn(key.MemberLifetimeS * 1000L);

    // Expired memberships count only for the limit of an ephemeral node.
    private static bool HasOtherNetworks(MutationContext c, NetworkId network, NodeId id) =>
        Admission.HasMemberships(c, id, c.Limits.EphemeralMembershipsMax + 1)
        || c.State.Tables.Members.NetworksOf(id).Any(other => other != network && c.State.TryGetNetwork(other, out _) && c.State.Tables.HasMember(other, id));

    private enum Term
    {
        // The member has the term already.
        Equal,

        Replaced,

        // The key has moved the expiry, but only as far as a kept expiry allows.
        Limited,

        // The member keeps a setting that differs from the term.
        Kept,
    }
}
