using System.Collections.Immutable;
using Membership.Events;
using Membership.Serialization;
using Membership.State;

namespace Membership.Mutations;

/// <summary>The fields and the checks of the three commands that change the tags of a member.</summary>
internal readonly record struct TagChange(NetworkId Network, NodeId Target, ImmutableArray<string> Tags, NodeId? Node)
{
    public static TagChange Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(4);
        return new(r.ReadNetworkId(), r.ReadNodeId(), r.ReadTexts(int.MaxValue), r.ReadOptionalNodeId());
    }

    /// <summary>Checks the number and the form of the tags in a request.</summary>
    public static Code Check(ImmutableArray<string> tags, Limits limits)
    {
        if (tags.Length > limits.TagsMax) return Code.TooManyTags;
        foreach (var tag in tags)
        {
            if (!NameRules.IsLabel(tag, limits.TagBytesMax)) return Code.TagInvalid;
        }

        return Code.Ok;
    }

    public ShapeFault? CheckShape() =>
        TargetFields.CheckShape(Network, Target, Node) ?? (Tags.IsDefault || Tags.Contains(null!) ? new(Code.InvalidArgument, "tags") : null);

    public void Write(ref FieldWriter w)
    {
        w.WriteArrayHeader(4);
        w.Write(Network);
        w.Write(Target);
        w.Write(Tags);
        w.Write(Node);
    }

    /// <summary>Keeps the first of equal tags.</summary>
    public static ImmutableArray<string> WithoutDuplicates(ImmutableArray<string> tags) => tags.Length > 1 ? [.. tags.Distinct(StringComparer.Ordinal)] : tags;

    /// <summary>Checks the command, and gives the member its new tags.</summary>
    /// <param name="c">The mutation's context.</param>
    /// <param name="combine">Returns the new tags from the member's tags and those of the request. Duplicates are dropped afterwards.</param>
    public Code Apply(MutationContext c, Func<ImmutableArray<string>, ImmutableArray<string>, ImmutableArray<string>> combine)
    {
        if (RoleGate.OwnerOrAdmin(c, Network, Node, out _) is var gate and not Code.Ok) return gate;
        if (Check(Tags, c.Limits) is var code and not Code.Ok) return code;
        if (!c.State.TryGetMember(Network, Target, out var member)) return Code.NotAMember;

        var tags = WithoutDuplicates(combine(member.Tags, Tags));
        if (tags.Length > c.Limits.TagsMax) return Code.TooManyTags;
        Set(c, Network, Target, member, tags, c.ActorAsSetter);
        return Code.Ok;
    }

    /// <summary>Returns the tags for an event that ends them; null in a network without peer rules. Streams find the former peers by these tags.</summary>
    public static ImmutableArray<string>? OldTagsOf(MutationContext c, NetworkId network, in Member member) =>
        Peering.HasRules(c.State.Tables, network) ? member.Tags : null;

    /// <summary>Replaces the tags of a member. A caller that confirms the present tags becomes their setter, too.</summary>
    public static void Set(MutationContext c, NetworkId network, NodeId id, in Member member, ImmutableArray<string> tags, Setter setter)
    {
        if (!tags.AsSpan().SequenceEqual(member.Tags.AsSpan()))
        {
            c.State.ChangeMember(network, id, member with { Tags = tags, TagsSetter = setter });
            c.Emit(new MemberTagsChanged(network, id, tags) { OldTags = OldTagsOf(c, network, member) });
        }
        else if (member.TagsSetter != setter)
        {
            c.State.PutMember(network, id, member with { TagsSetter = setter });
        }
    }
}
