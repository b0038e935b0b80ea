using Membership;
using Membership.Client;
using Microsoft.AspNetCore.Mvc;

namespace SmallRegistry;

internal sealed record NewTeam(string Name, NodeId Owner, NodeId[] Members);

internal sealed record CreatedTeam(NetworkId Network);

/// <summary>A team is a network that appears with all its members, or not at all.</summary>
internal static class Teams
{
    private const int MembersMax = 999;

    public static async Task<IResult> CreateAsync(NewTeam team, [FromHeader(Name = "Idempotency-Key")] Guid? key, IMembership membership)
    {
        if (team.Members.Length > MembersMax) return Results.BadRequest($"A new team has at most {MembersMax} further members.");

        var all = new Transaction();
        var network = all.CreateNetwork(new() { Creator = team.Owner, Name = team.Name });
        foreach (var member in team.Members) all.SetMember(network, member, Role.Member);

        // With a key, a caller that missed the answer can send the request again, to any replica.
        var once = key is null ? membership : membership.WithIdempotencyKey($"{key}");
        return Results.Ok(new CreatedTeam((await once.RunTransactionAsync(all)).Require().IdOf(network)));
    }
}
