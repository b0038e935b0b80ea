namespace Membership.Registry.Tests.Allocations;

/// <summary>Counts the bytes that one call allocates. It uses per-thread counters, so parallel tests do not affect the result.</summary>
internal sealed class AllocationMeter
{
    // The runtime reports whenever a thread enters or leaves the call's execution context, so the count follows the call across awaits.
    private static readonly AsyncLocal<AllocationMeter?> Current = new(OnSwitch);

    [ThreadStatic]
    private static long _atLastSwitch;

    private long _bytes;

    public static async Task<(long Bytes, Code Code)> MeasureAsync(Func<Task<Code>> call)
    {
        var meter = new AllocationMeter();
        Current.Value = meter;
        var code = await call().ConfigureAwait(false);
        Current.Value = null;
        return (Interlocked.Read(ref meter._bytes), code);
    }

    private static void OnSwitch(AsyncLocalValueChangedArgs<AllocationMeter?> change)
    {
        var now = GC.GetAllocatedBytesForCurrentThread();
        if (change.PreviousValue is { } meter) Interlocked.Add(ref meter._bytes, now - _atLastSwitch);
        _atLastSwitch = now;
    }
}
