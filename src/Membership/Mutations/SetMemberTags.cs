using System.Collections.Immutable;
using System.ComponentModel;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>set_member_tags</c>: replaces the tags of a member. An empty list removes them.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The member.</param>
/// <param name="Tags">At most 10 tags, duplicates included. Only the first of equal tags is stored.</param>
/// <param name="Node">The node id of the sender; null when the request has none. If the actor is a node, the id must be that of the actor.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SetMemberTags(NetworkId Network, NodeId Target, ImmutableArray<string> Tags, NodeId? Node = null) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.SetMemberTags;

    internal override MutationSubject Subject => new(Network, Target);

    private TagChange Change => new(Network, Target, Tags, Node);

    internal override ShapeFault? CheckShape() => Change.CheckShape();

    internal override void WriteFields(ref FieldWriter w) => Change.Write(ref w);

    internal static SetMemberTags Read(ref FieldReader r)
    {
        var (network, target, tags, node) = TagChange.Read(ref r);
        return new(network, target, tags, node);
    }

    internal override CapacityNeed NeedIn(Draft state) => Tags.IsEmpty ? CapacityNeed.Removal : CapacityNeed.Growth;

    internal override Code Apply(MutationContext c) => Change.Apply(c, static (_, given) => given);
}
