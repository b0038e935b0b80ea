using System.Runtime.Versioning;

namespace Membership.Protocol.Tokens;

/// <summary>Keeps a replica from using a credential that every account of the machine can use.</summary>
internal static class SecretFile
{
    private const string MountTable = "/proc/self/mounts";

    // ProtectSystem makes folders such as /etc read-only for the service alone, while every other account can still read them.
    private static bool IsSystemdService => Environment.GetEnvironmentVariable("INVOCATION_ID") is not null;

    /// <summary>Fails if every account can read or write a file. Group access and a private parent folder are accepted.</summary>
    /// <remarks>So is a read-only mount, because container tools mount secrets with mode 644 for the container's only account.</remarks>
    /// <exception cref="IOException">The file is open to every account. The message has the command that fixes it.</exception>
    public static void RequirePrivate(string path)
    {
        if (FindExposure(path) is { } problem) throw new IOException(problem);
    }

    /// <summary>Returns the message of <see cref="RequirePrivate"/>; null for a private file.</summary>
    public static string? FindExposure(string path)
    {
        if (OperatingSystem.IsWindows() || !File.Exists(path)) return null;
        if ((File.GetUnixFileMode(path) & (UnixFileMode.OtherRead | UnixFileMode.OtherWrite)) == 0) return null;
        var real = RealPath.Of(path);
        if (HasPrivateFolder(real)) return null;
        if (!IsSystemdService && IsOnReadOnlyMount(real)) return null;
        var quoted = real.Replace("'", @"'\''", StringComparison.Ordinal);
        return $"Every account of this machine can use '{path}'. Give it to the service's account or group, and run: chmod o= '{quoted}'";
    }

    [UnsupportedOSPlatform("windows")]
    private static bool HasPrivateFolder(string path) =>
        Path.GetDirectoryName(path) is { } folder && (!File.GetUnixFileMode(folder).HasFlag(UnixFileMode.OtherExecute) || HasPrivateFolder(folder));

    // Each line has a device, a mount point, a type and options. A later mount hides the earlier ones at or below its place.
    private static bool IsOnReadOnlyMount(string path)
    {
        if (!File.Exists(MountTable)) return false;
        var mount = File.ReadLines(MountTable).Select(line => line.Split(' ')).LastOrDefault(fields => IsBelow(fields[1]));
        return mount is not null && mount[3].Split(',').Contains("ro");

        bool IsBelow(string place) => $"{path}/".StartsWith($"{place.Replace(@"\040", " ", StringComparison.Ordinal).TrimEnd('/')}/", StringComparison.Ordinal);
    }
}
