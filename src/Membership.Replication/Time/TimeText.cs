using System.Globalization;
using System.Text.RegularExpressions;

namespace Membership.Replication;

/// <summary>Reads durations and dates as people type them. The tool and the settings share these forms.</summary>
internal static partial class TimeText
{
    private const RegexOptions AnyCase = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    // A longer time would leave the calendar when it is added to today.
    private const long TicksMax = 1000 * 365 * TimeSpan.TicksPerDay;

    /// <summary>Reads a duration such as <c>1h30m</c>, <c>1.5h</c>, <c>30 days</c> or <c>1.06:00:00</c>. Returns null for any other text.</summary>
    public static TimeSpan? Duration(string text)
    {
        var ticks = Terms.Match(text) is { Success: true } terms
            ? terms.Groups["number"].Captures.Zip(terms.Groups["unit"].Captures, (number, unit) => NumberOf(number) * TicksOf(unit.Value)).Sum()
            : Clock.Match(text) is { Success: true } clock
                ? "dhms".Sum(unit => NumberOf(clock.Groups[$"{unit}"]) * TicksOf($"{unit}"))
                : (decimal?)null;
        return ticks <= TicksMax ? TimeSpan.FromTicks((long)ticks) : null;
    }

    /// <summary>
    /// Reads a date with an optional time, or Unix time in seconds or milliseconds. A text without a zone is in UTC, and a date alone is the start of its day.
    /// Returns null for any other text, and for a date in numbers that does not begin with its year.
    /// </summary>
    public static DateTimeOffset? Instant(string text)
    {
        text = text.Trim().ToUpperInvariant().Replace("UTC", "Z", StringComparison.Ordinal);
        if (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var unix))
            return text.Length switch { 10 => DateTimeOffset.FromUnixTimeSeconds(unix), 13 => DateTimeOffset.FromUnixTimeMilliseconds(unix), _ => null };
        return !DayAndMonth.IsMatch(text) && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time : null;
    }

    /// <summary>Returns the end of the error message for a refused text: the reason why the text is ambiguous, or nothing.</summary>
    public static string CauseOf(string text) =>
        Number.IsMatch(text) ? " (the number has no unit)"
        : MonthsOrYears.IsMatch(text) ? " (months and years differ in length, so write days)"
        : DayAndMonth.IsMatch(text) ? " (the order of day and month is ambiguous, so write year-month-day)"
        : TimeOfDay.IsMatch(text) ? " (it could be a duration or a time of day)"
        : "";

    /// <summary>Returns true for a text such as <c>18:00:00</c>, which is both a duration and an instant of today.</summary>
    public static bool IsTimeOfDay(string text) => TimeOfDay.IsMatch(text);

    [GeneratedRegex(
        @"^\s*((?<number>[0-9]{1,12}(\.[0-9]{1,9})?)\s*(?<unit>ms|milliseconds?|s|secs?|seconds?|m|mins?|minutes?|h|hrs?|hours?|d|days?|w|weeks?)\s*){1,8}$", AnyCase)]
    private static partial Regex Terms { get; }

    [GeneratedRegex(@"^\s*((?<d>[0-9]{1,6})\.)?(?<h>[0-9]{1,4}):(?<m>[0-5]?[0-9]):(?<s>[0-5]?[0-9](\.[0-9]{1,7})?)\s*$", AnyCase)]
    private static partial Regex Clock { get; }

    [GeneratedRegex(@"^\s*[0-9]+(\.[0-9]+)?\s*$", AnyCase)]
    private static partial Regex Number { get; }

    [GeneratedRegex(@"[0-9]\s*(mo|months?|y|yrs?|years?)\b", AnyCase)]
    private static partial Regex MonthsOrYears { get; }

    [GeneratedRegex(@"^\s*[0-9]{1,2}(:[0-9]{1,2}){1,2}\s*$", AnyCase)]
    private static partial Regex TimeOfDay { get; }

    // Two short numbers that belong neither to a time nor to a date that begins with its year.
    [GeneratedRegex(@"(?<![0-9:./+-])[0-9]{1,2}\s*[ ,./-]\s*[0-9]{1,2}(?![0-9:])", AnyCase)]
    private static partial Regex DayAndMonth { get; }

    private static decimal NumberOf(Capture digits) => digits.Length == 0 ? 0 : decimal.Parse(digits.ValueSpan, CultureInfo.InvariantCulture);

    private static long TicksOf(string unit) => unit.ToUpperInvariant() switch
    {
        "MS" or ['M', 'I', 'L', ..] => TimeSpan.TicksPerMillisecond,
        ['S', ..] => TimeSpan.TicksPerSecond,
        ['M', ..] => TimeSpan.TicksPerMinute,
        ['H', ..] => TimeSpan.TicksPerHour,
        ['D', ..] => TimeSpan.TicksPerDay,
        _ => 7 * TimeSpan.TicksPerDay,
    };
}
