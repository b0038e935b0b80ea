using Membership.Client;
using Membership.Queries;
using Membership.Registry.Tests.Handlers;

namespace Membership.Registry.Tests.Client;

/// <summary>A host names the person that it acts for, and finds a person's nodes.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class PeopleTests(SharedReplica shared)
{
    private const string Person = "<b>\"Zoë\"</b>";

    public static TheoryData<Way> Ways => [Way.Embedded, Way.Remote];

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task The_name_is_in_the_audit_trail_and_in_the_events_of_admins_only(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var (network, owner) = await at.CreateAsync();
        var (host, name) = (at.Admin.OnBehalfOf(Person), Entrance.NewName());
        (await at.Admin.DeclareValueAsync(new(name) { Quiet = true })).Require();

        var from = (await host.WithIdempotencyKey(name).RenameNetworkAsync(network, name)).Revision;
        (await host.WithAuditReason("ticket 7").RunTransactionAsync(new Transaction().SetValue(network, name, "allow all"))).Require();

        var records = await at.Admin.EnumerateAuditAsync(new() { Network = network, FromRevision = from }).ToListAsync();
        Assert.Equal(["network.renamed", "request.recorded"], records.Select(record => record.Action));
        Assert.All(records, record => Assert.Equal(Person, record.Attributes["on_behalf_of"]));
        Assert.Equal(["ticket 7", name], [records[1].Attributes["audit_reason"], records[1].Attributes["name"]]);
        Assert.Equal(Person, (await FirstEventAsync(at.Admin)).OnBehalfOf);
        Assert.Equal(("network.renamed", null), await FirstEventAsync(at.As(owner)) is var seen ? (seen.Action, seen.OnBehalfOf) : default);

        async Task<WatchedEvent> FirstEventAsync(IMembership viewer) => (WatchedEvent)await viewer.WatchAsync(from, new() { Network = network }).FirstAsync();
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_request_without_an_event_has_an_audit_record_that_a_plain_watch_does_not_get(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var (network, owner) = await at.CreateAsync();
        var (host, from) = (at.Admin.OnBehalfOf(Person), (await at.Admin.GetNetworkAsync(network)).Revision + 1);
        var waiting = FirstActionAsync([]);

        (await host.SetMemberAsync(network, owner.Id, Role.Owner)).Require();
        Assert.Equal("request.recorded", await FirstActionAsync(["request.recorded"]));
        (await host.SetValueAsync(network, "rules", "allow all")).Require();

        Assert.Equal(["value.set", "value.set"], [await waiting, await FirstActionAsync([])]);
        var records = await at.Admin.EnumerateAuditAsync(new() { Network = network, FromRevision = from }).ToListAsync();
        Assert.Equal(["request.recorded", "value.set"], records.Select(record => record.Action));

        async Task<string> FirstActionAsync(string[] actions) =>
            ((WatchedEvent)await at.Admin.WatchAsync(from, new() { Network = network, Actions = [.. actions] }).FirstAsync()).Action;
    }

    [Theory]
    [InlineData(Way.Embedded, Code.Ok)]
    [InlineData(Way.Remote, Code.AdminRequired)]
    public async Task The_host_names_a_person_for_a_node_and_a_node_itself_cannot(Way way, Code expected)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var ((network, _), node) = (await at.CreateAsync(), await at.RegisterAsync());

        Assert.Equal(expected, (await at.As(node).OnBehalfOf(Person).JoinNetworkAsync(node.Id, network)).Code);
        Assert.False((await at.As(node).OnBehalfOf("admin").DeleteNetworkAsync(network)).IsDone);
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_wrong_name_is_refused(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        Assert.Throws<ArgumentException>(() => at.Admin.OnBehalfOf(""));
        foreach (var name in new[] { "a\nb", new('x', 257) })
        {
            var outcome = await at.Admin.OnBehalfOf(name).RegisterNodeAsync(TestNode.NewKey().PublicKey);
            Assert.Equal("on_behalf_of", Assert.IsType<Rejected<NodeRegistration>>(outcome).Field);
        }
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task An_exact_selection_tells_the_case_of_letters_apart(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var name = Entrance.NewName();
        foreach (var id in new[] { $"{name}Ab", $"{name}aB" }) (await at.Admin.RegisterNodeAsync(TestNode.NewKey().PublicKey, id)).Require();
        var selection = new NodeSelection(ExternalId: $"{name}aB");

        Assert.Equal(2, await at.Admin.EnumerateNodesAsync(selection with { Exact = false }).CountAsync());
        Assert.Equal($"{name}aB", (await at.Admin.EnumerateNodesAsync(selection).SingleAsync()).ExternalId);
    }

    [Fact]
    public void The_exception_of_each_code_states_a_rule_and_a_remedy()
    {
        foreach (var code in Enum.GetValues<Code>().Where(code => code != Code.Ok))
        {
            var message = Assert.Throws<MembershipRequestException>(() => ClientOutcome.Rejected<int>(code).Require()).Message;
            Assert.Matches($@"^The request failed with {code.ToName()}\. .+: .+\.$", message);
            Assert.DoesNotContain(CodeTable.Row(null).Remedy, message, StringComparison.Ordinal);
        }
    }
}
