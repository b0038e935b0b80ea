using Membership.Client;
using Membership.Registry.Tests.Handlers;
using Membership.Testing;

namespace Membership.Registry.Tests.Client;

/// <summary>Applying an earlier export never undoes a kick or an expiry, and says so before it writes.</summary>
public sealed class PlanReadmissionTests
{
    private const int AuditRecordsMax = 8;

    private static readonly NetworkId Ops = new(1);
    private static readonly NodeId Owner = new(1);

    private enum Standing
    {
        Member,
        MayReturn,
        Barred,
    }

    private enum Move
    {
        Kick,
        Remove,
        Expire,
        Leave,
        Rotate,
        Lift,
        Readmit,
        Apply,
    }

    // Version 13 has no removals without join keys, so its plans rely on the audit trail.
    [Theory]
    [InlineData(14u, false)]
    [InlineData(14u, true)]
    [InlineData(13u, false)]
    public async Task No_history_lets_an_export_readmit_a_kicked_or_expired_machine(uint version, bool dropsAudit)
    {
        var random = new Random(Seed.Value);
        HashSet<(Standing, bool)> reached = [];
        for (var run = 0; run < (Seed.Cases / 20 ?? 4); run++)
        {
            await using var cluster = await StartAsync(version, dropsAudit);
            var history = await History.StartAsync(cluster, version, dropsAudit);
            for (var step = 0; step < 80; step++) await history.StepAsync(random);
            await history.ApplyAsync();
            reached.UnionWith(history.Reached);
        }

        Assert.True(reached.Count == 6 || Seed.Cases is not null, $"The plans met only {string.Join(", ", reached)}.");
    }

    [Theory]
    [InlineData(14u)]
    [InlineData(13u)]
    public async Task A_member_that_expired_during_a_hold_is_not_readmitted(uint version)
    {
        await using var host = await ReplicaHost.StartAsync(configure: options => options.Limits = options.Limits with { NewestStateVersion = version });
        await using var admin = host.Client().Handlers.CreateClient();
        var guest = (await host.Client().RegisterAsync()).Id;
        var owner = (await host.Client().RegisterAsync()).Id;
        (await admin.CreateNetworkAsync(new() { Creator = owner, Name = "ops" })).Require();
        (await admin.SetMemberAsync(Ops, guest, Role.Member)).Require();
        var export = await admin.ExportAsync();
        (await admin.SetMemberExpiryAsync(Ops, guest, TimeSpan.FromHours(1))).Require();
        host.Time.Advance(TimeSpan.FromHours(2));
        (await admin.SetValueAsync(Scope.Cluster, "tick", "1")).Require();
        Assert.Equal([owner], await MembersAsync(admin));
        Assert.Empty((await admin.GetAuditAsync(new() { Action = "network.left" })).Require().Records);

        var error = await Record.ExceptionAsync(async () => await (await admin.PlanAsync(export)).ApplyAsync());

        Assert.Equal([owner], await MembersAsync(admin));
        Assert.Equal(guest, Assert.IsType<PlanException>(error).Place.Member);
        (await admin.SetMemberAsync(Ops, guest, Role.Member)).Require();
        Assert.Empty((await admin.PlanAsync(export)).Changes);
    }

    [Fact]
    public async Task A_lift_outlasts_a_key_rotation()
    {
        await using var cluster = await StartAsync(14, dropsAudit: false);
        var (admin, node) = (cluster.Client, await cluster.AddNodeAsync());
        (await admin.CreateNetworkAsync(new() { Name = "ops", Enterprise = true })).Require();
        (await admin.SetMemberAsync(Ops, node, Role.Member)).Require();
        var export = await admin.ExportAsync();
        (await admin.KickMemberAsync(Ops, node)).Require();
        (await admin.LiftRemovalAsync(Ops, node.Key.PublicKey)).Require();
        (await admin.RotateNodeKeyAsync(node, cluster.NewKey())).Require();

        await (await admin.PlanAsync(export)).ApplyAsync();

        Assert.Equal([node.Id], await MembersAsync(admin));
    }

    [Fact]
    public async Task A_kick_between_the_plan_and_its_write_is_not_undone()
    {
        await using var cluster = await StartAsync(14, dropsAudit: false);
        var (admin, node) = (cluster.Client, await cluster.AddNodeAsync());
        (await admin.CreateNetworkAsync(new() { Name = "ops", Enterprise = true })).Require();
        var plan = await admin.PlanAsync([new("ops") { Members = [new(node)] }]);
        (await admin.SetMemberAsync(Ops, node, Role.Member)).Require();
        (await admin.KickMemberAsync(Ops, node)).Require();

        var error = await Record.ExceptionAsync(() => plan.ApplyAsync());

        Assert.Empty(await MembersAsync(admin));
        Assert.Equal(Code.ConditionFailed, Assert.IsType<MembershipRequestException>(error).Code);
    }

    private static async Task<List<NodeId>> MembersAsync(IMembership admin) => await admin.EnumerateNodesAsync(Ops).Select(member => member.Node).ToListAsync();

    private static Task<MembershipTestCluster> StartAsync(uint version, bool dropsAudit) => MembershipTestCluster.StartAsync(1, new()
    {
        ConfigureReplica = options =>
        {
            options.Limits = options.Limits with { NewestStateVersion = version };
            if (dropsAudit) options.Limits = options.Limits with { AuditRecordsMax = AuditRecordsMax };
        },
    });

    private sealed class Machine(NodeId id, PublicKey key, bool usedJoinKey)
    {
        public NodeId Id => id;

        public bool UsedJoinKey => usedJoinKey;

        public PublicKey Key { get; set; } = key;

        public Standing Standing { get; set; }
    }

    /// <summary>Random changes to one network, with a model of who may return.</summary>
    private sealed class History(MembershipTestCluster cluster, Machine[] machines, IReadOnlyList<NetworkDescription> export, uint version, bool dropsAudit)
    {
        private readonly List<string> _log = [Seed.Repeat(typeof(PlanReadmissionTests))];

        public HashSet<(Standing, bool UsedJoinKey)> Reached { get; } = [];

        private IMembership Admin => cluster.Client;

        public static async Task<History> StartAsync(MembershipTestCluster cluster, uint version, bool dropsAudit)
        {
            await cluster.AddNodeAsync();
            var (admin, nodes) = (cluster.Client, await cluster.AddNodesAsync(4));
            (await admin.CreateNetworkAsync(new() { Creator = Owner, Name = "ops", Enterprise = true })).Require();
            foreach (var node in nodes.Take(2)) (await admin.SetMemberAsync(Ops, node, Role.Member)).Require();
            var joining = (await admin.CreateJoinKeyAsync(Ops, new() { Uses = NewJoinKey.Unlimited })).Require().Key;
            var enrolling = (await admin.CreateJoinKeyAsync(Ops, new() { Uses = NewJoinKey.Unlimited, Enrols = true })).Require().Key;
            (await admin.JoinWithKeyAsync(nodes[2], joining)).Require();
            (await admin.EnrolNodeAsync(nodes[3].Key, enrolling)).Require();
            (await admin.SetMemberAsync(Ops, nodes[0], Role.Admin)).Require();
            Machine[] machines = [.. nodes.Select((node, at) => new Machine(node, node.Key.PublicKey, usedJoinKey: at >= 2))];
            return new(cluster, machines, await admin.ExportAsync(), version, dropsAudit);
        }

        public async Task StepAsync(Random random)
        {
            var machine = machines[random.Next(machines.Length)];
            Move[] moves = machine.Standing == Standing.Member
                ? [Move.Kick, Move.Remove, Move.Expire, Move.Leave, Move.Rotate]
                : [Move.Rotate, Move.Lift, Move.Readmit, Move.Apply, Move.Apply];
            var move = moves[random.Next(moves.Length)];
            _log.Add($"{move} {machine.Id}");
            await (move == Move.Apply ? ApplyAsync() : MoveAsync(machine, move));
        }

        public async Task ApplyAsync()
        {
            if (dropsAudit) await DropAuditAsync();
            var barred = machines.Where(machine => machine.Standing == Standing.Barred).Select(machine => machine.Id).ToList();
            var plan = await Admin.PlanAsync(export);
            var remarks = plan.Remarks.Where(remark => remark.Text.StartsWith("stays out", StringComparison.Ordinal));
            AssertSame("stay out", barred, remarks.Select(remark => remark.Node!.Value));
            Assert.DoesNotContain(plan.Changes, change => barred.Contains(change.Node ?? default));

            await plan.ApplyAsync();

            var members = (await MembersAsync(Admin)).Where(node => node != Owner);
            AssertSame("are members", machines.Select(machine => machine.Id).Except(barred), members);
            Reached.UnionWith(machines.Select(machine => (machine.Standing, machine.UsedJoinKey)));
            foreach (var machine in machines.Where(machine => machine.Standing == Standing.MayReturn)) machine.Standing = Standing.Member;
        }

        private async Task MoveAsync(Machine machine, Move move)
        {
            switch (move)
            {
                case Move.Kick:
                    (await Admin.KickMemberAsync(Ops, machine.Id)).Require();
                    machine.Standing = Standing.Barred;
                    break;
                case Move.Remove:
                    (await Admin.LeaveNetworkAsync(machine.Id, Ops)).Require();
                    machine.Standing = Standing.Barred;
                    break;
                case Move.Expire:
                    (await Admin.SetMemberExpiryAsync(Ops, machine.Id, TimeSpan.FromMinutes(1))).Require();
                    await cluster.AdvanceAsync(TimeSpan.FromMinutes(2));
                    machine.Standing = Standing.Barred;
                    break;
                case Move.Leave:
                    (await Admin.As(Actor.ForNode(machine.Id)).LeaveNetworkAsync(machine.Id, Ops)).Require();
                    machine.Standing = Standing.MayReturn;
                    break;
                case Move.Rotate:
                    var key = cluster.NewKey();
                    (await Admin.RotateNodeKeyAsync(machine.Id, key)).Require();
                    machine.Key = key.PublicKey;
                    break;
                case Move.Lift:
                    var lifted = (await Admin.LiftRemovalAsync(Ops, machine.Key)).Require();
                    if (machine.Standing == Standing.Barred) Assert.Equal(machine.UsedJoinKey || version >= 14, lifted.Existing);
                    if (lifted.Existing) machine.Standing = Standing.MayReturn;
                    break;
                default:
                    (await Admin.SetMemberAsync(Ops, machine.Id, Role.Member)).Require();
                    machine.Standing = Standing.Member;
                    break;
            }
        }

        private async Task DropAuditAsync()
        {
            var filler = new Transaction();
            for (var i = 0; i < 2 * AuditRecordsMax; i++) filler.SetTaskExec(machines[0].Id, i % 2 == 0);
            (await Admin.RunTransactionAsync(filler)).Require();
            Assert.Empty(await Admin.EnumerateAuditAsync(new() { Network = Ops }).ToListAsync());
        }

        private void AssertSame(string what, IEnumerable<NodeId> expected, IEnumerable<NodeId> actual)
        {
            var (wanted, found) = (string.Join(',', expected.Order()), string.Join(',', actual.Order()));
            Assert.True(wanted == found, $"[{found}] {what}, expected [{wanted}], after: {string.Join("; ", _log)}");
        }
    }
}
