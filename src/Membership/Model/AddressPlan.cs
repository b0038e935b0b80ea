using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Text;

namespace Membership;

/// <summary>Maps the numbers in a member value to the IP addresses of a range. A number is an offset from the start of the range.</summary>
/// <remarks>The state machine reads and writes addresses here instead of with <see cref="IPAddress"/>, whose rules can change between runtimes.</remarks>
/// <param name="Range">A range for which <see cref="IsUsable"/> is true.</param>
/// <param name="ValueName">The name of the member value.</param>
internal sealed record AddressPlan(IPNetwork Range, string ValueName)
{
    public const string DefaultValueName = "address.number";

    private const int IPv4Bytes = 4;
    private const int IPv6Groups = 8;

    private readonly byte[] _first = Range.BaseAddress.GetAddressBytes();

    /// <summary>The highest number. The first and the last address of a range stay unused.</summary>
    public uint Last { get; } = (uint)((1UL << Math.Min(HostBitsOf(Range), 32)) - 2);

    public ValueDeclaration DefaultDeclaration => new(ValueName) { Readers = ValueAccess.Peers, Unique = true, Scopes = ScopeKinds.Member };

    public static AddressPlan? Of(IPNetwork? range, string valueName) => range is { } some ? new(some, valueName) : null;

    public static bool IsUsable(IPNetwork range) => HostBitsOf(range) >= 2;

    /// <summary>Returns a range in CIDR notation, without abbreviating IPv6.</summary>
    public static string ToText(IPNetwork range)
    {
        var bytes = range.BaseAddress.GetAddressBytes();
        var address = bytes.Length == IPv4Bytes
            ? string.Join('.', bytes)
            : string.Join(':', bytes.Chunk(2).Select(static pair => BinaryPrimitives.ReadUInt16BigEndian(pair).ToString("x", NumberFormatInfo.InvariantInfo)));
        return $"{address}/{range.PrefixLength}";
    }

    /// <summary>Parses four decimal numbers, or an IPv6 address in hex groups. Returns null for abbreviations such as <c>10.8</c>.</summary>
    public static byte[]? ParseAddress(string text) => text.Contains(':', StringComparison.Ordinal) ? ParseIPv6(text) : ParseIPv4(text);

    public bool Contains(uint? number) => number >= 1 && number <= Last;

    /// <summary>Returns the address of a number for which <see cref="Contains"/> is true.</summary>
    public string AddressOf(uint number)
    {
        Span<byte> bytes = stackalloc byte[_first.Length];
        _first.CopyTo(bytes);
        var end = bytes[^sizeof(uint)..];
        BinaryPrimitives.WriteUInt32BigEndian(end, BinaryPrimitives.ReadUInt32BigEndian(end) | number);
        return new IPAddress(bytes).ToString();
    }

    /// <summary>Returns null unless the text is a usable address of the range.</summary>
    public uint? NumberOf(string address)
    {
        if (ParseAddress(address) is not { } bytes || bytes.Length != _first.Length) return null;
        if (!bytes.AsSpan(..^sizeof(uint)).SequenceEqual(_first.AsSpan(..^sizeof(uint)))) return null;
        var number = BinaryPrimitives.ReadUInt32BigEndian(bytes.AsSpan(^sizeof(uint))) ^ BinaryPrimitives.ReadUInt32BigEndian(_first.AsSpan(^sizeof(uint)));
        return Contains(number) ? number : null;
    }

    /// <summary>Reads what an admin has typed: a number or an address. Returns null unless it is usable.</summary>
    public uint? Read(ValueContent content)
    {
        if (content.Kind == ValueKind.Json) return null;
        var number = content.AsNumber() ?? NumberOf(Encoding.ASCII.GetString(content.Bytes.Span));
        return Contains(number) ? number : null;
    }

    public bool Equals(AddressPlan? other) => other is not null && (Range, ValueName) == (other.Range, other.ValueName);

    public override int GetHashCode() => (int)Last;

    private static int HostBitsOf(IPNetwork range) => (8 * range.BaseAddress.GetAddressBytes().Length) - range.PrefixLength;

    private static byte[]? ParseIPv4(string text)
    {
        uint?[] parts = [.. text.Split('.', IPv4Bytes).Select(static part => ValueContent.ReadNumber(Encoding.ASCII.GetBytes(part)))];
        return parts.Length == IPv4Bytes && parts.All(static part => part <= byte.MaxValue) ? [.. parts.Select(static part => (byte)part!)] : null;
    }

    private static byte[]? ParseIPv6(string text)
    {
        string[][] halves = [.. text.Split("::", 2).Select(static half => half.Length == 0 ? [] : half.Split(':', IPv6Groups))];
        var omitted = IPv6Groups - halves.Sum(static half => half.Length);
        if (halves.Length == 2 ? omitted < 1 : omitted != 0) return null;
        string[] groups = [.. halves[0], .. Enumerable.Repeat("0", omitted), .. halves.Skip(1).SelectMany(static half => half)];
        var isValid = groups.All(static group => group.Length is >= 1 and <= 4 && group.All(char.IsAsciiHexDigit));
        return isValid ? Convert.FromHexString(string.Concat(groups.Select(static group => group.PadLeft(4, '0')))) : null;
    }
}
