namespace Membership.Client;

/// <summary>Explains an invalid tag. The registry's rejection does not say which tag it means.</summary>
internal static class TagFormat
{
    /// <summary>Names the first invalid tag and the accepted format; null when all tags are valid.</summary>
    public static string? FindProblem(IEnumerable<string> tags)
    {
        var max = Limits.Production.TagBytesMax;
        if (tags.FirstOrDefault(tag => !NameRules.IsLabel(tag, max)) is not { } wrong) return null;
        var shown = wrong.Length > 2 * max ? $"{wrong[..(2 * max)]}..." : wrong;
        return $"'{shown}' is not a valid tag (1 to {max} characters of a-z, 0-9 and '-', with no '-' at either end)";
    }
}
