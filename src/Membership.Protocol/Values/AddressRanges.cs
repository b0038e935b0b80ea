using System.Diagnostics.CodeAnalysis;
using System.Net;

namespace Membership.Client;

/// <summary>Reads and writes an address range as people type it: in CIDR notation, or as <c>none</c>.</summary>
internal static class AddressRanges
{
    public const string None = "none";

    public static string ToText(IPNetwork? range) => range?.ToString() ?? None;

    /// <param name="text">The text.</param>
    /// <param name="range">The range; null for <c>none</c>.</param>
    /// <param name="problem">The rest of a sentence that begins with the text.</param>
    public static bool TryParse(string text, out IPNetwork? range, [NotNullWhen(false)] out string? problem)
    {
        (range, problem) = (null, null);
        if (text.Equals(None, StringComparison.OrdinalIgnoreCase)) return true;

        // IPNetwork reads 10.8/16 as 10.0.0.8/16, and drops the bits after the prefix.
        if (!IPNetwork.TryParse(text, out var parsed) || AddressPlan.ParseAddress(text.Split('/')[0]) is not { } first)
            problem = "is neither a range, such as 10.8.0.0/16, nor none";
        else if (!first.SequenceEqual(parsed.BaseAddress.GetAddressBytes()))
            problem = $"does not begin with the first address of its range, such as {parsed}";
        else if (!AddressPlan.IsUsable(parsed))
            problem = "is too small, because its first and its last address stay unused";
        else
            range = parsed;
        return problem is null;
    }
}
