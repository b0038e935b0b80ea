using Microsoft.Extensions.Configuration;

namespace Membership.Server.Settings;

/// <summary>The defaults of <c>--dev</c>: a cluster of one on loopback. Each other setting still has precedence.</summary>
internal static class TrialSettings
{
    private const string Folder = "membership-dev";

    private static readonly string[] SignsOfDeployment = ["secret-file", "tls-certificate", "Membership:AllowPlaintextBeyondLoopback"];

    /// <summary>Returns the settings with the defaults of <c>--dev</c>, if that is on. Creates the secret and the token at the first start.</summary>
    /// <exception cref="FormatException">The flag has a wrong value.</exception>
    /// <exception cref="IOException">The folder cannot be written.</exception>
    public static IConfiguration Complete(IConfiguration settings)
    {
        if (!ReplicaSettings.IsOn(settings, "dev")) return settings;
        var folder = Path.GetFullPath(Folder);
        NewSecrets.CreateIn(folder);

        // The working folder is often a repository, which must not receive the secrets.
        File.WriteAllText(Path.Combine(folder, ".gitignore"), "*\n");
        return new ConfigurationBuilder().AddInMemoryCollection(DefaultsFor(settings)).AddConfiguration(settings).Build();
    }

    /// <summary>Returns a warning if <c>--dev</c> completes the settings of a cluster with an id of its own; otherwise null.</summary>
    /// <param name="settings">The settings without the defaults.</param>
    public static string? FindWarning(IConfiguration settings)
    {
        if (!ReplicaSettings.IsOn(settings, "dev") || settings["cluster"] is not { } cluster) return null;
        var added = string.Join(", ", DefaultsFor(settings).Keys.Where(name => settings[name] is null).DefaultIfEmpty("none"));
        var advice = IsOfDeployment(settings)
            ? "The other settings are those of a deployment, so only --bootstrap creates a cluster. Remove --dev."
            : "Remove --dev unless this is a trial.";
        return $"--dev adds these settings to the cluster {cluster}: {added}. {advice}";
    }

    /// <summary>Returns the commands that let the tool <c>membership</c> reach this replica, and a link that signs in to the dashboard.</summary>
    public static string Describe(IConfiguration settings, int? pagePort, TokenFiles? pageTokens)
    {
        (string Name, string Value)[] variables =
            [("MEMBERSHIP_ENDPOINTS", settings["listen-wire"]!), ("MEMBERSHIP_TOKEN_FILE", Path.GetFullPath(settings["admin-tokens-file"]!))];
        string[] commands = ["", "Paste these lines into another shell:", "", .. variables.Select(Assign), "membership health", ""];
        return string.Join(Environment.NewLine, [.. DescribeSignIn(pagePort, pageTokens), .. commands]);

        static string Assign((string Name, string Value) variable) => OperatingSystem.IsWindows()
            ? $"$env:{variable.Name} = '{variable.Value.Replace("'", "''", StringComparison.Ordinal)}'"
            : $"export {variable.Name}='{variable.Value.Replace("'", @"'\''", StringComparison.Ordinal)}'";
    }

    // The output often goes to a log, so it shows only the token that --dev has created.
    private static string[] DescribeSignIn(int? port, TokenFiles? tokens)
    {
        if (tokens?.Admins is not { Tokens: [var token, ..] } file) return [];
        if (file.FilePath != Path.GetFullPath(Path.Combine(Folder, NewSecrets.TokensFile))) return [];
        return ["", $"Sign in to the dashboard: http://dev:{Uri.EscapeDataString(token)}@127.0.0.1:{port}/"];
    }

    // A cluster that is founded with these settings could pass for the real one, but would be empty.
    private static bool IsOfDeployment(IConfiguration settings) =>
        settings["cluster"] is not null && settings["replicas"] is not null && Array.Exists(SignsOfDeployment, name => settings[name] is not null);

    /// <summary>Returns the defaults that suit these settings.</summary>
    internal static Dictionary<string, string?> DefaultsFor(IConfiguration settings)
    {
        var folder = Path.GetFullPath(Folder);
        var id = settings["id"] ?? "dev";
        var defaults = new Dictionary<string, string?>
        {
            ["id"] = id,
            ["cluster"] = "dev",
            ["replicas"] = $"{id}=127.0.0.1:7002",
            ["data"] = Path.Combine(folder, "data"),
            ["secret-file"] = Path.Combine(folder, NewSecrets.SecretFile),
            ["admin-tokens-file"] = Path.Combine(folder, NewSecrets.TokensFile),
            ["listen-wire"] = "127.0.0.1:7001",
            ["http"] = "8081",
            ["machines"] = "127.0.0.1,localhost,[::1]",
            ["page"] = "8080",
        };
        if (!IsOfDeployment(settings)) defaults["bootstrap"] = "true";
        return defaults;
    }
}
