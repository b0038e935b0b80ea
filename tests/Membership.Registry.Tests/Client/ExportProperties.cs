using FsCheck;
using FsCheck.Fluent;
using Membership.Client;
using Membership.Testing;

namespace Membership.Registry.Tests.Client;

/// <summary>Each case builds a random network, exports it, changes it with individual commands, and rolls back by applying the export.</summary>
[Trait("Category", "Extended")]
public sealed class ExportProperties : IAsyncLifetime
{
    private static readonly NodeId[] Nodes = [.. Enumerable.Range(1, 5).Select(id => new NodeId((uint)id))];

    private static readonly Gen<TagPair> Pairs = Gen.Elements("a", "b", "c", "*").ArrayOf(2).Select(sides => new TagPair(sides[0], sides[1]));

    private static readonly Gen<Edit> Edits =
        from node in Gen.Elements(Nodes)
        from flag in Gen.Elements(true, false)
        from tags in Gen.SubListOf("a", "b", "c")
        from rules in Gen.Choose(0, 3).SelectMany(count => Pairs.ArrayOf(count)).Select(pairs => new PeerRules(pairs))
        from role in Gen.Elements(Role.Member, Role.Admin, Role.Owner)
        from rule in Gen.Elements(Enum.GetValues<JoinRule>())
        from edit in Gen.Elements<Edit>(
            new($"tag {node} with {string.Join(',', tags)}", (all, id) => all.SetMemberTags(id, node, [.. tags])),
            new($"peer rules {rules}", (all, id) => all.SetPeerRules(id, rules)),
            new($"{node} becomes {role}", (all, id) => all.SetMember(id, node, role)),
            new($"{node} leaves", (all, id) => all.LeaveNetwork(node, id)),
            new($"member {node} suspended: {flag}", (all, id) => all.SetMemberSuspended(id, node, flag)),
            new($"node {node} suspended: {flag}", (all, _) => all.SetNodeSuspended(node, flag)),
            new($"enterprise: {flag}", (all, id) => all.SetNetworkEnterprise(id, flag)),
            new($"join rule {rule}", (all, id) => all.SetJoinRule(id, rule, rule == JoinRule.Token ? "a-join-token" : null)),
            new($"limit: {flag}", (all, id) => all.SetNetworkPolicy(id, new() { MaxMembers = flag ? 5u : 0, AllowedPorts = flag ? [22] : [] })),
            new($"description {node}", (all, id) => all.SetNetworkPolicy(id, new() { Description = $"{node}" })),
            new($"policy: {flag}", (all, id) => all.SetExprPolicy(id, flag ? """{"version":1,"rules":[{}]}""" : null)),
            new($"pre-assign {role} to {node}", (all, id) => all.SetRbacPreassignments(id, [new($"user-{node}", role)])))
        select edit;

    private static readonly Gen<Rollback> Rollbacks =
        from stepsMax in Gen.Elements(1, 2, 3, 1_000)
        from departed in Gen.Elements(0, 0, 1, 2)
        from isRenamed in Gen.Elements(true, false)
        from isInterrupted in Gen.Elements(true, false)
        select new Rollback(stepsMax, departed, isRenamed, isInterrupted);

    private MembershipTestCluster _cluster = null!;

    private IMembership Admin => _cluster.Client;

    public async Task InitializeAsync()
    {
        _cluster = await MembershipTestCluster.StartAsync(1);
        foreach (var node in Nodes)
        {
            await _cluster.AddNodeAsync();
            (await Admin.SetExternalIdAsync(node, $"user-{node}")).Require();
        }
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public void An_export_restores_the_network_and_its_peers_and_the_plan_lists_each_exception() => Check.One(
        Config.QuickThrowOnFailure.WithMaxTest(Seed.Cases ?? 60).WithReplay((ulong)Seed.Value, 0x9E3779B97F4A7C15).WithQuietOnSuccess(true),
        Prop.ForAll(
            Edits.ArrayOf(10).ToArbitrary(), Gen.Elements(2, 16, 16).SelectMany(count => Edits.ArrayOf(count)).ToArbitrary(), Rollbacks.ToArbitrary(),
            (earlier, later, rollback) => Task.Run(() => CheckAsync(earlier, later, rollback)).GetAwaiter().GetResult()));

    private static string[] ContentOf(NetworkDescription network) =>
    [
        $"{network with { AllowedPorts = null, Roles = null, Members = null }} {string.Join(',', network.AllowedPorts!)} {string.Join(',', network.Roles!)}",
        .. network.Members!.Where(member => !member.IsOptional).OrderBy(member => member.Node)
            .Select(member => $"{member.Node} {member.Role} {string.Join(',', member.Tags!)}"),
    ];

    private async Task CheckAsync(Edit[] earlier, Edit[] later, Rollback rollback)
    {
        var id = (await Admin.CreateNetworkAsync(new() { Creator = Nodes[0], Name = "ops", Enterprise = true, JoinRule = JoinRule.Open })).Require().Network;
        foreach (var node in Nodes[1..]) (await Admin.JoinNetworkAsync(node, id)).Require();
        if (rollback.IsRenamed) await TagAllAsync(id, "a", "b");
        await EditAsync(id, earlier);
        var departed = await JoinAsync(id, rollback.Departed);
        var export = await Admin.ExportAsync();
        var original = await ReadPeersAsync();

        // An export does not contain the suspensions of whole nodes.
        var exempt = await Admin.EnumerateNodesAsync(id).Where(member => member.IsNodeSuspended).Select(member => member.Node).ToHashSetAsync();

        exempt.UnionWith(departed);
        foreach (var node in departed) (await Admin.DeregisterNodeAsync(node)).Require();
        if (rollback.IsRenamed) await TagAllAsync(id, "x", "y");
        await EditAsync(id, later);
        if (departed.Count > 0) export = [await SkipAsync(export[0], departed, rollback)];
        await ResumeOwnerIfRequiredAsync(id, export);
        var changed = await ReadPeersAsync();
        var plan = await RollBackAsync(export, rollback);

        var restored = await ReadPeersAsync();
        exempt.UnionWith(plan.Remarks.Where(remark => remark.Text.Contains("suspended", StringComparison.Ordinal)).Select(remark => remark.Node!.Value));
        Assert.Equal(original.Where(IsCompared), restored.Where(IsCompared));
        Assert.Equal(ContentOf(export[0]), ContentOf((await Admin.ExportAsync())[0]));
        Assert.Equal(new PeerChange(restored.Except(changed).Count(), changed.Except(restored).Count()), plan.Peers);

        (await Admin.DeleteNetworkAsync(id)).Require();
        foreach (var node in Nodes) (await Admin.SetNodeSuspendedAsync(node, suspended: false)).Require();

        // The replica drops the states that it has kept for the exports.
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(10));

        bool IsCompared((NodeId One, NodeId Other) pair) => !exempt.Contains(pair.One) && !exempt.Contains(pair.Other);
    }

    // Returns the first plan.
    private async Task<Plan> RollBackAsync(IReadOnlyList<NetworkDescription> export, Rollback rollback)
    {
        var run = new PartRecorder(Admin, Nodes);
        await run.ApplyAsync(export, rollback.StepsMax, rollback.IsInterrupted);
        run.AssertSafe();
        return run.Plans[0];
    }

    private async Task TagAllAsync(NetworkId id, string server, string laptop)
    {
        foreach (var node in Nodes) await Admin.SetMemberTagsAsync(id, node, [node == Nodes[0] ? server : laptop]);
        (await Admin.SetPeerRulesAsync(id, new(new TagPair(server, laptop)))).Require();
    }

    // A full network rejects the new nodes.
    private async Task<List<NodeId>> JoinAsync(NetworkId id, int count)
    {
        List<NodeId> joined = [];
        for (var i = 0; i < count; i++)
        {
            var node = (await Admin.RegisterNodeAsync(_cluster.NewKey().PublicKey)).Require().Node;
            if ((await Admin.SetMemberAsync(id, node, Role.Member)).IsDone) joined.Add(node);
        }

        return joined;
    }

    private async Task<NetworkDescription> SkipAsync(NetworkDescription export, List<NodeId> departed, Rollback rollback)
    {
        var error = await Assert.ThrowsAsync<PlanException>(() => MembershipPlans.MakePlanAsync(Admin, [export], prune: true, rollback.StepsMax, default));
        Assert.Equal(Code.NodeNotFound, error.Code);
        Assert.All(departed, node => Assert.Matches($@"\b{node}\b", error.Message));
        return export with { Members = [.. export.Members!.Select(member => member with { IsOptional = departed.Contains(member.Node) })] };
    }

    // A suspended node cannot become the owner, so such a plan fails as a whole.
    private async Task ResumeOwnerIfRequiredAsync(NetworkId id, IReadOnlyList<NetworkDescription> export)
    {
        if (await Record.ExceptionAsync(() => Admin.PlanAsync(export, prune: true)) is not PlanException { Code: Code.Suspended } rejected) return;
        var owner = export[0].Members!.Single(member => member.Role == Role.Owner).Node;
        Assert.Equal(owner, rejected.Place.Member);
        var resume = new Transaction().SetNodeSuspended(owner, false).SetMember(id, owner, Role.Member).SetMemberSuspended(id, owner, false);
        (await Admin.RunTransactionAsync(resume)).Require();
    }

    // A rejected edit changes nothing.
    private async Task EditAsync(NetworkId id, Edit[] edits)
    {
        foreach (var edit in edits) await Admin.RunTransactionAsync(edit.Add(new(), id));
    }

    private Task<List<(NodeId, NodeId)>> ReadPeersAsync() => PartRecorder.ReadPeersAsync(Admin, Nodes);

    private sealed record Rollback(int StepsMax, int Departed, bool IsRenamed, bool IsInterrupted);

    private sealed record Edit(string Text, Func<Transaction, NetworkId, Transaction> Add)
    {
        public override string ToString() => Text;
    }
}
