using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Membership;

#pragma warning disable RS0030 // Callers pass a date, and this type reads no clock.

/// <summary>The time at which a membership, a node or a join key expires. The default is <see cref="Never"/>.</summary>
/// <remarks>
/// Source: reference/time.md, expiry. A <see cref="TimeSpan"/> and a <see cref="DateTimeOffset"/> convert to an expiry. The setters exist for JSON and
/// configuration, where a missing or misspelt field must not mean "never".
/// </remarks>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
[TypeConverter(typeof(TextTypeConverter.OfExpiry))]
[MustBeBound(ErrorMessage = "The query has no {0}. To read an expiry from JSON, mark the parameter with [FromBody].")]
public readonly record struct Expiry : IJsonOnDeserialized
{
    internal Expiry(long seconds, bool isDate) => (Seconds, IsDate) = (seconds, isDate && seconds != 0);

    /// <summary>No expiry.</summary>
    public static Expiry Never => default;

    /// <summary>The seconds after the change, or the date in Unix seconds; 0 for no expiry.</summary>
    [JsonRequired]
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public long Seconds
    {
        get;
        init => (field, IsImplied) = (value, false);
    }

    /// <summary>True when <see cref="Seconds"/> is a date.</summary>
    public bool IsDate { get; init; }

    /// <summary>True for a default that no caller has stated. It is part of the value, because the configuration binder assigns every property.</summary>
    internal bool IsImplied { get; init; }

    /// <summary>Returns true for the same duration or the same date.</summary>
    public bool Equals(Expiry other) => Seconds == other.Seconds && IsDate == other.IsDate;

    /// <inheritdoc/>
    public override int GetHashCode() => (int)Seconds;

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

    /// <inheritdoc/>
    void IJsonOnDeserialized.OnDeserialized()
    {
        if (Seconds < 0 || (IsDate && Seconds == 0)) throw new JsonException("The seconds of an expiry must be positive, or 0 for no expiry.");
    }

    /// <summary>Computes the time until the end in ms, or 0 for no end. Returns false for an end that has passed or is too far away.</summary>
    internal bool TryGetTimeLeft(long now, Limits limits, out long left)
    {
        var max = limits.LifetimeMaxS * 1000L;
        left = (Math.Min(Seconds, long.MaxValue / 1000) * 1000) - (IsDate ? now : 0);
        return Seconds == 0 || (left > 0 && left <= max);
    }
}
