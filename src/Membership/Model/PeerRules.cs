using System.Collections.Immutable;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Configuration;

namespace Membership;

/// <summary>Makes the members with one tag peers of the members with another tag. The order of the two sides does not matter.</summary>
[JsonConverter(typeof(ValueJsonConverter))]
[TypeConverter(typeof(TextTypeConverter.OfPair))]
public readonly record struct TagPair
{
    /// <summary>The side that stands for every member.</summary>
    public const string Any = "*";

    /// <summary>Creates a pair. Each side is a tag or <see cref="Any"/>. Two equal sides connect the members with that tag to each other.</summary>
    public TagPair(string one, string other)
    {
        ArgumentNullException.ThrowIfNull(one);
        ArgumentNullException.ThrowIfNull(other);
        var isOrdered = string.CompareOrdinal(one, other) <= 0;
        First = isOrdered ? one : other;
        Second = isOrdered ? other : one;
    }

    /// <summary>The side that comes first in ordinal order.</summary>
    public string First { get => field ?? ""; }

    /// <summary>The other side.</summary>
    public string Second { get => field ?? ""; }

    /// <summary>Reads a string such as <c>laptop:server</c>. It does not check the form of the tags.</summary>
    public static bool TryParse(string? text, out TagPair pair)
    {
        var sides = text?.Split(':') ?? [];
        pair = sides.Length == 2 ? new(sides[0], sides[1]) : default;
        return sides.Length == 2;
    }

    /// <summary>Returns a string such as <c>laptop:server</c>.</summary>
    public override string ToString() => $"{First}:{Second}";
}

/// <summary>Determines which members of a network are peers: two members whose tags match one of the pairs. Two rules are equal when their pairs are.</summary>
/// <remarks>In configuration, write the pairs as one string, such as <c>client:server, server:server</c>.</remarks>
[JsonConverter(typeof(ValueJsonConverter))]
[TypeConverter(typeof(TextTypeConverter.OfRules))]
public sealed class PeerRules : IEquatable<PeerRules>
{
    /// <summary>The greatest number of pairs that a network can have.</summary>
    public const int PairsMax = 256;

    /// <summary>Creates rules. Duplicates are dropped.</summary>
    public PeerRules(params IEnumerable<TagPair> pairs) =>
        Pairs = [.. pairs.Distinct().OrderBy(static pair => pair.First, StringComparer.Ordinal).ThenBy(static pair => pair.Second, StringComparer.Ordinal)];

    /// <summary>The rules of a new network: every member is a peer of every other one.</summary>
    public static PeerRules Everybody { get; } = new(new TagPair(TagPair.Any, TagPair.Any));

    /// <summary>The rules without a pair: no member has a peer.</summary>
    public static PeerRules Nobody { get; } = new();

    /// <summary>The pairs, in ordinal order.</summary>
    public ImmutableArray<TagPair> Pairs { get; }

    /// <summary>True when the rules are those of a new network.</summary>
    public bool IsDefault => Pairs is [{ First: TagPair.Any, Second: TagPair.Any }];

    /// <summary>Makes the configuration binder reject a list, which it would otherwise ignore, leaving the default rules.</summary>
    [ConfigurationKeyName("0")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [SuppressMessage("Performance", "CA1822", Justification = "The binder reads only instance properties.")]
    public NotAList? ListSetting => null;

    /// <inheritdoc cref="ListSetting"/>
    [ConfigurationKeyName($"{nameof(Pairs)}:0")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [SuppressMessage("Performance", "CA1822", Justification = "The binder reads only instance properties.")]
    public NotAList? PairsSetting => null;

    /// <summary>Returns true when two members with these tags are peers, unless one of them is suspended.</summary>
    public bool Connects(ImmutableArray<string> tags, ImmutableArray<string> otherTags) => SightOf(tags).Includes(otherTags);

    /// <inheritdoc/>
    public bool Equals(PeerRules? other) => other is not null && Pairs.AsSpan().SequenceEqual(other.Pairs.AsSpan());

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as PeerRules);

    /// <inheritdoc/>
    public override int GetHashCode() => Pairs.Length;

    /// <summary>Returns the pairs, separated by commas.</summary>
    public override string ToString() => string.Join(", ", Pairs);

    /// <summary>Returns the members that a member with these tags sees. All decisions about peers begin here.</summary>
    internal TagSight SightOf(ImmutableArray<string> tags)
    {
        if (IsDefault) return TagSight.All;
        SortedSet<string>? seen = null;
        foreach (var pair in Pairs)
        {
            if (Matches(pair.First, tags)) (seen ??= new(StringComparer.Ordinal)).Add(pair.Second);
            if (Matches(pair.Second, tags)) (seen ??= new(StringComparer.Ordinal)).Add(pair.First);
        }

        return seen is null ? TagSight.None : seen.Contains(TagPair.Any) ? TagSight.All : new([.. seen]);
    }

    /// <summary>Returns true when each side is a valid tag, or stands for every member.</summary>
    internal bool HasValidTags(Limits limits) => IsDefault || Pairs.All(pair => IsSide(pair.First, limits) && IsSide(pair.Second, limits));

    private static bool IsSide(string side, Limits limits) => side == TagPair.Any || NameRules.IsLabel(side, limits.TagBytesMax);

    private static bool Matches(string side, ImmutableArray<string> tags) => side == TagPair.Any || tags.Contains(side);

    /// <summary>A type to which no setting converts.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [TypeConverter(typeof(TextTypeConverter.OfListItem))]
    public abstract class NotAList;
}

/// <summary>The members of a network that one member sees: all, or those that have one of some tags.</summary>
/// <param name="Tags">The tags in ordinal order, or only <see cref="TagPair.Any"/>.</param>
internal readonly record struct TagSight(ImmutableArray<string> Tags)
{
    public static TagSight All { get; } = new([TagPair.Any]);

    public static TagSight None { get; } = new([]);

    public bool IsAll => Tags is [TagPair.Any];

    /// <summary>Returns true for a member with these tags.</summary>
    public bool Includes(ImmutableArray<string> tags)
    {
        if (IsAll) return true;
        foreach (var tag in tags)
        {
            if (Tags.BinarySearch(tag, StringComparer.Ordinal) >= 0) return true;
        }

        return false;
    }

    /// <summary>Returns true when this sight includes every member that another one includes.</summary>
    public bool Covers(TagSight other) => IsAll || other.Tags.All(Tags.Contains);

    public bool Equals(TagSight other) => Tags.AsSpan().SequenceEqual(other.Tags.AsSpan());

    public override int GetHashCode() => Tags.Length;
}
