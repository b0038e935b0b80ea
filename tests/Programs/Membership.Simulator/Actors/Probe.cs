using Membership.Simulator.Cluster;
using Membership.Simulator.World;

namespace Membership.Simulator.Actors;

/// <summary>Changes and reads at one replica again and again, to show whether that replica serves.</summary>
/// <param name="machine">The machine of the replica.</param>
/// <param name="session">A session that no other client uses.</param>
internal sealed class Probe(Machine machine, ulong session)
{
    // This change succeeds in every state version. The version does not rise while a voter is missing.
    private static readonly DeregisterNode Change = new(new(4_000_000));

    private readonly SimulatedCluster _cluster = machine.Cluster;
    private TimeSpan _changedAt;
    private TimeSpan _readAt;

    public Machine Machine => machine;

    /// <summary>Returns whether a change and a read that both began after a time have succeeded.</summary>
    public bool HasServedSince(TimeSpan time) => _changedAt >= time && _readAt >= time;

    /// <summary>Runs until a task has completed.</summary>
    /// <exception cref="ViolationException">A read has missed an acknowledged change.</exception>
    public Task RunAsync(Task until) => Task.WhenAll(ChangeAsync(until), ReadAsync(until));

    private async Task ChangeAsync(Task until)
    {
        for (var sequence = 1UL; !until.IsCompleted; sequence++)
        {
            var (begun, proposal) = (_cluster.Time.Now, new Proposal(new(session, sequence), default, Actor.Admin(), Change));
            if (await machine.CallAsync<Outcome?>(async replica => await replica.ProposeAsync(proposal)) is { IsOk: true } outcome)
            {
                _changedAt = begun;
                _cluster.OnAcknowledged(outcome.Revision);
            }

            await _cluster.WaitAsync(100, 1_500);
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
