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
    /// <summary>The number.</summary>
    /// <exception cref="InvalidOperationException">The id is a placeholder of a transaction, and so has no number yet.</exception>
    public uint Value
    {
        get => RequireNumber();
        init => Number = value;
    }

    /// <summary>The stored number, also of a placeholder. The state machine reads only this, because a log entry can hold any id.</summary>
    internal uint Number { get; private init; } = Value;

    /// <summary>True for an id that a client's transaction has returned for one of its steps.</summary>
    internal bool IsPlaceholder => StandIns.Read(this) is (_, > 0);

    /// <summary>Node 0, which stands for no node.</summary>
    public static NodeId Nobody => default;

    /// <summary>True for node 0.</summary>
    public bool IsNobody => Number == 0;

    /// <inheritdoc/>
    public int CompareTo(NodeId other) => Number.CompareTo(other.Number);

    /// <summary>Returns the decimal number.</summary>
    /// <exception cref="InvalidOperationException">The id is a placeholder of a transaction.</exception>
    public override string ToString() => RequireNumber().ToString(NumberFormatInfo.InvariantInfo);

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
        TryParse(s, provider, out var result) ? result : throw new FormatException("A node id is a decimal number from 0 to 4278190079.");

    /// <inheritdoc/>
    public static bool TryParse([NotNullWhen(true)] string? s, IFormatProvider? provider, out NodeId result) => TryParse(s.AsSpan(), provider, out result);

    /// <inheritdoc/>
    public static bool TryParse(ReadOnlySpan<char> s, IFormatProvider? provider, out NodeId result)
    {
        var isNumber = uint.TryParse(s, NumberStyles.None, NumberFormatInfo.InvariantInfo, out var value);
        result = new(value);
        return isNumber && !result.IsPlaceholder;
    }

    /// <summary>Parses a decimal number without signs or blanks.</summary>
    /// <returns>False when the text is not a node id.</returns>
    public static bool TryParse([NotNullWhen(true)] string? text, out NodeId id) => TryParse(text.AsSpan(), provider: null, out id);
#pragma warning disable CS1591 // comparisons by number
    public static bool operator <(NodeId left, NodeId right) => left.Number < right.Number;
    public static bool operator >(NodeId left, NodeId right) => left.Number > right.Number;
    public static bool operator <=(NodeId left, NodeId right) => left.Number <= right.Number;
    public static bool operator >=(NodeId left, NodeId right) => left.Number >= right.Number;
#pragma warning restore CS1591

    /// <summary>Returns the number for an application, which must not take a placeholder for a node.</summary>
    internal uint RequireNumber() => !IsPlaceholder ? Number : throw new InvalidOperationException(
        "A new node has no number until its transaction has run. Pass this placeholder id only to later steps, and read the real id from the result.");
}
