using System.Globalization;
using System.Security.Cryptography;
using Membership.Cli.Errors;
using Membership.Client;
using Membership.EndToEnd.Infrastructure;
using Membership.Protocol.Signing;
using Xunit;

namespace Membership.EndToEnd.Replica;

/// <summary>The replacement of the cluster's secret.</summary>
[Trait("Category", "Extended")]
public sealed class SecretTests
{
    private const string Cluster = "ops";

    [Fact]
    [RunsCommand("secret add")]
    [RunsCommand("secret switch")]
    [RunsCommand("secret tokens")]
    [RunsCommand("secret retire")]
    public async Task Tokens_repetitions_and_certificates_last_until_the_former_secret_is_retired()
    {
        await using var replicas = HostedReplica.Cluster("a");
        var (file, backup) = (replicas.SecretFile, Path.Combine(replicas.Folder, "backup"));
        replicas.StartAll(Cluster, "--bootstrap");
        await replicas.AgreeAsync();
        await using var client = replicas.Connect(Cluster);
        var (owner, guest) = (await RegisterAsync(client), await RegisterAsync(client));
        var network = (await client.CreateNetworkAsync(new() { Creator = owner, Name = "ops", JoinRule = JoinRule.Token, JoinToken = "sesame" })).Require().Network;
        var key = await CreateKeyAsync();
        var former = (await client.GetCertificateAsync(network, owner)).Require().Token;

        (await replicas.RunAsync("secret", "switch", file)).Failed(ExitCode.Refused, "too_early");
        var next = (await Tool.RunAsync("secret", "add", file)).Value("other_secret_id");
        Assert.Equal(next, (await Tool.RunAsync("secret", "add", file, "-o", "json")).Document().GetProperty("other_secret_id").GetString());
        (await replicas.RunAsync("secret", "switch", file)).Failed(ExitCode.Refused, "too_early");
        await RestartAsync();
        var published = (await client.GetCertificateKeysAsync()).Require();
        (await replicas.RunAsync("secret", "retire", file, "--force", "--yes")).Failed(ExitCode.Refused, "too_early");
        Assert.Equal(next, (await replicas.RunAsync("secret", "switch", file)).Value("secret_id"));
        (await replicas.RunAsync("secret", "switch", file, "-o", "json")).Document();
        await RestartAsync();

        Assert.Equal(key, await CreateKeyAsync());
        (await client.JoinWithKeyAsync(guest, key)).Require();
        (await client.LeaveNetworkAsync(guest, network)).Require();
        Assert.Equal(Code.JoinTokenInvalid, (await client.JoinNetworkAsync(guest, network, "a guess")).Code);
        (await client.JoinNetworkAsync(guest, network, "sesame")).Require();
        var later = (await client.GetCertificateAsync(network, owner)).Require().Token;
        Assert.True(MemberCertificate.TryVerify(later, published, network, DateTimeOffset.UtcNow, out _));
        Assert.True(await IsValidAsync(former));
        Assert.Equal(["join_token", "join_key"], (await replicas.RunAsync("secret", "tokens", file)).Succeeded().Rows().Skip(1).Select(row => row[2]));
        (await replicas.RunAsync("secret", "retire", file, "--yes")).Failed(ExitCode.Refused, "too_early");

        // A backup names both secrets, and a restore refuses a file that lacks one of them.
        (await client.SetJoinRuleAsync(network, JoinRule.Token, "sesame")).Require();
        (await replicas.RunAsync("snapshot", "save", backup)).Succeeded();
        Assert.Equal(2, (await Tool.RunAsync("snapshot", "inspect", backup, "-o", "json")).Document().GetProperty("secrets").GetArrayLength());
        await using var restored = HostedReplica.Cluster("a");
        Assert.Empty((await RestoreAsync("both", file)).Succeeded().Error);
        (await RestoreAsync("third", restored.SecretFile)).Failed(ExitCode.WrongArgument, "other_secret");

        (await replicas.RunAsync("secret", "retire", file, "--force", "--yes")).Succeeded();
        (await replicas.RunAsync("secret", "retire", file, "-o", "json")).Document();
        await RestartAsync();
        Assert.Equal(0, (await replicas.RunAsync("secret", "tokens", file, "-o", "json")).Document().GetProperty("tokens").GetArrayLength());
        Assert.Equal((false, true), (await IsValidAsync(former), await IsValidAsync(later)));
        (await RestoreAsync("retired", file)).Failed(ExitCode.WrongArgument, "other_secret");

        async Task<string> CreateKeyAsync() => (await client.WithIdempotencyKey("the first key").CreateJoinKeyAsync(network, new() { Uses = 2 })).Require().Key;

        async Task<bool> IsValidAsync(string token) =>
            MemberCertificate.TryVerify(token, (await client.GetCertificateKeysAsync()).Require(), network, DateTimeOffset.UtcNow, out _);

        Task<ToolRun> RestoreAsync(string folder, string secret) => Tool.RunAsync(
        [
            "snapshot", "restore", backup, "--data", restored.DataOf(folder), "--cluster-id", "new", "--replica-id", "a", "--replicas", restored.ListOf("a"),
            "--secret-file", secret,
        ]);

        async Task RestartAsync()
        {
            await replicas.StopAllAsync();
            replicas.StartAll(Cluster);
            await replicas.AgreeAsync();
        }
    }

    [Theory]
    [InlineData("a short text")]
    [InlineData("{0}\n{0}\n")]
    [InlineData("{0}\n{1}\n{1}\n")]
    public async Task A_file_with_other_content_is_refused_and_kept(string form)
    {
        await using var replicas = HostedReplica.Cluster();
        (await Tool.RunAsync("secret", "add", replicas.SecretFile)).Succeeded();
        var text = string.Format(CultureInfo.InvariantCulture, form, [.. await File.ReadAllLinesAsync(replicas.SecretFile)]);
        await File.WriteAllTextAsync(replicas.SecretFile, text);
        (await Tool.RunAsync("secret", "add", replicas.SecretFile)).Failed(ExitCode.Corrupt, "corrupt");
        Assert.Equal(text, await File.ReadAllTextAsync(replicas.SecretFile));
    }

    internal static async Task<NodeId> RegisterAsync(MembershipClient client)
    {
        using var key = NodeKey.FromSeed(RandomNumberGenerator.GetBytes(NodeKey.SeedBytes));
        return (await client.RegisterNodeAsync(key.PublicKey)).Require().Node;
    }
}
