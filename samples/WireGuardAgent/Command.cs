using System.Diagnostics;

namespace WireGuardAgent;

internal static class Command
{
    /// <summary>Runs a program and returns its output.</summary>
    public static string Run(string program, string[] arguments, string input = "")
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        process.StandardInput.Write(input);
        process.StandardInput.Close();
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0 ? output.Trim() : throw new InvalidOperationException($"{program} {arguments[0]} has failed.");
    }

    /// <summary>Stores the output of a command in a private file, unless the file exists, and returns its path. A power cut leaves all or nothing.</summary>
    public static string CreateOnce(string path, params string[] command)
    {
        const string Script = """umask 077; folder=$(dirname "$0"); mkdir -p "$folder"; "$@" >"$0.tmp"; sync "$0.tmp"; mv "$0.tmp" "$0"; sync "$folder" .""";
        if (!File.Exists(path)) Run("sh", ["-ec", Script, path, .. command]);
        return path;
    }
}
