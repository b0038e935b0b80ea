using Membership.Simulator.Cluster;
using Membership.Simulator.World;

namespace Membership.Simulator.Actors;

/// <summary>Changes and reads at one replica again and again, to show whether that replica serves.</summary>
/// <param name="machine">The machine of the replica.</param>
/// <param name="session">A session that no other client uses.</param>
/// <param name="bytesMax">The size of the largest change; 0 for small changes only.</param>
internal sealed class Probe(Machine machine, ulong session, int bytesMax)
{
    private const int LargeBytesMin = 2_000;

    private readonly SimulatedCluster _cluster = machine.Cluster;
    private TimeSpan _changedAt;
    private TimeSpan _readAt;
    private TimeSpan _largeAt;
    private ulong _sequence;

    /// <summary>A change that succeeds in every state version. The version does not rise while a voter is missing.</summary>
    public static DeregisterNode Change { get; } = new(new(4_000_000));

    public Machine Machine => machine;

    /// <summary>The size of the largest change; 0 for small changes only.</summary>
    public int BytesMax { get; set; } = bytesMax;

    /// <summary>Returns whether a change and a read that both began after a time have succeeded.</summary>
    public bool HasServedSince(TimeSpan time) => _changedAt >= time && _readAt >= time;

    /// <summary>Returns whether a large change that began after a time was committed, or whether this probe sends none.</summary>
    public bool HasCommittedLargeSince(TimeSpan time) => BytesMax == 0 || _largeAt >= time;

    /// <summary>Returns a change of this size. Its network does not exist, so it is refused, but only after a majority has stored it.</summary>
    public static RunTransaction Ballast(int bytes) =>
        new([.. new byte[bytes].Chunk(60_000).Select(part => new TransactionStep(new SetValue(new NetworkId(60_000), "b", ValueContent.FromBytes(part))))]);

    /// <summary>Runs until a task has completed.</summary>
    /// <exception cref="ViolationException">A read has missed an acknowledged change.</exception>
    public Task RunAsync(Task until) => Task.WhenAll(ChangeAsync(until), ReadAsync(until), SendLargeAsync(until));

    private async Task ChangeAsync(Task until)
    {
        while (!until.IsCompleted)
        {
            var (begun, proposal) = (_cluster.Time.Now, new Proposal(new(session, ++_sequence), default, Actor.Admin(), Change));
            if (await machine.CallAsync<Outcome?>(async replica => await replica.ProposeAsync(proposal)) is { IsOk: true } outcome)
            {
                _changedAt = begun;
                _cluster.OnAcknowledged(outcome.Revision);
            }

            await _cluster.WaitAsync(100, 1_500);
        }
    }

    // Half of the sizes are near the largest one. The others are spread evenly over the orders of magnitude.
    private async Task SendLargeAsync(Task until)
    {
        while (BytesMax > 0 && !until.IsCompleted)
        {
            await _cluster.WaitAsync(0, 1_000);
            var share = _cluster.Chance.NextDouble();
            var bytes = (int)(_cluster.Chance.OneIn(2) ? BytesMax * (1 - share / 10) : LargeBytesMin * Math.Pow((double)BytesMax / LargeBytesMin, share));
            var (begun, proposal) = (_cluster.Time.Now, new Proposal(new(session, ++_sequence), default, Actor.Admin(), Ballast(bytes)));
            var answer = await machine.CallAsync<Outcome?>(async replica => await replica.ProposeAsync(proposal));
            if (answer is { } outcome && Client.IsDecided(outcome)) _largeAt = begun;
            await _cluster.WaitAsync(500, 1_000);
        }
    }

    private async Task ReadAsync(Task until)
    {
        while (!until.IsCompleted)
        {
            var (begun, acknowledged) = (_cluster.Time.Now, 0UL);
            var read = await machine.CallAsync(replica =>
            {
                acknowledged = _cluster.AcknowledgedRevision;
                return replica.TryReadAsync();
            });
            if (read.Answer is { Revision: var revision })
            {
                if (revision < acknowledged) throw new ViolationException($"{machine} has read revision {revision} after revision {acknowledged} was acknowledged.");
                _readAt = begun;
            }

            await _cluster.WaitAsync(100, 1_000);
        }
    }
}
