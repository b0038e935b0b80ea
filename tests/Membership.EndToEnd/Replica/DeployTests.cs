using System.Text.Json;
using System.Text.RegularExpressions;
using Membership.EndToEnd.Infrastructure;
using Membership.Server.Commands;
using Membership.Server.Settings;
using Microsoft.Extensions.Configuration;
using Xunit;

namespace Membership.EndToEnd.Replica;

/// <summary>The deployment files match the program.</summary>
public sealed partial class DeployTests
{
    private static readonly string Folder = Path.Combine(SourceTree.Root, "src", "Membership.Server", "deploy");

    [Trait("Category", "Slow")]
    [Fact]
    public async Task Alerts_and_dashboard_use_existing_metrics()
    {
        // A replica within this process would also serve the metrics of other tests.
        await using var replicas = new ProcessCluster("a");
        var metrics = LoopbackPorts.Take(1)[0];
        var tls = Path.Combine(replicas.Folder, "tls");
        Assert.Equal(0, CertificatesCommand.Run([tls, "a"]));
        replicas.StartAll(
            "watched",
            "--bootstrap", "--metrics", $"{metrics}", "--backups", Path.Combine(replicas.Folder, "backups"),
            "--tls-certificate", Path.Combine(tls, "a.pem"), "--tls-key", Path.Combine(tls, "a.key"), "--tls-authority", Path.Combine(tls, "ca.pem"));
        await replicas.LoggedAsync("a", "Metrics are at");
        (await replicas.RunAsync("network", "create", "fleet")).Succeeded();
        (await replicas.RunAsync("member", "list", "fleet")).Succeeded();
        await Tool.RunAsync("network", "list", "--endpoints", replicas.EndPoints, "--token", "another-token-42");
        using var http = new HttpClient { BaseAddress = new($"http://{metrics}") };
        var expressions = ReadExpressions().ToList();
        Assert.True(expressions.Count > 20, $"{expressions.Count} expressions");

        // Some metrics appear only after they have counted something.
        await Wait.ForAsync(
            async () => string.Join(", ", expressions.SelectMany(NamesIn).Except(ValuesIn(await http.GetStringAsync("/metrics")).SelectMany(NamesIn))),
            missing => missing.Length == 0,
            "these metrics");

        static IEnumerable<string> ValuesIn(string scrape) => scrape.Split('\n').Where(line => !line.StartsWith('#'));
    }

    [Fact]
    public void Dashboard_panels_do_not_overlap()
    {
        using var dashboard = JsonDocument.Parse(File.ReadAllText(Path.Combine(Folder, "dashboard.json")));
        var panels = dashboard.RootElement.GetProperty("panels").EnumerateArray().ToList();
        Assert.Equal(panels.Count, panels.Select(panel => panel.GetProperty("id").GetInt32()).Distinct().Count());
        var cells = panels.Select(panel => panel.GetProperty("gridPos")).SelectMany(at =>
            from x in Enumerable.Range(at.GetProperty("x").GetInt32(), at.GetProperty("w").GetInt32())
            from y in Enumerable.Range(at.GetProperty("y").GetInt32(), at.GetProperty("h").GetInt32())
            select (x, y)).ToList();
        Assert.Equal(cells.Count, cells.Distinct().Count());
        Assert.InRange(cells.Max(cell => cell.x), 0, 23);
    }

    [Trait("Category", "Slow")]
    [FactNeeding("promtool")]
    public async Task Alerts_pass_their_tests()
    {
        await ChildProcess.RunAsync("promtool", "check", "rules", Path.Combine(Folder, "alerts.yaml"));
        await ChildProcess.RunAsync("promtool", "test", "rules", Path.Combine(Folder, "alerts.test.yaml"));
    }

    [Trait("Category", "Slow")]
    [FactNeeding("systemd-analyze")]
    public async Task Systemd_accepts_the_unit()
    {
        var folder = Directory.CreateTempSubdirectory("membership-unit-");
        try
        {
            // systemd checks that the program exists, and it is not installed here.
            var unit = File.ReadAllText(Path.Combine(Folder, "membership.service"));
            var file = Path.Combine(folder.FullName, "membership.service");
            File.WriteAllText(file, unit.Replace("/opt/membership/membership-server", "/bin/true", StringComparison.Ordinal));
            Assert.Equal("", await ChildProcess.RunAsync("systemd-analyze", "verify", "--man=no", file));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    // The specifier for the folder of credentials is new in systemd 251.
    [Fact]
    public void The_unit_works_with_systemd_247() =>
        Assert.DoesNotContain("%d", File.ReadAllText(Path.Combine(Folder, "membership.service")), StringComparison.Ordinal);

    [Fact]
    public void Settings_file_has_valid_settings()
    {
        var settings = ReplicaSettings.Collect(["--config", Path.Combine(Folder, "replica.json")], new ConfigurationBuilder().Build());
        Assert.Equal(("a", "127.0.0.1:9464"), (settings["id"], settings["metrics"]));
    }

    [Trait("Category", "Slow")]
    [Fact]
    public async Task Compose_file_has_all_required_variables()
    {
        // The variables of replica a. Host names exist only in the containers' network, so this replica forms a cluster of its own.
        var lines = File.ReadLines(Path.Combine(Folder, "compose.yaml")).TakeWhile(line => line != "  b:").Select(line => line.Trim().Split(": ", 2));
        var variables = lines.Where(pair => pair[0].StartsWith("MEMBERSHIP_", StringComparison.Ordinal))
            .ToDictionary(pair => pair[0], pair => pair[1].Trim('"'));
        Assert.True(variables.Count > 14, $"{variables.Count} variables");
        Assert.Equal("${BOOTSTRAP:-false}", variables["MEMBERSHIP_BOOTSTRAP"]);
        variables["MEMBERSHIP_BOOTSTRAP"] = "true";
        var folder = Directory.CreateTempSubdirectory("membership-compose-");
        var ports = ReplicaPorts.Take();
        try
        {
            foreach (var file in variables.Where(pair => pair.Value.Contains("tls/", StringComparison.Ordinal) || pair.Value is "secret" or "tokens" or "a" or "backups").ToList())
                variables[file.Key] = file.Key == "MEMBERSHIP_ID" ? file.Value : Path.Combine(folder.FullName, file.Value);
            Assert.Equal(0, CertificatesCommand.Run([Path.Combine(folder.FullName, "tls"), "a"]));
            File.WriteAllBytes(variables["MEMBERSHIP_SECRET_FILE"], new byte[32]);
            File.WriteAllText(variables["MEMBERSHIP_ADMIN_TOKENS_FILE"], "open-sesame-42");
            (variables["MEMBERSHIP_REPLICAS"], variables["MEMBERSHIP_LISTEN"], variables["MEMBERSHIP_LISTEN_PEERS"], variables["MEMBERSHIP_LISTEN_WIRE"]) =
                ($"a={ports.Raft}/{ports.Peer}", $"{ports.Raft}", $"{ports.Peer}", $"{ports.Wire}");
            variables["MEMBERSHIP_METRICS"] = $"{LoopbackPorts.Take(1)[0]}";
            var settings = new ConfigurationBuilder().AddInMemoryCollection([new("METRICS", variables["MEMBERSHIP_METRICS"])]).Build();
            Assert.Equal(1, await ProbeCommand.RunAsync([], settings));
            await using var process = ChildProcess.Start([ProcessCluster.Server], variables);
            var backups = Path.Combine(folder.FullName, "backups");
            await Wait.UntilAsync(() => process.HasExited || (Directory.Exists(backups) && Directory.GetFiles(backups, "*Z.snapshot").Length == 1), "a backup");
            Assert.False(process.HasExited);
            await Wait.ForAsync(() => ProbeCommand.RunAsync([], settings), code => code == 0, "the health check");
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static IEnumerable<string> ReadExpressions()
    {
        foreach (var line in File.ReadLines(Path.Combine(Folder, "alerts.yaml")))
        {
            if (line.Trim() is var text && (text.StartsWith("expr:", StringComparison.Ordinal) || text.StartsWith("summary:", StringComparison.Ordinal))) yield return text;
        }

        using var dashboard = JsonDocument.Parse(File.ReadAllText(Path.Combine(Folder, "dashboard.json")));
        foreach (var panel in dashboard.RootElement.GetProperty("panels").EnumerateArray())
        {
            if (!panel.TryGetProperty("targets", out var targets)) continue;
            foreach (var target in targets.EnumerateArray()) yield return $"{target.GetProperty("expr")} {target.GetProperty("legendFormat")}";
        }
    }

    private static IEnumerable<string> NamesIn(string text) => Name().Matches(text).Select(match => match.Value);

    [GeneratedRegex("\\w*membership_\\w+")]
    private static partial Regex Name();
}
