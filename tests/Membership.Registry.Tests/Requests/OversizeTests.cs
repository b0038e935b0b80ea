using System.Collections.Immutable;
using Membership.Protocol.Requests;
using Membership.Registry.Tests.Handlers;

namespace Membership.Registry.Tests.Requests;

/// <summary>The log entry of an oversized mutation is small, and the mutation keeps its code.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class OversizeTests(SharedReplica shared)
{
    [Theory]
    [InlineData("a")]
    [InlineData("😀")]
    public async Task Each_text_and_list_is_cut(string letter)
    {
        var client = shared.Host.Client();
        var owner = await client.RegisterAsync();
        var (node, network) = (owner.Id, new NetworkId((ushort)await client.CreateAsync(owner, ("enterprise", true))));
        var text = string.Concat(Enumerable.Repeat(letter, 100_000));
        ImmutableArray<string> many = [.. Enumerable.Repeat("tag", 10_000)];
        using var key = TestNode.NewKey();
        (Mutation, Code)[] all =
        [
            (new RegisterNode(key.PublicKey, text), Code.ExternalIdInvalid),
            (new SetExternalId(node, text), Code.ExternalIdInvalid),
            (new CreateNetwork { Creator = node, Name = text }, Code.NameInvalid),
            (new RenameNetwork(network, text), Code.NameInvalid),
            (new SetNetworkPolicy { Network = network, Description = text }, Code.PolicyInvalid),
            (new SetNetworkPolicy { Network = network, AllowedPorts = [.. Enumerable.Repeat(443u, 10_000)] }, Code.PolicyInvalid),
            (new SetRbacPreassignments(network, [new("a", Role.Admin), .. Enumerable.Repeat(new PreAssignment(text, Role.Admin), 5)]), Code.ExternalIdInvalid),
            (new SetMemberTags(network, node, [text]), Code.TagInvalid),
            (new AddMemberTags(network, node, many), Code.TooManyTags),
            (new RemoveMemberTags(network, node, [text]), Code.TagInvalid),
            (new CreateJoinKey(network, 1, shared.Host.Secret.MakeVerifier("a")) { Tags = [text] }, Code.TagInvalid),
            (new DeclareValue(new(text)), Code.ValueNameInvalid),
            (new SetValue(Scope.Cluster, text, new(ValueKind.Text, "a"u8.ToArray())), Code.ValueNameInvalid),
            (new RemoveValue(Scope.Cluster, text), Code.ValueNameInvalid),
            (new AllocateValue(node, text, 1, 9), Code.ValueNameInvalid),
            (new SetPeerRules(network, new(new TagPair("a", text))), Code.TagInvalid),
        ];
        foreach (var (single, code) in all)
        {
            foreach (var mutation in new[] { single, new RunTransaction([new(single)]) })
            {
                var bytes = new Proposal(new(1, 1), default, Actor.Admin(), MutationChecks.Judge(mutation)).Encode().Length;
                Assert.Equal((single.Kind, code, true), (single.Kind, (await shared.Host.Replica.ProposeAsync(mutation, Actor.Admin())).Code, bytes < 1024));
            }
        }
    }

    [Theory]
    [InlineData("cluster_remove")]
    [InlineData("cluster_transfer")]
    public async Task An_error_does_not_repeat_a_long_replica_id(string command) =>
        Assert.Equal("replica", (await shared.Host.Client().AdminAsync(command, ("replica", new string('a', 100_000)))).Field);
}
