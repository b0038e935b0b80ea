using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Membership.Server.Commands;
using Xunit;

namespace Membership.EndToEnd.Production;

/// <summary>The production guide's three servers. Its settings and commands run as written, but with loopback ports and temporary folders.</summary>
internal sealed partial class GuideSite() : ProcessCluster("a", "b", "c")
{
    private readonly Dictionary<string, string> _exported = [];
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private int _releases;

    /// <summary>The settings of the next deployment, as written for replica <c>a</c>.</summary>
    public JsonNode HostSettings { get; set; } = JsonNode.Parse(Block("Configure the host", "json"))!;

    public static string Block(string heading, string language, string page = "production", int block = 0)
    {
        var text = File.ReadAllText(Path.Combine(SourceTree.Root, "src", "docs", "embed", page + ".md"));
        return text.Split($"# {heading}\n")[1].Split($"```{language}\n")[block + 1].Split("```")[0];
    }

    public string VolumeOf(string id) => Localize("/var/lib/membership", id);

    /// <summary>Creates the secrets and certificates, and copies them to the servers.</summary>
    public async Task PrepareAsync()
    {
        var commands = CommandsOf("Configure the host", "a");
        await ChildProcess.RunAsync("sh", "-ec", string.Join(' ', commands[0]));
        Assert.Equal(["membership-server", CertificatesCommand.Name], commands[1][..2]);
        Assert.Equal(0, CertificatesCommand.Run(commands[1][2..]));
        foreach (var id in Ids)
        {
            var target = Directory.CreateDirectory(Localize("/etc/membership", id)).FullName;
            foreach (var file in new[] { "secret", "tokens", "ca.pem", $"{id}.pem", $"{id}.key" })
                File.Copy(Localize($"~/alpha/{file}", id), Path.Combine(target, file));
        }
    }

    /// <summary>Applies the changed settings that a section shows.</summary>
    public void ChangeSettings(string heading)
    {
        foreach (var (name, value) in JsonNode.Parse($"{{{Block(heading, "json")}}}")!.AsObject()) HostSettings["Membership"]![name] = value!.DeepClone();
    }

    /// <summary>Starts a host in a new release folder.</summary>
    public void Deploy(string id, params string[] arguments)
    {
        var settings = JsonNode.Parse(Localize(HostSettings.ToJsonString(), id))!;
        settings["Membership"]!["ReplicaId"] = id;
        if (id != "a") settings["Registry"]!["EndPoint"] = $"{PortsOf(id).Wire}";
        var release = Directory.CreateDirectory(Path.Combine(Folder, $"release-{++_releases}")).FullName;
        File.WriteAllText(Path.Combine(release, "appsettings.Production.json"), settings.ToJsonString());
        Launcher = launch => launch.Run(ChildProcess.Built("ReplicaHost"));
        string[] usual = [$"--contentRoot={release}", $"--urls={UrlOf(id, "")}", "--environment=Production", "--hostBuilder:reloadConfigOnChange=false"];
        Launch(id, [.. usual, .. arguments]);
    }

    /// <summary>Waits until the startup probe of each running host passes.</summary>
    public async Task StartedAsync()
    {
        var path = Block("Health probes", "yaml").Split("path: ")[1].Split(',')[0];
        foreach (var id in Running)
        {
            await LoggedAsync(id, "Application started");
            Assert.Equal((HttpStatusCode.OK, "Healthy"), await SendAsync(id, path));
        }
    }

    /// <summary>Sends a GET request, or a POST request if there is content.</summary>
    public async Task<(HttpStatusCode Status, string Body)> SendAsync(string id, string path, HttpContent? content = null)
    {
        using var response = await (content is null ? _http.GetAsync(UrlOf(id, path)) : _http.PostAsync(UrlOf(id, path), content));
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    /// <summary>Returns the words of each command in a block of a section.</summary>
    public string[][] CommandsOf(string heading, string id, int block = 0)
    {
        var lines = Localize(Block(heading, "sh", block: block), id).Replace("\\\n", "", StringComparison.Ordinal).TrimEnd().Split('\n');
        return [.. lines.Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))];
    }

    /// <summary>Runs a block of CLI commands. Each is retried, because an election can interrupt it.</summary>
    public async Task FollowAsync(string heading, string id = "a", int block = 0)
    {
        foreach (var words in CommandsOf(heading, id, block))
        {
            if (words[0] == "export")
            {
                foreach (var pair in words[1..].Select(word => word.Split('='))) _exported[pair[0]] = pair[1];
                continue;
            }

            Assert.Equal("membership", words[0]);
            await Wait.ForAsync(() => CliAsync(words[1..]), run => run.ExitCode == ExitCode.Ok, string.Join(' ', words), () => Logs);
        }
    }

    /// <summary>Runs the CLI. Offline commands get no variables, because <see cref="Tool"/> would add a timeout option.</summary>
    public Task<ToolRun> CliAsync(params string[] words) =>
        words is [_, "verify" or "restore" or "move", ..] ? Tool.RunAsync(words) : Tool.RunAsync(_exported, words);

    public override ValueTask DisposeAsync()
    {
        _http.Dispose();
        return base.DisposeAsync();
    }

    [GeneratedRegex(@"10\.0\.0\.(?<server>\d):(?<port>471[01])")]
    private static partial Regex Address();

    // These replicas have one address, which leaves the peer port for HTTP.
    private Uri UrlOf(string id, string path) => new($"http://{PortsOf(id).Peer}{path}");

    private string Localize(string text, string id) => Address().Replace(text, Localize)
        .Replace("/membership/a.", $"/membership/{id}.", StringComparison.Ordinal)
        .Replace("--replica-id a", $"--replica-id {id}", StringComparison.Ordinal)
        .Replace("/etc/membership", $"{DataOf(id)}/etc", StringComparison.Ordinal)
        .Replace("/var/lib/membership", $"{DataOf(id)}/volume", StringComparison.Ordinal)
        .Replace("~/", $"{Folder}/", StringComparison.Ordinal);

    private string Localize(Match address)
    {
        var ports = PortsOf(Ids[address.Groups["server"].Value[0] - '1']);
        return $"{(address.Groups["port"].Value == "4710" ? ports.Wire : ports.Raft)}";
    }
}
