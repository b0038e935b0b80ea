using FsCheck;
using FsCheck.Fluent;
using Membership.State;
using Xunit;

namespace Membership.Tests.Properties;

/// <summary>Honest clients keep only their recent changes in the state, and no request of theirs takes effect twice.</summary>
public sealed class RepetitionProperties
{
    private const long Limit = 1 << 20;
    private const long Minute = 60_000;

    // A change may bring a session of its own.
    private const int BytesOfChange = RecordBytes.Session + 200;

    private static readonly Gen<Workload> Workloads =
        from agents in Gen.Choose(1, 6)
        from periodS in Gen.Choose(1, 200)
        from rounds in Gen.Choose(1, 90)
        from changePeriod in Gen.Choose(1, 30)
        from kept in Gen.Elements(0, 8, 64)
        from calls in Gen.Choose(0, 200)
        from hasKeys in Gen.Elements(false, true)
        select new Workload(agents, periodS, rounds, changePeriod, kept, calls, hasKeys);

    private static readonly Gen<Move> Moves = Gen.OneOf(Gen.Elements(Enum.GetValues<Move>()), Gen.Elements(Move.Renew, Move.Change, Move.Pass));

    private enum Move
    {
        Renew,
        Change,
        ChangeWithoutTime,
        ChangeWithKey,
        Copy,
        NewClient,
        Pass,
        Leap,
        Rewind,
        Restart,
        Upgrade,
    }

    [SeededProperty(30)]
    public Property The_memory_of_outcomes_follows_recent_changes() =>
        Prop.ForAll(Workloads.ToArbitrary(), workload => Assert.Empty(FaultsOf(workload, MembershipState.NewestVersion)));

    [Fact]
    public void The_workloads_find_the_faults_of_state_version_11()
    {
        var faults = Workloads.Sample(30, new Rnd(1), size: 1).SelectMany(workload => FaultsOf(workload, version: 11));

        Assert.Equal(["an honest request was refused", "outcomes outlast their requests"], faults.Distinct().Order(StringComparer.Ordinal));
    }

    [SeededProperty(60)]
    public Property No_request_takes_effect_twice_and_a_timely_copy_gets_its_answer() => Prop.ForAll(
        Gen.Zip(Moves, Gen.Choose(0, 199)).ArrayOf(120).ToArbitrary(),
        moves =>
        {
            var local = Start(nodes: 2, version: 11);
            var clients = new Client[] { new(1, id: 10, kept: 64), new(2, id: 11, kept: 2) };
            var sent = new List<Sent>();
            var lastClient = 11UL;
            foreach (var (move, n) in moves)
            {
                var client = clients[n % 2];
                var clockOfNode = n % 3 == 0 ? local.Clock + ((n - 130) * 1_000L) : local.Clock;
                if (move == Move.Renew) Send(client.Renew(clockOfNode), client);
                if (move == Move.Change) Send(client.Change(clockOfNode), client);
                if (move == Move.ChangeWithoutTime) Send(client.Change(local.Clock) with { IssuedAt = null }, client);
                if (move == Move.ChangeWithKey) Send(client.Change(local.Clock) with { RequestId = RequestId.ForKey($"{sent.Count}"), Settled = null }, client);
                if (move == Move.Copy) sent.ForEach(first => CheckCopy(local, first));
                if (move == Move.NewClient && n < 60) clients[n % 2] = new(client.Node, ++lastClient, kept: n % 5 * 16);
                if (move == Move.Pass) local.Pass(n * 500);
                if (move == Move.Leap && n < 60) local.Leap(n * 10_000);
                if (move == Move.Rewind && n < 30) local.Leap(n * -10_000);
                if (move == Move.Restart) local.Restart();
                if (move == Move.Upgrade) local.Upgrade(MembershipState.NewestVersion);
            }

            void Send(Proposal proposal, Client client)
            {
                if (local.Send(proposal) is not { IsOk: true } outcome) return;
                Assert.False(outcome.Repeated, "A new request was taken for a copy.");
                client.Settled = Math.Max(client.Settled, proposal.Settled ?? 0);
                sent.Add(new(proposal, client, outcome, local.State.Header.SessionTime));
            }
        });

    private static void CheckCopy(LocalState local, Sent first)
    {
        var proposal = first.Proposal;
        var age = local.State.Header.SessionTime - first.SessionTime;
        if (proposal.IssuedAt is null && age > 3 * Minute) return;

        var copy = local.Send(proposal);
        Assert.True(copy.Repeated || copy.Code is Code.RequestExpired or Code.RequestFromFuture or Code.RequestSettled, $"A copy has run: {copy}");
        if (age > 3 * Minute || proposal.RequestId.Sequence <= first.Client.Settled) return;

        // A later renewal stands for an earlier one, as long as that is fresh.
        var isReplaced = proposal.Mutation is RenewNode && first.Client.LastRenewal > proposal.RequestId.Sequence;
        if (!isReplaced) Assert.Equal(first.Outcome with { Repeated = true }, copy);
        else Assert.True(copy.IsOk ? copy.Revision >= first.Outcome.Revision : copy.Code != Code.RequestSettled, $"A renewal has lost its answer: {copy}");
    }

    // Agents renew and sometimes make a change. In the middle of their work, a script starts a new client for each of its calls.
    private static SortedSet<string> FaultsOf(Workload workload, uint version)
    {
        var local = Start(workload.Agents + 1, version);
        local.Pass(4 * Minute);
        var agents = Enumerable.Range(1, workload.Agents).Select(node => new Client((uint)node, id: 10, workload.Kept)).ToList();
        var changeTimes = new List<long>();
        var faults = new SortedSet<string>(StringComparer.Ordinal);
        for (var round = 0; round < workload.Rounds; round++)
        {
            foreach (var agent in agents)
            {
                Send(agent.Renew(local.Clock));
                if (round % workload.ChangePeriod == 0) Send(agent.Change(local.Clock));
            }

            for (var call = 0; round == workload.Rounds / 2 && call < workload.Calls; call++)
            {
                var change = new Client((uint)workload.Agents + 1, id: 100 + (ulong)call, workload.Kept).Change(local.Clock);
                Send(workload.HasKeys ? change with { RequestId = RequestId.ForKey($"{call}") } : change);
            }

            local.Pass(workload.PeriodS * 1_000);
        }

        return faults;

        // An outcome expires after three minutes, and its session drops it within three more. A key lasts for a day.
        void Send(Proposal proposal)
        {
            if (proposal.Mutation is not RenewNode) changeTimes.Add(proposal.RequestId.IsOfKey ? long.MaxValue : local.Clock);
            var needed = BytesOfChange * changeTimes.Count(time => time >= local.Clock - (6 * Minute));
            if (!local.Send(proposal).IsOk && needed < Limit / 8) faults.Add("an honest request was refused");
            if (local.State.Tables.Shares.Bytes > needed) faults.Add("outcomes outlast their requests");
        }
    }

    private static LocalState Start(int nodes, uint version)
    {
        var local = new LocalState(version: version);
        local.Register(nodes);
        local.Change(Enumerable.Range(1, nodes).Select(node => new SetNodeEphemeral(new((uint)node), 86_400)));
        local.SetLimit(Limit);
        return local;
    }

    private sealed record Workload(int Agents, int PeriodS, int Rounds, int ChangePeriod, int Kept, int Calls, bool HasKeys);

    private sealed record Sent(Proposal Proposal, Client Client, Outcome Outcome, long SessionTime);

    /// <summary>Numbers and settles the requests of a node as a released <c>MembershipClient</c> does.</summary>
    private sealed class Client(uint node, ulong id, int kept)
    {
        private ulong _sequence;

        public uint Node => node;

        public ulong LastRenewal { get; private set; }

        /// <summary>The highest <c>settled</c> of the requests that have run.</summary>
        public ulong Settled { get; set; }

        public Proposal Renew(long clock)
        {
            LastRenewal = _sequence + 1;
            return Next(new RenewNode(new(node)), clock);
        }

        public Proposal Change(long clock) => Next(new SetTaskExec(new(node), _sequence % 2 == 0), clock);

        private Proposal Next(Mutation mutation, long clock) => new(new(id, ++_sequence), default, Actor.ForNode(new(node)), mutation)
        {
            Settled = _sequence > (ulong)kept + 1 ? _sequence - (ulong)kept - 1 : null,
            IssuedAt = clock / 1000,
        };
    }
}
