using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Serialization;

namespace Membership;

/// <summary>Identifies a node. Ids start at 1, ascend and are never reused. The default value, 0, stands for no node.</summary>
/// <param name="Value">The number.</param>
[JsonConverter(typeof(ValueJsonConverter))]
[TypeConverter(typeof(TextTypeConverter.Of<NodeId>))]
public readonly record struct NodeId(uint Value) : IComparable<NodeId>, ISpanParsable<NodeId>
{
    /// <summary>Node 0, which stands for no node.</summary>
    public static NodeId Nobody => default;

    /// <summary>True for node 0.</summary>
    public bool IsNobody => Value == 0;

    /// <inheritdoc/>
    public int CompareTo(NodeId other) => Value.CompareTo(other.Value);

    /// <summary>Returns the decimal number.</summary>
    public override string ToString() => Value.ToString(NumberFormatInfo.InvariantInfo);

    /// <summary>Parses a decimal number without signs or blanks.</summary>
    /// <param name="s">The text.</param>
    /// <param name="provider">Ignored.</param>
    /// <exception cref="FormatException">The text is not a node id.</exception>
    public static NodeId Parse(string s, IFormatProvider? provider = null)
    {
        ArgumentNullException.ThrowIfNull(s);
        return Parse(s.AsSpan(), provider);
    }

    /// <inheritdoc cref="Parse(string, IFormatProvider?)"/>
    public static NodeId Parse(ReadOnlySpan<char> s, IFormatProvider? provider = null) =>
        TryParse(s, provider, out var result) ? result : throw new FormatException("A node id is a decimal number from 0 to 4294967295.");

    /// <inheritdoc/>
    public static bool TryParse([NotNullWhen(true)] string? s, IFormatProvider? provider, out NodeId result) => TryParse(s.AsSpan(), provider, out result);

    /// <inheritdoc/>
    public static bool TryParse(ReadOnlySpan<char> s, IFormatProvider? provider, out NodeId result)
    {
        var isNumber = uint.TryParse(s, NumberStyles.None, NumberFormatInfo.InvariantInfo, out var value);
        result = new(value);
        return isNumber;
    }

    /// <summary>Parses a decimal number without signs or blanks.</summary>
    /// <returns>False when the text is not a node id.</returns>
    public static bool TryParse([NotNullWhen(true)] string? text, out NodeId id) => TryParse(text.AsSpan(), provider: null, out id);
#pragma warning disable CS1591 // comparisons by number
    public static bool operator <(NodeId left, NodeId right) => left.Value < right.Value;
    public static bool operator >(NodeId left, NodeId right) => left.Value > right.Value;
    public static bool operator <=(NodeId left, NodeId right) => left.Value <= right.Value;
    public static bool operator >=(NodeId left, NodeId right) => left.Value >= right.Value;
#pragma warning restore CS1591
}
