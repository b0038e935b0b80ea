using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Serialization;

namespace Membership;

/// <summary>
/// The overlay address of a node in a network. The text has the network in decimal, a colon, and three groups of four upper-case hex digits: the
/// network, the high half of the node id and its low half. Example: <c>1:0001.0000.03E9</c>.
/// </summary>
/// <param name="Network">The network, 0 to 65535.</param>
/// <param name="Node">The node.</param>
[JsonConverter(typeof(ValueJsonConverter))]
[TypeConverter(typeof(TextTypeConverter.Of<NodeAddress>))]
public readonly record struct NodeAddress(NetworkId Network, NodeId Node) : ISpanParsable<NodeAddress>
{
    private const int GroupsLength = 14;

    /// <summary>Returns the address as text.</summary>
    /// <exception cref="InvalidOperationException">The node is a placeholder of a transaction.</exception>
    public override string ToString()
    {
        var node = Node.RequireNumber();
        return string.Create(NumberFormatInfo.InvariantInfo, $"{Network.Value}:{Network.Value:X4}.{node >> 16:X4}.{node & 0xFFFF:X4}");
    }

    /// <summary>Parses an address. Hex digits can have either case. The decimal and the hexadecimal number of the network must be equal.</summary>
    /// <param name="s">The text.</param>
    /// <param name="provider">Ignored.</param>
    /// <exception cref="FormatException">The text is not an address.</exception>
    public static NodeAddress Parse(string s, IFormatProvider? provider = null)
    {
        ArgumentNullException.ThrowIfNull(s);
        return Parse(s.AsSpan(), provider);
    }

    /// <inheritdoc cref="Parse(string, IFormatProvider?)"/>
    public static NodeAddress Parse(ReadOnlySpan<char> s, IFormatProvider? provider = null) =>
        TryParse(s, provider, out var result)
            ? result
            : throw new FormatException("An address looks like 1:0001.0000.03E9: the network, then the network and the node in hex digits.");

    /// <inheritdoc/>
    public static bool TryParse([NotNullWhen(true)] string? s, IFormatProvider? provider, out NodeAddress result) => TryParse(s.AsSpan(), provider, out result);

    /// <inheritdoc/>
    public static bool TryParse(ReadOnlySpan<char> s, IFormatProvider? provider, out NodeAddress result)
    {
        result = default;
        var colon = s.IndexOf(':');
        if (colon is < 1 or > 5 || s.Length != colon + 1 + GroupsLength) return false;
        var groups = s[(colon + 1)..];
        if (groups[4] != '.' || groups[9] != '.') return false;
        if ((s[0] == '0' && colon > 1)
            || !ushort.TryParse(s[..colon], NumberStyles.None, NumberFormatInfo.InvariantInfo, out var network)
            || !TryParseGroup(groups[..4], out var repeated)
            || !TryParseGroup(groups[5..9], out var high)
            || !TryParseGroup(groups[10..], out var low)
            || network != repeated)
        {
            return false;
        }

        result = new(new(network), new((uint)high << 16 | low));
        return !result.Node.IsPlaceholder;
    }

    /// <summary>Parses an address. Hex digits can have either case. The decimal and the hexadecimal number of the network must be equal.</summary>
    /// <returns>False when the text is not an address.</returns>
    public static bool TryParse([NotNullWhen(true)] string? text, out NodeAddress address) => TryParse(text.AsSpan(), provider: null, out address);

    private static bool TryParseGroup(ReadOnlySpan<char> digits, out ushort value) =>
        ushort.TryParse(digits, NumberStyles.AllowHexSpecifier, NumberFormatInfo.InvariantInfo, out value);
}
