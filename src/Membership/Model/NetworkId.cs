using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Serialization;

namespace Membership;

/// <summary>Identifies a network by a number from 1 to 65535. The default value, 0, is the backbone, which no mutation can change.</summary>
/// <param name="Value">The number.</param>
[JsonConverter(typeof(ValueJsonConverter))]
[TypeConverter(typeof(TextTypeConverter.Of<NetworkId>))]
public readonly record struct NetworkId(ushort Value) : IComparable<NetworkId>, ISpanParsable<NetworkId>
{
    /// <summary>The backbone, network 0. Every registered node belongs to it.</summary>
    public static NetworkId Backbone => default;

    /// <summary>True for the backbone.</summary>
    public bool IsBackbone => Value == 0;

    /// <inheritdoc/>
    public int CompareTo(NetworkId other) => Value.CompareTo(other.Value);

    /// <summary>Returns the decimal number.</summary>
    public override string ToString() => Value.ToString(NumberFormatInfo.InvariantInfo);

    /// <summary>Parses a decimal number without signs or blanks.</summary>
    /// <param name="s">The text.</param>
    /// <param name="provider">Ignored.</param>
    /// <exception cref="FormatException">The text is not a network id.</exception>
    public static NetworkId Parse(string s, IFormatProvider? provider = null)
    {
        ArgumentNullException.ThrowIfNull(s);
        return Parse(s.AsSpan(), provider);
    }

    /// <inheritdoc cref="Parse(string, IFormatProvider?)"/>
    public static NetworkId Parse(ReadOnlySpan<char> s, IFormatProvider? provider = null) =>
        TryParse(s, provider, out var result) ? result : throw new FormatException("A network id is a decimal number from 0 to 65535.");

    /// <inheritdoc/>
    public static bool TryParse([NotNullWhen(true)] string? s, IFormatProvider? provider, out NetworkId result) => TryParse(s.AsSpan(), provider, out result);

    /// <inheritdoc/>
    public static bool TryParse(ReadOnlySpan<char> s, IFormatProvider? provider, out NetworkId result)
    {
        var isNumber = ushort.TryParse(s, NumberStyles.None, NumberFormatInfo.InvariantInfo, out var value);
        result = new(value);
        return isNumber;
    }

    /// <summary>Parses a decimal number without signs or blanks.</summary>
    /// <returns>False when the text is not a network id.</returns>
    public static bool TryParse([NotNullWhen(true)] string? text, out NetworkId id) => TryParse(text.AsSpan(), provider: null, out id);
#pragma warning disable CS1591 // comparisons by number
    public static bool operator <(NetworkId left, NetworkId right) => left.Value < right.Value;
    public static bool operator >(NetworkId left, NetworkId right) => left.Value > right.Value;
    public static bool operator <=(NetworkId left, NetworkId right) => left.Value <= right.Value;
    public static bool operator >=(NetworkId left, NetworkId right) => left.Value >= right.Value;
#pragma warning restore CS1591
}
