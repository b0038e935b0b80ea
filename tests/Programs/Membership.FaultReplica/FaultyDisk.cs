using Membership.Replication.Storage;

namespace Membership.FaultReplica;

/// <summary>Turns orders into faults of the log's disk.</summary>
internal sealed class FaultyDisk
{
    // The Linux errors "No space left on device" and "Input/output error", as .NET reports them.
    private const int NoSpace = 28;
    private const int InputOutput = 5;

    private static readonly TimeSpan Gap = TimeSpan.FromMilliseconds(1);

    private readonly Lock _gate = new();
    private int _orders;

    /// <summary>The log checks these faults before each write.</summary>
    public DiskFaults Faults { get; } = new();

    /// <summary>Changes the state of the disk.</summary>
    /// <param name="state">The new state, as named in the order.</param>
    /// <param name="delayMs">The delay of writes to a slow disk.</param>
    public void Apply(string state, int delayMs)
    {
        lock (_gate) Change(state, delayMs);
    }

    private void Change(string state, int delayMs)
    {
        _orders++;
        Faults.Release();
        switch (state)
        {
            case "ok":
                break;
            case "stall":
                Faults.Hang();
                break;
            case "slow":
                _ = SlowDownAsync(TimeSpan.FromMilliseconds(delayMs), _orders);
                break;
            case "full":
                Faults.Fail(new IOException("No space left on device", NoSpace));
                break;
            case "broken":
                Faults.Fail(new IOException("Input/output error", InputOutput));
                break;
            default:
                throw new FormatException($"Not a state of a disk: {state}");
        }
    }

    // Slows the disk down until the next order.
    private async Task SlowDownAsync(TimeSpan delay, int order)
    {
        while (IfStill(order, Faults.Hang))
        {
            await Task.Delay(delay);
            if (!IfStill(order, Faults.Release)) return;
            await Task.Delay(Gap);
        }
    }

    private bool IfStill(int order, Action act)
    {
        lock (_gate)
        {
            if (_orders != order) return false;
            act();
            return true;
        }
    }
}
