using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Membership.Replication.Peers;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary>Every command reports the cause of a TLS failure and the remedy.</summary>
[Trait("Category", "Extended")]
public sealed class TlsFailureTests
{
    [Fact]
    public async Task TLS_errors_name_the_cause()
    {
        await using var replicas = HostedReplica.Cluster("a", "b");
        var (tls, other) = (Path.Combine(replicas.Folder, "tls"), Path.Combine(replicas.Folder, "other"));
        foreach (var folder in new[] { tls, other }) DevelopmentCertificates.Write(folder, ["a"], DateTimeOffset.UtcNow, TimeSpan.FromDays(1));
        replicas.Start("a", "secured", ["a"], "--bootstrap", "--wire-tls-certificate", $"{tls}/a.pem", "--wire-tls-key", $"{tls}/a.key");
        replicas.Start("b", "plain", ["b"], "--bootstrap");
        var (a, b) = ($"{replicas.PortsOf("a").Wire}", $"{replicas.PortsOf("b").Wire}");
        await Tool.RunUntilOkAsync(() => Tool.RunAsync("network", "list", "--endpoints", a, "--tls-authority", $"{tls}/ca.pem"));
        await Tool.RunUntilOkAsync(() => Tool.RunAsync("network", "list", "--endpoints", b));

        foreach (var words in new[] { "network list", "status", "health", "cluster correct-time --yes --token x" })
        {
            Assert.Contains(
                "an authority that this client does not trust, set --tls-authority",
                await FailAsync($"{words} --endpoints {a} --tls-authority", ExitCode.Unavailable, "unavailable", $"{other}/ca.pem"),
                StringComparison.Ordinal);
            Assert.Contains(
                $"{b} does not use TLS, remove --tls",
                await FailAsync($"{words} --endpoints {b} --tls-authority", ExitCode.Unavailable, "unavailable", $"{tls}/ca.pem"),
                StringComparison.Ordinal);
            Assert.Contains(
                "set --tls or --tls-authority", await FailAsync($"{words} --endpoints {a}", ExitCode.Refused, "tls_required"), StringComparison.Ordinal);
        }
    }

    private static async Task<string> FailAsync(string words, ExitCode exitCode, string code, params string[] more) =>
        (await Tool.RunAsync([.. words.Split(' '), .. more])).Failed(exitCode, code).Error;
}
