using System.Globalization;

namespace Membership.Benchmarks.Infrastructure;

/// <summary>The command-line options of a benchmark.</summary>
internal sealed class Options
{
    public const string Usage = """
          --quick            shorter turns and fewer rounds
          --rounds N         the number of rounds; the minimum, median and maximum are reported
          --seconds S        the length of one turn (default: 20, or 10 with --quick)
          --clients N        the number of streams in one network, or of connected clients
          --voters N         the number of replicas, and of members of etcd: 3 (default) or 5
          --only A,B         the selected parts of the benchmark
          --folder DIR       the folder for data, which must not be in memory (default: the temporary folder)
          --against FILE     Membership.Benchmarks.dll of another build, for `builds`
        """;

    private readonly Dictionary<string, string> _values = new(StringComparer.Ordinal);

    private Options()
    {
    }

    public bool IsQuick { get; private init; }

    public static Options Parse(string[] arguments)
    {
        var options = new Options { IsQuick = arguments.Contains("--quick") };
        for (var i = 0; i < arguments.Length; i++)
        {
            if (arguments[i] == "--quick") continue;
            if (!Usage.Contains($"{arguments[i]} ", StringComparison.Ordinal) || i + 1 == arguments.Length)
                throw new FormatException($"'{arguments[i]}' is not an option or has no value.");
            options._values[arguments[i]] = arguments[++i];
        }

        return options;
    }

    /// <summary>The number of rounds: the given one, or a default for quick or full runs.</summary>
    public int Rounds(int full, int quick) => (int)Number("--rounds", IsQuick ? quick : full);

    /// <summary>The length of one turn.</summary>
    public TimeSpan Run => TimeSpan.FromSeconds(Number("--seconds", IsQuick ? 10 : 20));

    /// <summary>The number of clients.</summary>
    public int Clients(int otherwise) => (int)Number("--clients", otherwise);

    /// <summary>The number of replicas, and of members of etcd.</summary>
    public int Voters => _values.GetValueOrDefault("--voters", "3") switch
    {
        "3" => 3,
        "5" => 5,
        var other => throw new FormatException($"--voters is '{other}'. Set it to 3 or 5."),
    };

    /// <summary>The file of another build of this program, or null.</summary>
    public string? OtherBuild => _values.GetValueOrDefault("--against");

    /// <summary>True when <c>--only</c> selects the parts.</summary>
    public bool HasSelection => _values.ContainsKey("--only");

    /// <summary>Returns whether a part of the benchmark is selected.</summary>
    public bool Wants(string part) => !_values.TryGetValue("--only", out var list) || list.Split(',').Contains(part);

    /// <summary>Creates a folder for the data of one benchmark.</summary>
    public DirectoryInfo MakeFolder()
    {
        var parent = _values.GetValueOrDefault("--folder", Path.GetTempPath());
        var folder = Directory.CreateDirectory(Path.Combine(parent, $"membership-bench-{Guid.NewGuid():n}"));

        // A replica refuses secrets that every account can read.
        if (!OperatingSystem.IsWindows()) folder.UnixFileMode &= ~(UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute);
        var drive = DriveInfo.GetDrives().Where(d => folder.FullName.StartsWith(d.Name, StringComparison.Ordinal)).MaxBy(d => d.Name.Length);
        if (drive?.DriveFormat is "tmpfs" or "ramfs") Console.WriteLine($"{folder.FullName} is in memory, so writes cost nothing. Choose another --folder.");
        return folder;
    }

    private double Number(string name, double otherwise) =>
        _values.TryGetValue(name, out var text) ? double.Parse(text, CultureInfo.InvariantCulture) : otherwise;
}
