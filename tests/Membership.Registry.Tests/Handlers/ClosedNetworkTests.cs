using System.Net;
using System.Text;
using Membership.Registry.Tests.Client;
using Membership.Registry.Tests.Web;
using Microsoft.AspNetCore.Builder;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Handlers;

/// <summary>A caller that wants a closed network never gets an open one in silence.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class ClosedNetworkTests(SharedReplica shared)
{
    private const string Create = """ "type":"create_network","node_id":1,"name":"ops" """;

    [Theory]
    [InlineData($$"""{{{Create}},"token":"sesame"}""", "join_rule")]
    [InlineData($$"""{{{Create}},"join_rule":"invite","enterprise":true,"token":"sesame"}""", "token")]
    [InlineData($$"""{{{Create}},"join_rule":"open","token":"sesame"}""", "token")]
    [InlineData("""{"type":"set_join_rule","network_id":1,"join_rule":"open","token":"sesame"}""", "token")]
    [InlineData($$"""{{{Create}},"joinRule":"token"}""", "joinRule")]
    [InlineData($$"""{{{Create}},"JOIN-RULE":"invite"}""", "JOIN-RULE")]
    [InlineData($$"""{{{Create}},"networkAdminToken":"sesame"}""", "networkAdminToken")]
    [InlineData($$"""{{{Create}},"join_rule":"open","rules":{"links":1,"cycle":"1h","pruneBy":"age"} }""", "rules.pruneBy")]
    [InlineData("""{"type":"list_networks","adminToken":"sesame"}""", "adminToken")]
    [InlineData("""{"type":"set_rbac_preassignments","network_id":1,"roles":[{"external_id":"a","externalId":"b","role":"admin"}]}""", "roles.externalId")]
    public void A_field_without_an_effect_is_refused_by_name_except_for_stock_clients(string request, string field)
    {
        var fault = Wire.Refuse(request);
        Assert.Equal((Code.InvalidArgument, field), (fault.Code, fault.Field));
        Assert.NotNull(Wire.Read(request, stock: true));
        Assert.Equal(field, Wire.Refuse($"{request[..^1]},\"request_id\":\"{new RequestId(1, 1)}\"}}", stock: true).Field);
    }

    [Fact]
    public async Task A_signed_request_with_a_misspelt_field_is_refused()
    {
        var client = shared.Host.Client();
        var owner = await client.RegisterAsync();
        var answer = await client.SignedAsync(owner, "set_network_policy", ("network_id", 1), ("description", ""), ("maxMembers", 2));
        Assert.Equal((Code.InvalidArgument, "maxMembers is not a field: write max_members"), (answer.Code, answer.Text("detail")));
    }

    [Fact]
    public async Task The_client_and_the_embedded_API_refuse_a_token_for_an_open_network()
    {
        await using var served = await ServedReplica.StartAsync(shared.Host);
        var owner = (await served.RegisterAsync()).Id;
        var closed = (await served.Admin.CreateNetworkAsync(new() { Creator = owner, Name = "stays-closed", JoinRule = JoinRule.Token, JoinToken = "sesame" })).Require();
        Assert.Equal(JoinRule.Token, closed.JoinRule);
        Assert.Equal(Code.InvalidArgument, (await served.Admin.CreateNetworkAsync(new() { Creator = owner, Name = "never", JoinToken = "sesame" })).Code);
        Assert.Equal(Code.InvalidArgument, (await served.Admin.SetJoinRuleAsync(closed.Network, JoinRule.Open, "sesame")).Code);

        var verifier = shared.Host.Secret.MakeVerifier("sesame");
        Mutation[] embedded = [new CreateNetwork { Creator = owner, Name = "never", JoinToken = verifier }, new SetJoinRule(closed.Network, JoinRule.Open, verifier)];
        foreach (var mutation in embedded) Assert.Equal(Code.InvalidArgument, (await shared.Host.Replica.ProposeAsync(mutation, Actor.Admin())).Code);
        Assert.Null(await served.Admin.FindNetworkAsync("never"));
        Assert.Equal(JoinRule.Token, (await served.Admin.GetNetworkAsync(closed.Network)).Require().JoinRule);
    }

    [Fact]
    public async Task HTTP_refuses_it_even_where_stock_clients_are_served()
    {
        await using var application = await ServedApplication.StartAsync(shared.Host, web => web.MapMembershipApi(), options =>
        {
            options.BePilotCompatible();
            options.AdminTokens.Add(AdminToken);
        });
        using var body = new StringContent(
            $$"""{{{Create}},"join_rule":"open","token":"sesame","admin_token":"{{AdminToken}}"}""", Encoding.UTF8, "application/json");
        using var answer = await application.Http.PostAsync(new Uri("/v1/create_network", UriKind.Relative), body);
        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        Assert.Contains("set join_rule to token", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }
}
