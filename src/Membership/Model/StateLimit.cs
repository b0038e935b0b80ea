namespace Membership;

/// <summary>The limits of the state's size. The leader takes them from the options of the voters. The default value limits nothing.</summary>
/// <param name="BytesMax">The size at which the state stops growing; 0 for no limit.</param>
/// <param name="CallerBytesMax">The greatest size of the values that one node or one network's admin token has set; 0 for no limit.</param>
public readonly record struct StateLimit(long BytesMax, long CallerBytesMax)
{
    /// <summary>The highest value of both limits: 1 PiB.</summary>
    public const long Highest = 1L << 50;
}
