using Membership;
using Membership.Queries;
using Membership.Replication;
using Membership.Web;

namespace SmallRegistry;

internal sealed record ListedMember(NodeAddress Address, Role Role, IReadOnlyList<string> Tags, bool Suspended);

internal sealed record Failure(Code Code);

/// <summary>Routes that use the replica itself: mutations, outcomes and a viewer.</summary>
internal static class ReplicaRoutes
{
    public static void MapReplicaRoutes(this IEndpointRouteBuilder routes)
    {
        routes.MapPut("/nodes/{key}", async (PublicKey key, MembershipReplica replica) => Show(await replica.ProposeAsync(new RegisterNode(key), Actor.Admin())));

        routes.MapPut("/networks/{network}/members/{node}", async (NetworkId network, NodeId node, MembershipReplica replica) =>
            Show(await replica.ProposeAsync(new SetMember(network, node, Role.Member), Actor.Admin())));

        routes.MapGet("/networks/{network}/members", async (NetworkId network, MembershipReplica replica) =>
        {
            var read = await replica.TryReadAsync(network, (state, id) => new Viewer(state, Actor.Admin()).ListNodes(id));
            return read.Answer is { } members
                ? Results.Ok(members.Items.Select(member => new ListedMember(member.Address, member.Role, member.Tags, member.IsSuspended)).ToList())
                : Results.Json(new Failure(read.Code), AppJson.Default.Failure, statusCode: read.Code.ToHttpStatus());
        });
    }

    private static IResult Show(Outcome outcome) => Results.Json(outcome, AppJson.Default.Outcome, statusCode: outcome.Code.ToHttpStatus());
}
