using Membership.Simulator.Cluster;
using Membership.Testing.Transport;

namespace Membership.Simulator.Actors;

/// <summary>Gives each direction of a link a state of its own, which lasts until the links are mended.</summary>
internal sealed class LastingLinks(SimulatedCluster cluster)
{
    private const int DocumentedBytesPerSecond = 1_000_000;

    private readonly List<Action> _faults = [];

    private enum State
    {
        Cut,
        Firewalled,
        Lossy,
        Slow,
    }

    private LinkFaults Links => cluster.Network.Links;

    /// <summary>Draws the states of all links of a machine. Returns whether one of them is slow.</summary>
    /// <remarks>Few states and a common choice for all links are frequent, because independent draws would rarely leave a fault alone.</remarks>
    public bool Draw(Machine machine, IEnumerable<Machine> voters)
    {
        var chance = cluster.Chance;
        var known = Enum.GetValues<State>().Where(state => state != State.Slow || cluster.Setting.HasPatientClients).ToArray();
        var states = chance.GetItems(known, chance.Pick(1, 1, 2, 4));
        var kinds = chance.GetItems([Traffic.All, Traffic.All, Traffic.Peers, Traffic.Raft], chance.Pick(1, 1, 3));
        var (isCommon, isSlow) = (chance.OneIn(2), false);
        var (outgoing, incoming) = chance.Pick((true, false), (false, true), (true, true));
        var links = voters.Where(other => other != machine).SelectMany(other => new[] { (From: machine, To: other), (From: other, To: machine) });
        foreach (var (from, to) in links.Where(link => isCommon ? link.From == machine ? outgoing : incoming : chance.OneIn(2)))
        {
            var (state, traffic, rate) = (chance.Pick(states), chance.Pick(kinds), (long)Math.Pow(10, 3 + 3 * chance.NextDouble()));
            isSlow |= state == State.Slow;
            cluster.Trace.Count($"lasting {state.ToString().ToLowerInvariant()} links");
            cluster.Trace.Write("LASTING", $"{from} to {to}: {state}, {(state == State.Slow ? $"{rate} bytes a second" : traffic)}");
            Begin(state switch
            {
                State.Cut => () => Links.Cut(from.Id, to.Id, traffic),
                State.Firewalled => () => Links.Block(from.Id, to.Id, traffic),
                State.Lossy => () => Links.LoseLargePackets(from.Id, to.Id, traffic),
                _ => () => Links.Throttle(from.Id, to.Id, rate),
            });
        }

        return isSlow;
    }

    /// <summary>Gives all links the slowest speed that the manual calls sufficient.</summary>
    public void ThrottleAll(IReadOnlyList<Machine> voters)
    {
        foreach (var from in voters)
        {
            foreach (var to in voters) Links.Throttle(from.Id, to.Id, DocumentedBytesPerSecond);
        }
    }

    public void Separate(Machine one, Machine other)
    {
        Links.Cut(one.Id, other.Id);
        Links.Cut(other.Id, one.Id);
    }

    /// <summary>Causes the drawn faults again, after all links were mended.</summary>
    public void Restore() => _faults.ForEach(begin => begin());

    private void Begin(Action fault)
    {
        _faults.Add(fault);
        fault();
    }
}
