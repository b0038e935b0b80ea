using System.Buffers;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Membership.Registry.Tests.Catalogue;
using Membership.Registry.Tests.Handlers;
using Membership.Replication.Requests;
using Membership.State;

namespace Membership.Registry.Tests.Allocations;

/// <summary>A replica that has run the <see cref="ExampleStory"/> with leased nodes in the story's network.</summary>
internal sealed class Fleet(ReplicaHost host, int size)
{
    public const long OutageMs = 300_000;

    private const uint FirstNode = 5;
    private const uint LeaseS = 86_400;

    private ulong _clients;

    /// <summary>Each entry removes so few records that even the small fleet fills its batches.</summary>
    public static Limits Limits { get; } = new() { ExpiredMax = 2, DeletedMembersMax = 2 };

    public ReplicaHost Host => host;

    public List<StoryStep> Steps { get; } = [];

    /// <summary>A plain member whose lease never runs out.</summary>
    public NodeId Survivor => new(FirstNode + (uint)size - 1);

    public static Transition Apply(MembershipState state, long time, params IEnumerable<Proposal> proposals)
    {
        var entry = new ArrayBufferWriter<byte>();
        EntryFormat.Write(entry, time, [.. proposals.Select(proposal => proposal.Encode())]);
        return StateMachine.Apply(state, state.AppliedIndex + 1, state.AppliedTerm, new(entry.WrittenMemory));
    }

    public async Task RunStoryAsync()
    {
        await ExampleStory.RunAsync(host, RecordAsync);

        // The story ends with peer rules that would hide the fleet from later queries.
        RegistryClient.Ok(await host.Client().AdminAsync("set_peer_rules", ("network_id", 1), ("pairs", new JsonArray("*:*"))));
    }

    /// <summary>Returns the state before a step, with the fleet even if the step precedes the story's network.</summary>
    public MembershipState StateBefore(StoryStep step)
    {
        var state = step.Before;
        if (state.NodeCount >= size) return state;

        // The fleet's ids follow those of the story's nodes.
        state = state.WithSkippedIds(FirstNode - 1 - (uint)state.NodeCount, networks: 0);
        return ApplyAll(state, ForEach(size, Register));
    }

    /// <summary>Returns a state in which half of the fleet has expired, and the sweep has just begun.</summary>
    public MembershipState ExpireHalf(MembershipState state)
    {
        state = ApplyAll(state, ForEach(size / 2, node => [new SetNodeEphemeral(node, Limits.EphemeralLifetimeMinS)]));
        var expiry = state.ClusterTime + (Limits.EphemeralLifetimeMinS * 1000);
        var nodes = state.NodeCount;
        while (state.ClusterTime < expiry) state = Apply(state, state.ClusterTime + Limits.RunningStepMaxMs).State;
        Assert.Equal(nodes - (size / 2), state.NodeCount);
        return state;
    }

    private static TransactionStep[] Register(NodeId node) =>
        [new RegisterNode(new(SHA256.HashData(BitConverter.GetBytes(node.Value)))), new SetNodeEphemeral(node, LeaseS)];

    private static TransactionStep[] Enrol(NodeId node) =>
        [.. Register(node), new SetMember(new(1), node, Role.Member), new SetValue(node, "endpoint", "192.0.2.1:51820")];

    private static MembershipState ApplyAll(MembershipState state, IEnumerable<Proposal> proposals)
    {
        var applied = Apply(state, state.ClusterTime, proposals);
        Assert.Equal([Code.Ok], applied.Outcomes.Select(outcome => outcome.Code).Distinct());
        return applied.State;
    }

    private async Task RecordAsync(StoryStep step)
    {
        Steps.Add(step);
        if (step.Command != "create_network") return;
        foreach (var proposal in ForEach(size, Enrol))
        {
            // This bypasses the validation of the public keys, which would take most of the test's time.
            var outcome = await CallerProposal.RunAsync(host.Replica.Engine.Proposals, proposal.Encode(), canGoElsewhere: false, default);
            Assert.Equal(Code.Ok, outcome.Code);
        }
    }

    private IEnumerable<Proposal> ForEach(int count, Func<NodeId, TransactionStep[]> stepsOf) => Enumerable.Range((int)FirstNode, count)
        .SelectMany(id => stepsOf(new((uint)id)))
        .Chunk(Limits.TransactionStepsMax)
        .Select(steps => new Proposal(new(++_clients, 1), default, Actor.Admin(), new RunTransaction([.. steps])));
}
