using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary>Runs the scripts of <c>membership completion</c> in their shells.</summary>
/// <remarks>The tool gives up the search for names after a second, which includes its start. So no other test runs at the same time.</remarks>
[Collection(nameof(CompletionTests))]
[CollectionDefinition(nameof(CompletionTests), DisableParallelization = true)]
[Trait("Category", "Nightly")]
public sealed class CompletionTests(RunningCluster cluster) : IClassFixture<RunningCluster>
{
    private const string InBash = """
        tool=("$@")
        membership() { "${tool[@]}" "$@"; }
        source <(membership completion bash)
        COMP_LINE=$LINE COMP_POINT=${#LINE}
        _membership membership "${LINE##* }"
        printf '%s\n' "${COMPREPLY[@]}"
        """;

    private const string InFish = """
        set -g tool $argv
        function membership; $tool $argv; end
        membership completion fish | source
        complete -C "$LINE"
        """;

    [FactNeeding("bash")]
    [RunsCommand("completion")]
    public Task Bash_completes_commands_options_and_names() => CompletesAsync("bash", InBash);

    [FactNeeding("fish")]
    public Task Fish_completes_commands_options_and_names() => CompletesAsync("fish", InFish);

    private async Task CompletesAsync(string shell, string script)
    {
        var (network, _) = await cluster.CreateAsync();
        var name = (await cluster.Client.GetNetworkAsync(network)).Require().Name;
        var file = cluster.Write(script);
        Assert.Equal(["network", "node"], await CompleteAsync("membership n"));
        Assert.Equal(["--output"], await CompleteAsync("membership network list --ou"));
        Assert.Equal(["json"], await CompleteAsync("membership network list -o j"));

        // On a busy machine the completion of names can time out.
        await Wait.ForAsync(() => CompleteAsync($"membership member list {name[..^1]}"), offered => offered is [var only] && only == name, name);
        Assert.Contains(await CompleteAsync($"membership snapshot verify {file[..^1]}"), item => shell == "bash" ? item.Length == 0 : item == file);

        async Task<IReadOnlyList<string>> CompleteAsync(string line)
        {
            using var process = ToolProcess.StartInShell($"export LINE='{line}' MEMBERSHIP_ENDPOINTS={cluster.EndPoints}; exec {shell} {file} \"$@\"");
            var run = await ToolProcess.EndAsync(process, line);
            return [.. run.Succeeded().Output.TrimEnd('\n').Split('\n').Select(item => item.Split('\t')[0]).Order(StringComparer.Ordinal)];
        }
    }
}
