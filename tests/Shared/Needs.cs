using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics.X86;
using Xunit;

namespace Membership.TestSupport;

/// <summary>Names what a test may need from the system. Any other name is a program on the <c>PATH</c>.</summary>
internal static class Needs
{
    public const string Linux = "Linux";
    public const string Unix = "a Unix system";
    public const string Root = "root";
    public const string FullDevice = "/dev/full";
    public const string SecondLoopback = "the address 127.0.0.2";
    public const string OwnNamespaces = "the namespaces of tests/Scripts/pods.sh";
    public const string IPv6 = "the address ::1";
    public const string CallFilters = "Linux 5.19 or later on x64";
    public const string UserTimeout = "Linux 5.11 or later";
    public const string Postgres = "the server programs of PostgreSQL";
    public const string Caddy = $"Caddy {OldestCaddy} or later";

    private const string OldestCaddy = "2.11.2";

    private static readonly ConcurrentDictionary<string, bool> Known = new();

    /// <summary>Returns the reason to skip a test; null if the system has all that the test needs.</summary>
    public static string? Missing(params IEnumerable<string?> needs) =>
        needs.OfType<string>().FirstOrDefault(need => !Known.GetOrAdd(need, IsMet)) is { } missing ? $"This test needs {missing}." : null;

    /// <summary>Returns the folder with the server programs of PostgreSQL, or null. Debian keeps them out of the <c>PATH</c>.</summary>
    public static string? FindPostgres()
    {
        const string Debian = "/usr/lib/postgresql";
        var versions = Directory.Exists(Debian) ? Directory.GetDirectories(Debian) : [];
        return PathFolders().Concat(versions.Select(version => Path.Combine(version, "bin"))).FirstOrDefault(folder => Has(folder, "initdb"));
    }

    private static bool IsMet(string need) => need switch
    {
        Linux => OperatingSystem.IsLinux(),
        Unix => !OperatingSystem.IsWindows(),
        Root => Environment.IsPrivilegedProcess,
        FullDevice => File.Exists(FullDevice),
        SecondLoopback => CanBind(IPAddress.Parse("127.0.0.2")),
        OwnNamespaces => Environment.GetEnvironmentVariable("OWN_NAMESPACES") is not null,
        IPv6 => CanBind(IPAddress.IPv6Loopback),
        CallFilters => OperatingSystem.IsLinux() && Environment.OSVersion.Version >= new Version(5, 19) && X86Base.X64.IsSupported,
        UserTimeout => OperatingSystem.IsLinux() && Environment.OSVersion.Version >= new Version(5, 11),
        Postgres => FindPostgres() is not null,
        Caddy => IsMet("caddy") && ReadCaddyVersion() >= Version.Parse(OldestCaddy),
        _ => PathFolders().Any(folder => Has(folder, need)),
    };

    // Official builds print "v2.11.2 h1:HASH", and Debian's build prints "2.6.2".
    private static Version? ReadCaddyVersion()
    {
        using var caddy = Process.Start(new ProcessStartInfo("caddy", "version") { RedirectStandardOutput = true })!;
        var number = caddy.StandardOutput.ReadToEnd().Trim().TrimStart('v').Split(' ', '-', '+')[0];
        return Version.TryParse(number, out var version) ? version : null;
    }

    private static string[] PathFolders() => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);

    private static bool Has(string folder, string program) => File.Exists(Path.Combine(folder, program));

    private static bool CanBind(IPAddress address)
    {
        try
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(address, 0));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}

/// <summary>A test that is skipped unless the system meets its one to three <see cref="Needs"/>.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class FactNeedingAttribute : FactAttribute
{
    public FactNeedingAttribute(
        string need, string? second = null, string? third = null, [CallerFilePath] string? sourceFilePath = null, [CallerLineNumber] int sourceLineNumber = -1)
        : base(sourceFilePath, sourceLineNumber) => Skip = Needs.Missing(need, second, third);
}

/// <summary>A theory that is skipped unless the system meets its one to three <see cref="Needs"/>.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class TheoryNeedingAttribute : TheoryAttribute
{
    public TheoryNeedingAttribute(
        string need, string? second = null, string? third = null, [CallerFilePath] string? sourceFilePath = null, [CallerLineNumber] int sourceLineNumber = -1)
        : base(sourceFilePath, sourceLineNumber) => Skip = Needs.Missing(need, second, third);
}
