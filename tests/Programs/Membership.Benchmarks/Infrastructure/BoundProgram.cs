using System.Globalization;

namespace Membership.Benchmarks.Infrastructure;

/// <summary>Runs a program in a shell that kills it when the shell's input ends. So no program outlives a killed benchmark.</summary>
internal static class BoundProgram
{
    private const string Wrapper = "s=$0; \"$@\" </dev/null >/dev/null 2>&1 & echo $!; while read -r _; do :; done; kill -$s $!; wait 2>/dev/null";

    /// <summary>Starts a program. Disposing the result sends the signal to it.</summary>
    public static ChildProcess Start(string[] command, string signal = "KILL") =>
        ChildProcess.Start(["sh", "-c", Wrapper, signal, .. command], endsWithInput: true, showsErrors: true);

    /// <summary>Returns the id of the program's own process. Call it once for each start.</summary>
    public static async Task<int> ReadIdAsync(ChildProcess shell) => int.Parse((await shell.AskAsync(line: null, _ => true))!, CultureInfo.InvariantCulture);
}
