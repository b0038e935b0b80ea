using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Membership.Replication.Certificates;
using Xunit;

namespace Membership.EndToEnd.Replica;

/// <summary>The change of the authority, with one certificate for replicas and clients.</summary>
public sealed class AuthorityTests
{
    [Trait("Category", "Slow")]
    [Fact]
    public async Task A_certificate_is_taken_only_after_its_authority_and_clients_stay_connected()
    {
        await using var replicas = HostedReplica.Cluster("a", "b", "c");
        foreach (var folder in new[] { "old", "new", "used" }) Directory.CreateDirectory(In(folder));
        foreach (var set in new[] { "old", "new" }) ReplicaAuthority.Issue(In(set), replicas.Ids.Select(id => new ReplicaHosts(id, [])), DateTimeOffset.UtcNow);
        Write("both.pem", "old/ca.pem", "new/ca.pem");
        Write("used/ca.pem", "old/ca.pem");
        UseCertificates("old");
        foreach (var id in replicas.Ids)
        {
            var file = In($"used/{id}.pem");
            replicas.Start(id, "ops", replicas.Ids, "--bootstrap", "--tls-certificate", file, "--wire-tls-certificate", file, "--tls-authority", In("used/ca.pem"));
        }

        await HealthyAsync("old/ca.pem");

        // The second step comes too early. A client of the old authority still connects.
        UseCertificates("new");
        foreach (var id in replicas.Ids) await replicas.LoggedAsync(id, "The authority file", "rejects this replica");
        await UnusableAsync("old/ca.pem");

        Write("used/ca.pem", "both.pem");
        await HealthyAsync("both.pem");
        await HealthyAsync("new/ca.pem");

        // The wrong authority is removed.
        Write("used/ca.pem", "old/ca.pem");
        await UnusableAsync("both.pem");

        Write("used/ca.pem", "new/ca.pem");
        await HealthyAsync("both.pem");

        string In(string file) => Path.Combine(replicas.Folder, file);

        void Write(string file, params string[] parts)
        {
            File.WriteAllText(In("next"), string.Concat(parts.Select(part => File.ReadAllText(In(part)))));
            File.Move(In("next"), In(file), overwrite: true);
        }

        void UseCertificates(string set)
        {
            foreach (var id in replicas.Ids) Write($"used/{id}.pem", $"{set}/{id}.pem", $"{set}/{id}.key");
        }

        Task<ToolRun> HealthAsync(string authority) => replicas.RunAsync("health", "--tls-authority", In(authority));

        Task HealthyAsync(string authority) => Tool.RunUntilOkAsync(() => HealthAsync(authority));

        Task UnusableAsync(string authority) => Wait.ForAsync(
            () => HealthAsync(authority),
            run => run.ExitCode == ExitCode.Unhealthy && run.Output.Contains("certificate_unusable", StringComparison.Ordinal),
            "health to name the certificate");
    }
}
