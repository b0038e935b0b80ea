using System.Net;
using System.Text.Json.Nodes;
using Membership.Client;
using Membership.Registry.Tests.Handlers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Registry.Tests.Web;

/// <summary>A list that a route returns fails only while it is serialized, after the handler has ended.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class ReturnedListTests(SharedReplica shared)
{
    [Fact]
    public async Task A_returned_list_of_a_missing_network_gives_problem_details()
    {
        var admin = shared.Host.Client().Handlers.CreateClient();
        await using var host = await ServedApplication.StartAsync(shared.Host, Map, add: services => services
            .AddSingleton(Delayed()).AddControllers().AddApplicationPart(typeof(ReturnedListController).Assembly));

        foreach (var path in new[] { "/route", "/group/delayed", "/group/nested", "/controller" })
        {
            using var response = await host.GetAsync(path);
            Assert.Equal((path, HttpStatusCode.NotFound), (path, response.StatusCode));
            Assert.Equal("network_not_found", (string?)JsonNode.Parse(await response.Content.ReadAsStringAsync())!["code"]);
        }

        void Map(WebApplication web)
        {
            web.MapGet("/route", Missing).WithMembershipProblems();
            web.MapControllers().WithMembershipProblems();
            var group = web.MapGroup("/group").WithMembershipProblems();
            group.MapGet("/delayed", Delayed);
            group.MapGet("/nested", () => new { Members = Delayed() });
        }

        IAsyncEnumerable<MemberInfo> Missing() => admin.EnumerateNodesAsync(new NetworkId(60_000));

        // On a follower, the first page takes a round trip to the leader.
        async IAsyncEnumerable<MemberInfo> Delayed()
        {
            await Task.Delay(20);
            await foreach (var member in Missing()) yield return member;
        }
    }
}

/// <summary>Returns the list that <see cref="ReturnedListTests"/> has registered.</summary>
public sealed class ReturnedListController(IAsyncEnumerable<MemberInfo> members) : ControllerBase
{
    [HttpGet("/controller")]
    public IAsyncEnumerable<MemberInfo> Get() => members;
}
