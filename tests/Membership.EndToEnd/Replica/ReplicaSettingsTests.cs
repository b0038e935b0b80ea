using System.Text.Json;
using System.Text.RegularExpressions;
using Membership.EndToEnd.Infrastructure;
using Membership.Replication;
using Membership.Server.Settings;
using Membership.Server.Web;
using Microsoft.Extensions.Configuration;
using Xunit;

namespace Membership.EndToEnd.Replica;

/// <summary>Unknown settings prevent the start, because a misspelled name must not leave a replica unprotected.</summary>
public sealed partial class ReplicaSettingsTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("membership-settings-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("--page-demand-token", "--page-demand-token is not a setting")]
    [InlineData("--insecure-plaintxt", "--insecure-plaintxt is not a setting")]
    [InlineData("--snaphot-bytes 100000", "--snaphot-bytes is not a setting")]
    [InlineData("--snaphot-bytes=100000", "--snaphot-bytes is not a setting")]
    [InlineData("--data --bootstrap", "data: its value is missing")]
    [InlineData("--data", "data: its value is missing")]
    [InlineData("--config site.json --CONFIG=a.json", "config: it is given twice")]
    [InlineData("--replicas a=127.0.0.1:1 --replicas b=127.0.0.1:2", "replicas: it is given twice")]
    [InlineData("--bootstrap yes", "'yes' is not an option")]
    [InlineData("-x", "'-x' is not an option")]
    public void Wrong_argument_is_reported(string words, string expected) =>
        Assert.StartsWith(
            expected, Assert.Throws<FormatException>(() => ReplicaSettings.Collect(words.Split(' '), Variables())).Message, StringComparison.Ordinal);

    [Fact]
    public void A_later_flag_overrides_an_earlier_one() =>
        Assert.Equal("here", ReplicaSettings.Collect(["--data=there", "--replicas=a=a:1", "--data=here", "--replicas=a=a:1"], Variables())["data"]);

    [Fact]
    public void File_accepts_only_known_names_and_arguments_have_priority()
    {
        var file = Path.Combine(_folder.FullName, "settings.json");
        File.WriteAllText(file, """{ "id": "a", "reader": true, "data": "there" }""");
        var settings = ReplicaSettings.Collect(["--config", file, "--data", "here", "--page-demands-token"], Variables());
        Assert.Equal(("a", "here"), (settings["id"], settings["data"]));
        Assert.True(ReplicaSettings.IsOn(settings, "reader"));
        Assert.True(ReplicaSettings.IsOn(settings, "page-demands-token"));
        Assert.False(ReplicaSettings.IsOn(settings, "insecure-plaintext"));

        Assert.Equal("there", ReplicaSettings.Collect([], Variables(("CONFIG", file)))["data"]);

        File.WriteAllText(file, """{ "boostrap": true }""");
        var error = Assert.Throws<FormatException>(() => ReplicaSettings.Collect(["--config", file], Variables()));
        Assert.StartsWith("'boostrap' in", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Misspelled_name_is_reported_in_every_source()
    {
        var file = Path.Combine(_folder.FullName, "settings.json");
        foreach (var name in SettingTable.All.Select(setting => setting.Name).SelectMany(MisspellingsOf))
        {
            File.WriteAllText(file, JsonSerializer.Serialize(new Dictionary<string, string> { [name] = "true" }));
            Assert.Contains(
                name, Assert.Throws<FormatException>(() => ReplicaSettings.Collect([$"--{name}=true"], Variables())).Message, StringComparison.Ordinal);
            Assert.Contains(
                name, Assert.Throws<FormatException>(() => ReplicaSettings.Collect(["--config", file], Variables())).Message, StringComparison.Ordinal);
            var variable = VariableOf(name);
            var error = Assert.Throws<FormatException>(() => ReplicaSettings.Collect([], Variables((variable["MEMBERSHIP_".Length..], "true"))));
            Assert.StartsWith($"{variable} in the environment is not a setting", error.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Program_does_not_start_with_a_misspelled_name()
    {
        var ports = ReplicaPorts.Take();
        string[] arguments =
            ["--id", "a", "--cluster", "alpha", "--replicas", $"a={ports.Raft}/{ports.Peer}", "--data", Path.Combine(_folder.FullName, "data"), "--bootstrap"];
        foreach (var misspelled in SettingTable.All.Select(setting => setting.Name).Select(name => MisspellingsOf(name).Last()))
        {
            await using var byVariable = new HostedReplica(arguments, [new(VariableOf(misspelled)["MEMBERSHIP_".Length..], "true")]);
            await using var byArgument = new HostedReplica([.. arguments, $"--{misspelled}=true"]);
            Assert.All(await Task.WhenAll(byVariable.Exit, byArgument.Exit).WaitAsync(Wait.Limit), code => Assert.Equal(ReplicaExitCode.WrongUsage, code));
        }

        // Only a process shows that the program reads the real environment.
        var environment = new Dictionary<string, string> { ["MEMBERSHIP_PAGE_DEMAND_TOKEN"] = "true" };
        await using var process = ChildProcess.Start([ProcessCluster.Server, .. arguments], environment);
        Assert.Equal(ReplicaExitCode.WrongUsage, await process.Exit.WaitAsync(Wait.Limit));
        Assert.False(Directory.Exists(Path.Combine(_folder.FullName, "data")));
    }

    [Fact]
    public void Variables_of_the_tool_and_of_Kubernetes_are_ignored()
    {
        var settings = ReplicaSettings.Collect([], Variables(
            ("PAGE", "8080"), ("ENDPOINTS", "a:1"), ("TOKEN", "t"), ("TOKEN_FILE", "f"), ("KEY", "k"), ("NODE", "1"),
            ("SERVICE_HOST", "192.0.2.1"), ("SERVICE_PORT", "7003"), ("SERVICE_PORT_WIRE", "7003"), ("PORT", "tcp://192.0.2.1:7003"),
            ("PORT_7003_TCP", "tcp://192.0.2.1:7003"), ("PORT_7003_TCP_ADDR", "192.0.2.1"), ("A_SERVICE_HOST", "192.0.2.1"), ("A_PORT_7003_TCP_PROTO", "tcp")));
        Assert.Equal("page", Assert.Single(settings.AsEnumerable()).Key);
    }

    [Fact]
    public void Variables_of_the_tool_do_not_disturb_a_replica()
    {
        var page = File.ReadAllText(Path.Combine(SourceTree.Root, "src", "docs", "call", "command-line.md"));
        var names = VariableOfTool().Matches(page).Select(match => match.Groups[1].Value).Distinct().ToList();
        Assert.Contains("PROFILE", names);
        var own = ReplicaSettings.Collect([], Variables([.. names.Select(name => (name, "x"))])).AsEnumerable().Select(setting => setting.Key);
        Assert.Equal(["cluster", "tls-authority"], own.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Empty_variable_is_ignored_unless_it_is_a_security_setting()
    {
        Assert.Empty(ReplicaSettings.Collect([], Variables(("TLS_CERTIFICATE", ""), ("METRICS", ""), ("INSECURE_PLAINTEXT", ""))).AsEnumerable());
        var settings = ReplicaSettings.Collect(["--page", "8080"], Variables(("PAGE_DEMANDS_TOKEN", "")));
        Assert.Throws<FormatException>(() => DashboardPlan.Make(settings, new(null, null)));
    }

    [Fact]
    public void Empty_certificate_path_does_not_disable_TLS()
    {
        var settings = ReplicaSettings.Collect(["--wire-tls-certificate", "", "--wire-tls-key", "", "--tls-certificate="], Variables());
        Assert.StartsWith("wire-tls-certificate: missing", Assert.Throws<FormatException>(() => TlsFiles.ReadWire(settings)).Message, StringComparison.Ordinal);
        Assert.StartsWith("tls-certificate: missing", Assert.Throws<FormatException>(() => TlsFiles.ReadPeers(settings)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0")]
    [InlineData("no")]
    public void Invalid_flag_does_not_open_the_page(string word)
    {
        var settings = ReplicaSettings.Collect(["--page", "8080", $"--page-demands-token={word}"], Variables());
        var error = Assert.Throws<FormatException>(() => DashboardPlan.Make(settings, new(null, null)));
        Assert.StartsWith("page-demands-token:", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Flag_ignores_case()
    {
        var tokens = Path.Combine(_folder.FullName, "tokens");
        File.WriteAllText(tokens, "token");
        foreach (var word in new[] { "true", "True", "TRUE" })
        {
            var settings = ReplicaSettings.Collect(["--page", "8080", "--admin-tokens-file", tokens], Variables(("PAGE_DEMANDS_TOKEN", word)));
            Assert.Equal("token", Assert.Single(DashboardPlan.Make(settings, new(new(tokens), null))!.Tokens!.All));
        }
    }

    [Fact]
    public void Time_out_of_range_is_reported_with_its_setting()
    {
        var settings = ReplicaSettings.Collect(["--id", "a", "--cluster", "c", "--data", "d", "--replicas", "a=127.0.0.1:4711/127.0.0.1:4712", "--election-ms", "500-99999999999"], Variables());
        var error = Assert.Throws<FormatException>(() => ReplicaSettings.Apply(settings, secret: null, new()));
        Assert.StartsWith("election-ms: '99999999999'", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0", "RegistrationsPerMinute is 0: set it to 1 or more.")]
    [InlineData("many", "registrations-per-minute: 'many' is not a number")]
    [InlineData("2147483648", "registrations-per-minute: '2147483648' is more than 2147483647")]
    public async Task Invalid_number_of_registrations_prevents_the_start(string number, string expected)
    {
        await using var replicas = new ProcessCluster("a");
        replicas.StartAll("alpha", "--registrations-per-minute", number);
        Assert.Equal(ReplicaExitCode.WrongUsage, await replicas.ProcessOf("a").Exit.WaitAsync(Wait.Limit));
        Assert.StartsWith(expected, replicas.LogOf("a"), StringComparison.Ordinal);
    }

    [GeneratedRegex("`MEMBERSHIP_([A-Z_]+)`")]
    private static partial Regex VariableOfTool();

    private static IConfiguration Variables(params (string Name, string Value)[] variables) => new ConfigurationBuilder()
        .AddInMemoryCollection(variables.Select(variable => KeyValuePair.Create(variable.Name, (string?)variable.Value)))
        .Build();

    private static string VariableOf(string name) => $"MEMBERSHIP_{name.ToUpperInvariant().Replace('-', '_')}";

    private static IEnumerable<string> MisspellingsOf(string name) =>
        Enumerable.Range(0, name.Length).Select(at => name.Remove(at, 1)).Where(one => SettingTable.Find(one) is null);
}
