namespace ThreeNodeCluster;

/// <summary>The command-line arguments.</summary>
/// <param name="Data">The folder for the replicas' data; null for a temporary folder.</param>
/// <param name="Exit">Whether to stop after the last step instead of keeping the cluster running.</param>
/// <param name="Results">The test result file for the checks; null for none.</param>
/// <param name="Pilot">Whether the replicas accept the membership commands of Pilot Protocol clients.</param>
internal sealed record Arguments(string? Data, bool Exit, string? Results, bool Pilot)
{
    public const string Usage = """
        usage: dotnet run --project samples/ThreeNodeCluster [-- [--data DIR] [--exit] [--results FILE] [--compat pilot]]

          --data DIR      an empty folder for the replicas' data (default: a temporary folder)
          --exit          exits after the last step, with code 0 if all checks passed
          --results FILE  also writes the checks to a test result file (TRX)
          --compat pilot  also accepts membership commands from Pilot Protocol clients
        """;

    /// <summary>Parses the command line. Writes an error and returns null when it is wrong.</summary>
    public static Arguments? Parse(string[] args)
    {
        var (data, exit, results, pilot) = ((string?)null, false, (string?)null, false);
        for (var i = 0; i < args.Length; i++)
        {
            switch (args[i])
            {
                case "--exit":
                    exit = true;
                    break;
                case "--data" when i + 1 < args.Length:
                    data = Path.GetFullPath(args[++i]);
                    break;
                case "--results" when i + 1 < args.Length:
                    results = Path.GetFullPath(args[++i]);
                    break;
                case "--compat" when i + 1 < args.Length && args[i + 1] == "pilot":
                    pilot = true;
                    i++;
                    break;
                default:
                    Console.Error.WriteLine($"unknown argument or missing value: {args[i]}");
                    Console.Error.WriteLine(Usage);
                    return null;
            }
        }

        if (data is not null && Directory.Exists(data) && Directory.EnumerateFileSystemEntries(data).Any())
        {
            Console.Error.WriteLine($"{data} is not empty. The demo needs an empty folder for its new cluster.");
            return null;
        }

        return new(data, exit, results, pilot);
    }
}
