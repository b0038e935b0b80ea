using Membership.Cluster.Tests.Faults.Histories;
using Membership.Simulator.Cluster;
using Membership.State;

namespace Membership.Simulator.Actors;

/// <summary>Sends one request at a time to random replicas. It repeats a change under the same request id, as the library's client does.</summary>
internal sealed class Client(SimulatedCluster cluster, int number, Keys keys)
{
    private ulong _sequence;

    /// <summary>Makes a change, and repeats it until it has succeeded.</summary>
    public async Task<MutationResults> ChangeAsync(Mutation mutation) => await DecideAsync(mutation, Actor.Admin()) switch
    {
        { IsOk: true } done => done.Results,
        var refused => throw new InvalidOperationException($"{mutation} was refused with {refused.Code}."),
    };

    /// <summary>Repeats a change until it has succeeded or is rejected.</summary>
    public async Task<Outcome> DecideAsync(Mutation mutation, Actor actor)
    {
        var proposal = NextProposal(mutation, actor);
        while (true)
        {
            if (await ProposeAsync(proposal) is var outcome && IsDecided(outcome)) return outcome;
            await cluster.WaitAsync(10, 100);
        }
    }

    /// <summary>Repeats a linearizable read until it is answered.</summary>
    public async Task<MembershipState> ReadAsync()
    {
        while (true)
        {
            if ((await cluster.Chance.Pick(cluster.InUse).CallAsync(replica => replica.TryReadAsync())).Answer is { } state) return state;
            await cluster.WaitAsync(10, 100);
        }
    }

    /// <summary>Writes large values until the given time. Their outcomes do not matter.</summary>
    public async Task WriteBallastAsync(TimeSpan until)
    {
        while (cluster.Time.Now < until)
        {
            var value = new SetValue(Scope.Cluster, "ballast", ValueContent.FromBytes(new byte[cluster.Chance.Next(10_000, 45_000)]));
            await ProposeAsync(NextProposal(cluster.Chance.OneIn(4) ? new RunTransaction([new(value), new(value)]) : value, Actor.Admin()));
            await cluster.WaitAsync(20, 400);
        }
    }

    /// <summary>Sends a request of the history.</summary>
    public async Task<Reply> AskAsync(Request request)
    {
        if (request.IsRead)
        {
            // Readers are often down or not yet added, so they get more than their share of the reads.
            var machine = cluster.Chance.Pick(cluster.Readers.Count > 0 && cluster.Chance.OneIn(3) ? cluster.Readers : cluster.InUse);
            var read = await machine.CallAsync(replica => replica.TryReadAsync());
            if (read.Answer is not null && machine.IsReader) cluster.Trace.Count(IsChained(machine) ? "reads at chained readers" : "reads at readers");
            return read.Answer is { } state ? Translation.Read(request, state) : new(ReplyKind.NothingHappened, "no answer", null);
        }

        var actor = request.Actor == 0 ? Actor.Admin() : Actor.ForNode(new(request.Actor));
        var proposal = NextProposal(Translation.ToMutation(request, keys), actor);
        var mayHaveHappened = false;
        for (var attempts = cluster.Chance.Pick(1, 20, 20); attempts > 0; attempts--)
        {
            var outcome = await ProposeAsync(proposal);
            if (IsDecided(outcome)) return Translation.ToReply(request, outcome, $"{proposal.RequestId}");
            mayHaveHappened |= outcome.Code == Code.OutcomeUnknown;
            await cluster.WaitAsync(0, 100);
        }

        return new(mayHaveHappened ? ReplyKind.Unknown : ReplyKind.NothingHappened, "no outcome", $"{proposal.RequestId}");
    }

    /// <summary>Returns whether the state machine has decided a change.</summary>
    public static bool IsDecided(Outcome outcome) => outcome.Code is not (Code.OutcomeUnknown or Code.Unavailable or Code.NotLeader or Code.Overloaded);

    private static bool IsChained(Machine reader) => reader.Source is { } source && reader.Life is { Serves: true } life && life.Replica.Status.Source == source.Id;

    private Proposal NextProposal(Mutation mutation, Actor actor) => new(new((ulong)number + 1, ++_sequence), default, actor, mutation);

    private async Task<Outcome> ProposeAsync(Proposal proposal)
    {
        var (machine, isSent) = (cluster.Chance.Pick(cluster.InUse), false);
        var outcome = await machine.CallAsync<Outcome?>(async replica =>
        {
            isSent = true;
            return await replica.ProposeAsync(proposal);
        });
        if (outcome is { IsOk: true, Revision: var revision }) cluster.OnAcknowledged(revision);
        if (outcome is { IsOk: true } && machine.IsReader) cluster.Trace.Count("changes at readers");
        if (outcome is { Repeated: true }) cluster.Trace.Count("repeated requests");
        return outcome ?? new(isSent ? Code.OutcomeUnknown : Code.Unavailable, 0);
    }
}
