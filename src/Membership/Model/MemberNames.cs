using System.Text;

namespace Membership;

/// <summary>The rules for the names of members, which are DNS labels.</summary>
internal static class MemberNames
{
    private const int LengthMax = 63;
    private const string Fallback = "machine";

    /// <summary>Digits alone are no name, because they mean a node id wherever a name is accepted.</summary>
    public static bool IsValid(string name) => NameRules.IsLabel(name, LengthMax) && !name.All(char.IsAsciiDigit);

    /// <summary>Returns the name that is closest to a host name: its first label in lower case, with hyphens for other characters.</summary>
    public static string Derive(string hostName)
    {
        var label = new StringBuilder();
        foreach (var character in ExternalIdFolding.Fold(hostName).TakeWhile(static character => character != '.'))
        {
            if (char.IsAsciiLetterOrDigit(character)) label.Append(character);
            else if (label is [.., not '-']) label.Append('-');
        }

        var name = Cut(label.ToString(), LengthMax);
        return IsValid(name) ? name : Cut($"{Fallback}-{name}", LengthMax);
    }

    /// <summary>Appends a suffix, and shortens the name as far as that needs.</summary>
    public static string WithSuffix(string name, string suffix) => $"{Cut(name, LengthMax - 1 - suffix.Length)}-{suffix}";

    private static string Cut(string name, int length) => name[..Math.Min(name.Length, length)].TrimEnd('-');
}
