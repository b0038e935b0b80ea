using System.Collections.Immutable;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;

namespace Membership;

/// <summary><c>set_member_tags</c>: replaces the tags of a member. An empty list removes them.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The member.</param>
/// <param name="Tags">At most 10 tags, duplicates included. Only the first of equal tags is stored.</param>
/// <param name="Node">The node id of the sender; null when the request has none. If the actor is a node, the id must be that of the actor.</param>
public sealed record SetMemberTags(NetworkId Network, NodeId Target, ImmutableArray<string> Tags, NodeId? Node = null) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.SetMemberTags;

    internal override MutationSubject Subject => new(Network, Target);

    internal override ShapeFault? CheckShape() => TargetFields.CheckShape(Network, Target, Node);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(4);
        w.Write(Network);
        w.Write(Target);
        w.Write(Tags);
        w.Write(Node);
    }

    internal static SetMemberTags Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(4);
        return new(r.ReadNetworkId(), r.ReadNodeId(), r.ReadTexts(int.MaxValue), r.ReadOptionalNodeId());
    }

    internal override Code Apply(MutationContext c)
    {
        if (RoleGate.OwnerOrAdmin(c, Network, Node, out _) is var gate and not Code.Ok) return gate;
        if (Tags.Length > c.Limits.TagsMax) return Code.TooManyTags;
        foreach (var tag in Tags)
        {
            if (!NameRules.IsLabel(tag, c.Limits.TagBytesMax)) return Code.TagInvalid;
        }

        if (!c.State.TryGetMember(Network, Target, out var member)) return Code.NotAMember;

        var tags = Tags.Length < 2 ? Tags : [.. Tags.Distinct(StringComparer.Ordinal)];
        if (tags.AsSpan().SequenceEqual(member.Tags.AsSpan())) return Code.Ok;
        c.State.PutMember(Network, Target, member with { Tags = tags });
        c.Emit(new MemberTagsChanged(Network, Target, tags));
        return Code.Ok;
    }
}
