using System.Net.Http.Json;
using Membership.Client;
using Membership.Queries;
using Membership.Registry.Tests.Web;
using Membership.Testing;
using Membership.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Registry.Tests.TestClusters;

/// <summary>Numbers from a range, and the ways in which a machine learns its own.</summary>
public sealed class NumberTests
{
    // The range of 100.64.0.0/10, without its two ends.
    private const uint First = 0x6440_0001;
    private const uint Last = 0x647F_FFFE;

    [Fact]
    public async Task A_machine_learns_its_moved_number()
    {
        await using var mesh = await Mesh.StartAsync(["server", "laptop"]);
        var laptop = mesh.Nodes[1];
        var member = Scope.Of(mesh.Network, laptop);
        Assert.Equal(new(7, Existing: false), (await mesh.Admin.AllocateValueAsync(member, Mesh.Address, 7, 9)).Require());
        await using var list = await PeerList.StartAsync(mesh.As(laptop), new(laptop) { Values = [Mesh.Address], IncludeSelf = true });
        await using var changes = list.ReadChangesAsync().GetAsyncEnumerator();
        await using var stream = await mesh.OpenAsync(laptop);
        Assert.Equal(("7", "7"), (await NextNumberAsync(), (string?)(await stream.NextAsync())["self"]));

        (await mesh.Admin.SetValueAsync(member, Mesh.Address, "200")).Require();
        Assert.Equal(("200", "200"), (await NextNumberAsync(), (string?)(await stream.NextChangeAsync())["self"]));
        Assert.True(changes.Current is { Added: [], Changed: [], Removed: [], Current.Count: 1 });
        Assert.Equal(new(200, Existing: true), (await mesh.Admin.AllocateValueAsync(member, Mesh.Address, 7, 9)).Require());

        // The change of a peer keeps the node itself, and a resumed stream repeats it.
        (await mesh.Admin.SetMemberTagsAsync(mesh.Network, mesh.Nodes[0], ["hub"])).Require();
        Assert.Equal(("200", null), (await NextNumberAsync(), (string?)(await stream.NextChangeAsync())["self"]));
        await using var resumed = await mesh.OpenAsync(laptop, cursor: (string)stream.Last["cursor"]!);
        Assert.Equal(("200", null), ((string?)(await resumed.NextAsync())["self"], resumed.Last["reset"]));

        async Task<string> NextNumberAsync()
        {
            Assert.True(await changes.MoveNextAsync().AsTask().WaitAsync(Wait.Limit));
            Assert.Equal(list.Self, changes.Current.Self);
            return $"{list.Self!.ValueOf(Mesh.Address, mesh.Network)}";
        }
    }

    [Fact]
    public async Task A_list_of_several_pages_has_the_node_itself()
    {
        await using var mesh = await Mesh.StartAsync([.. Enumerable.Repeat("laptop", 9)]);
        foreach (var node in mesh.Nodes) (await mesh.Admin.SetValueAsync(node.Id, "at", new string('x', 60_000))).Require();
        var selection = new PeerSelection(mesh.Nodes[0]) { Values = ["at"], IncludeSelf = true };

        foreach (var client in new[] { mesh.Admin, mesh.Cluster.Client })
        {
            var first = await client.WatchPeersAsync(selection).FirstAsync();
            Assert.Equal((8, selection.Node, 1), (first.Peers.Length, first.Self?.Node, first.Self?.Values.Length));
            Assert.Null((await client.WatchPeersAsync(selection with { IncludeSelf = false }).FirstAsync()).Self);
        }
    }

    // Each machine has its own address, and sends one request. The route sends one transaction for it.
    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_thousand_machines_that_enrol_at_once_get_distinct_numbers_in_one_commit_each()
    {
        const int Machines = 1_000;
        await using var cluster = await MembershipTestCluster.StartAsync(3);
        var (network, _) = await PeerRouteTests.CreateAsync(cluster, 1);
        (await cluster.Client.DeclareValueAsync(new(Mesh.Address) { Unique = true })).Require();
        var joinKey = await cluster.Client.CreateJoinKeyAsync(network, new() { Enrols = true, Uses = NewJoinKey.Unlimited });
        await using var service = await SignedService.StartAsync(services => services.UseMembershipTestReplica(cluster.Followers[0]), web =>
        {
            web.UseForwardedHeaders(new() { ForwardedHeaders = ForwardedHeaders.XForwardedFor | ForwardedHeaders.XForwardedProto });
            web.MapMembershipEnrolment("/enrol", AnswerAsync);
        });
        using var http = new HttpClient { BaseAddress = service.Address };
        var keys = Enumerable.Range(0, Machines).Select(_ => cluster.NewKey()).ToList();

        var numbers = await Task.WhenAll(keys.Select((_, i) => EnrolAsync(i)));

        Assert.Equal(Enumerable.Range(0, Machines).Select(i => First + (uint)i), numbers.Order());
        Assert.Equal(numbers[7], await EnrolAsync(7));
        var filter = new WatchFilter { Actions = ["node.registered", "value.set"], WithValues = true };
        var events = await cluster.Client.WatchAsync(joinKey.Revision + 1, filter).OfType<WatchedEvent>().Take(2 * Machines).ToListAsync();
        Assert.All(
            events.GroupBy(happened => happened.RequestId),
            request => Assert.Equal(["node.registered", "value.set"], request.Select(happened => happened.Action)));

        async Task<uint> EnrolAsync(int machine, int retries = 3)
        {
            var enrolment = Enrolment.Create(keys[machine], joinKey.Require().Key, cluster.Topology.ClusterId, cluster.Time.GetUtcNow());
            using var request = new HttpRequestMessage(HttpMethod.Post, "/enrol") { Content = JsonContent.Create(enrolment) };
            request.Headers.Add("X-Forwarded-For", $"10.0.{machine / 250}.{machine % 250}");
            request.Headers.Add("X-Forwarded-Proto", "https");
            using var answer = await http.SendAsync(request);

            // A slow machine sheds a part of the burst.
            if (retries > 0 && (await answer.Content.ReadAsStringAsync()).Contains("\"overloaded\"", StringComparison.Ordinal))
            {
                await Task.Delay(answer.Headers.RetryAfter!.Delta!.Value);
                return await EnrolAsync(machine, retries - 1);
            }

            Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
            return await answer.Content.ReadFromJsonAsync<uint>();
        }

        static async Task<IResult> AnswerAsync(EnrolmentContext machine)
        {
            var (_, answers) = await machine.EnrolWithAnswersAsync(
                (change, node, network) => change.AllocateValue(Scope.Of(network, node), Mesh.Address, First, Last));
            return TypedResults.Ok(((AllocatedValue)answers.Single()).Number);
        }
    }
}
