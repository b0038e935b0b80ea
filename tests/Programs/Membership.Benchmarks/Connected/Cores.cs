using System.Diagnostics;

namespace Membership.Benchmarks.Connected;

/// <summary>The prefixes of commands that give the servers one half of the cores, and the clients the other.</summary>
internal static class Cores
{
    private static readonly int[] Allowed = FindAllowed();

    // Linux divides CPU time between sessions as between containers.
    public static string[] OfServers => ["setsid", .. Pin(Allowed[..Math.Max(1, Allowed.Length / 2)])];

    public static string[] OfClients => Pin(Allowed[(Allowed.Length / 2)..]);

    // OpenSSL's own defaults choose X25519, as Go's do. A machine's settings may prefer P-384, which makes each handshake several times slower.
    private static string[] Pin(int[] cores) => ["env", "OPENSSL_CONF=/dev/null", "taskset", "--cpu-list", string.Join(',', cores)];

    private static int[] FindAllowed()
    {
        using var own = Process.GetCurrentProcess();
        long mask = OperatingSystem.IsLinux() ? own.ProcessorAffinity : 1;
        return [.. Enumerable.Range(0, 64).Where(core => (mask >> core & 1) == 1)];
    }
}
