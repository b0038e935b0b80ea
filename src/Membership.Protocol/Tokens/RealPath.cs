namespace Membership.Protocol.Tokens;

/// <summary>Follows links as the operating system does. .NET resolves a relative target against the wrong folder when that folder is itself behind a link.</summary>
internal static class RealPath
{
    private const int LinksMax = 40;

    /// <summary>Returns the full path without links. Parts that do not exist stay as they are.</summary>
    /// <exception cref="IOException">The links form a loop.</exception>
    public static string Of(string path)
    {
        var links = 0;
        return Resolve("", Path.GetFullPath(path), ref links);
    }

    private static string Resolve(string folder, string path, ref int links)
    {
        var root = Path.GetPathRoot(path) ?? "";
        var real = root.Length > 0 ? root : folder;
        foreach (var part in path[root.Length..].Split([Path.DirectorySeparatorChar, Path.AltDirectorySeparatorChar], StringSplitOptions.RemoveEmptyEntries))
        {
            var next = Path.GetFullPath(Path.Combine(real, part));
            if (new FileInfo(next).LinkTarget is not { } target) real = next;
            else real = ++links <= LinksMax ? Resolve(real, target, ref links) : throw new IOException($"The links of '{next}' form a loop.");
        }

        return real;
    }
}
