namespace Membership;

#pragma warning disable RS0030 // Callers pass a date, and this type reads no clock.

/// <summary>The time at which a membership, a node or a join key expires. The default is <see cref="Never"/>.</summary>
/// <remarks>Source: reference/time.md, expiry. A <see cref="TimeSpan"/> and a <see cref="DateTimeOffset"/> convert to an expiry.</remarks>
public readonly record struct Expiry
{
    internal Expiry(long seconds, bool isDate) => (Seconds, IsDate) = (seconds, isDate && seconds != 0);

    /// <summary>No expiry.</summary>
    public static Expiry Never => default;

    /// <summary>The seconds after the change, or the date in Unix seconds; 0 for no expiry.</summary>
    public long Seconds { get; }

    /// <summary>True when <see cref="Seconds"/> is a date.</summary>
    public bool IsDate { get; }

    /// <summary>Returns an expiry at this time after the change. The time is rounded up to whole seconds.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The time is not positive.</exception>
    public static Expiry In(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(time, TimeSpan.Zero);
        return new(((time.Ticks - 1) / TimeSpan.TicksPerSecond) + 1, isDate: false);
    }

    /// <summary>Returns an expiry at this date. The date is rounded down to whole seconds.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The date is not after the start of 1970.</exception>
    public static Expiry At(DateTimeOffset date)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(date.ToUnixTimeSeconds(), nameof(date));
        return new(date.ToUnixTimeSeconds(), isDate: true);
    }

    /// <inheritdoc cref="In"/>
    public static implicit operator Expiry(TimeSpan time) => In(time);

    /// <inheritdoc cref="At"/>
    public static implicit operator Expiry(DateTimeOffset date) => At(date);

    /// <summary>Computes the time until the end in ms, or 0 for no end. Returns false for an end that has passed or is too far away.</summary>
    internal bool TryGetTimeLeft(long now, Limits limits, out long left)
    {
        var max = limits.LifetimeMaxS * 1000L;
        left = (Math.Min(Seconds, long.MaxValue / 1000) * 1000) - (IsDate ? now : 0);
        return Seconds == 0 || (left > 0 && left <= max);
    }
}
