using System.Text.Json.Nodes;
using PilotFront.Old;
using Xunit;

namespace Membership.EndToEnd.Front;

/// <summary>The proofs that the front keeps for the old registry.</summary>
public sealed class JoinProofTests
{
    [Fact]
    public async Task Unused_proofs_give_way_to_new_ones()
    {
        using var proofs = new JoinProofs();
        for (var node = 1u; node <= 20_000; node++) proofs.Add(new(1), new(node), Request("older"));

        // A full cache makes room in the background.
        var found = await Wait.ForAsync(
            () =>
            {
                proofs.Add(new(2), new(7), Request("newer"));
                return Task.FromResult(proofs.Find(new(2), new(7)));
            },
            proof => proof is not null,
            "the new proof");
        Assert.Equal(new JoinProof("newer", ""), found);
        proofs.Remove(new(2), new(7));
        Assert.Null(proofs.Find(new(2), new(7)));
    }

    private static JsonObject Request(string token) => new() { ["type"] = "join_network", ["token"] = token };
}
