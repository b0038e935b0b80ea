using Membership.Registry.Hosting;
using Membership.Replication;
using Membership.Replication.Peers;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Membership.Registry.Tests.Hosting;

/// <summary>A host uses each setting or refuses it, at every depth. Its files lie in the content root.</summary>
[Trait("Category", "Extended")]
public sealed class SettingFormTests : IDisposable
{
    private const string Stray = "a-stray-secret";

    private static readonly Dictionary<string, string?> Complete = new()
    {
        ["Membership:ClusterId"] = "ops",
        ["Membership:ReplicaId"] = "a",
        ["Membership:DataFolder"] = "data-of-a",
        ["Membership:Bootstrap"] = "false",
        ["Membership:ReadyLagMax"] = "7",
        ["Membership:Replicas:0:Id"] = "a",
        ["Membership:Replicas:0:Address"] = "127.0.0.1:1",
        ["Membership:Replicas:1:Id"] = "b",
        ["Membership:Replicas:1:Raft"] = "127.0.0.1:2",
        ["Membership:Replicas:1:Peer"] = "127.0.0.1:3",
        ["Membership:Tls:CertificateFile"] = "a.pem",
        ["Membership:Tls:KeyFile"] = "a.key",
        ["Membership:Tls:AuthorityFile"] = "ca.pem",
        ["Registry:EndPoint"] = "127.0.0.1:4",
        ["Registry:IdleTimeout"] = "5m",
        ["Registry:Registration"] = "Proof",
        ["Registry:SecretFile"] = "secret-of-ops",
        ["Registry:AdminTokens:0"] = "a-token-of-an-admin",
        ["Registry:ReadOnlyTokens:0"] = "a-token-of-a-reader",
        ["Registry:AdminTokensFile"] = "tokens-of-ops",
        ["Registry:ReadOnlyTokensFile"] = "tokens-of-readers",
        ["Registry:Certificate:CertificateFile"] = "a.pem",
        ["Registry:Certificate:KeyFile"] = "a.key",
    };

    private readonly TestFolder _root = new();

    public SettingFormTests()
    {
        DevelopmentCertificates.Write(_root.Path, ["a"], DateTimeOffset.UtcNow, TimeSpan.FromDays(1));
        File.WriteAllBytes(_root["secret-of-ops"], new byte[32]);
        File.WriteAllText(_root["tokens-of-ops"], "another-token-of-an-admin");
        File.WriteAllText(_root["tokens-of-readers"], "another-token-of-a-reader");
    }

    public void Dispose() => _root.Dispose();

    [Fact]
    public void The_complete_settings_find_their_files_in_the_content_root() => Assert.Empty(ProblemsWith());

    [Fact]
    public void A_duration_without_a_unit_is_rejected() =>
        Assert.Contains("no unit", Assert.Single(ProblemsWith(("Registry:IdleTimeout", "30"))), StringComparison.Ordinal);

    [Fact]
    public void A_stray_setting_is_refused_wherever_it_stands()
    {
        var groups = Complete.Keys.Select(name => name.Split(':'))
            .SelectMany(parts => Enumerable.Range(2, parts.Length - 2).Select(n => string.Join(':', parts[..n])));
        var misspelt = Complete.Keys.Where(name => !name.EndsWith(":0", StringComparison.Ordinal)).Select(name => $"{name}x");
        Assert.All(groups.Distinct().Concat(misspelt).Concat(Complete.Keys.Select(name => $"{name}:0")), name =>
        {
            var problems = string.Join('\n', ProblemsWith((name, Stray)));
            Assert.Contains(name, problems, StringComparison.Ordinal);
            Assert.DoesNotContain(Stray, problems, StringComparison.Ordinal);
        });
    }

    [Theory]
    [InlineData("Membership:Replicas:0:Raft", "127.0.0.1:5")]
    [InlineData("Membership:Replicas:0:Peer", "127.0.0.1:5")]
    [InlineData("Membership:Replicas:1:Address", "127.0.0.1:5")]
    [InlineData("Registry:CertificateFiles:CertificateFile", "a.pem")]
    [InlineData("Registry:Secret", Stray)]
    public void Fields_that_exclude_each_other_are_refused(string name, string value) =>
        Assert.Contains(ProblemsWith((name, value)), problem => problem.Contains("are both set", StringComparison.Ordinal));

    [Fact]
    public void A_later_source_can_empty_a_field() =>
        Assert.Empty(ProblemsWith(("Membership:Replicas:1:Raft", ""), ("Membership:Replicas:1:Peer", ""), ("Membership:Replicas:1:Address", "127.0.0.1:2")));

    private List<string> ProblemsWith(params (string Name, string Value)[] more)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { ContentRootPath = _root.Path });
        builder.Configuration.AddInMemoryCollection(Complete).AddInMemoryCollection(more.ToDictionary(one => one.Name, string? (one) => one.Value));
        builder.Services.AddMembership(builder.Configuration);
        using var host = builder.Build();
        return [.. ProblemsOf<MembershipReplicaOptions>(), .. ProblemsOf<RegistryOptions>(), .. ProblemsOf<WireSetup>()];

        IEnumerable<string> ProblemsOf<T>()
            where T : class => Record.Exception(() => host.Services.GetRequiredService<IOptions<T>>().Value) is { } refusal
            ? Assert.IsType<OptionsValidationException>(refusal).Failures
            : [];
    }
}
