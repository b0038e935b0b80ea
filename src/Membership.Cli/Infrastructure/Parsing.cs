using System.CommandLine.Parsing;
using System.Globalization;
using Membership.Replication;

namespace Membership.Cli.Infrastructure;

/// <summary>Turns words of the command line into values. The error for a wrong word names the expected form.</summary>
internal static class Parsing
{
    /// <summary>Returns a parser for an argument or option with one word.</summary>
    /// <param name="read">Reads the word; returns null for a wrong word.</param>
    /// <param name="expected">The expected form, for the error <c>'WORD' is not …</c>.</param>
    public static Func<ArgumentResult, T?> Of<T>(Func<string, T?> read, string expected) => result =>
    {
        if (OnlyWordOf(result) is not { } word) return default;
        if (read(word) is { } value) return value;
        result.AddError($"'{word}' is not {expected}");
        return default;
    };

    /// <inheritdoc cref="Of{T}(Func{string,T},string)"/>
    public static Func<ArgumentResult, T> Of<T>(Func<string, T?> read, string expected)
        where T : struct => result =>
    {
        if (OnlyWordOf(result) is not { } word) return default;
        if (read(word) is { } value) return value;
        result.AddError($"'{word}' is not {expected}");
        return default;
    };

    /// <summary>Returns a parser for an option that can be repeated. Each word is a key and a value, such as <c>11=4</c>.</summary>
    /// <param name="readKey">Reads the part before the first equals sign; returns null for a wrong part.</param>
    /// <param name="readValue">Reads the part after it.</param>
    /// <param name="expected">The expected form, for the error <c>'WORD' is not …</c>.</param>
    public static Func<ArgumentResult, IReadOnlyDictionary<TKey, TValue>?> OfPairs<TKey, TValue>(
        Func<string, TKey?> readKey, Func<string, TValue?> readValue, string expected)
        where TKey : struct
        where TValue : struct => result =>
    {
        var pairs = new Dictionary<TKey, TValue>();
        foreach (var word in result.Tokens.Select(token => token.Value))
        {
            if (word.Split('=', 2) is not [var left, var right] || readKey(left) is not { } key || readValue(right) is not { } value)
                result.AddError($"'{word}' is not {expected}");
            else if (!pairs.TryAdd(key, value))
                result.AddError($"'{word}' is the second value for {left}");
        }

        return pairs;
    };

    /// <summary>Reads a number of decimal digits only.</summary>
    public static T? Number<T>(string word)
        where T : struct, System.Numerics.IBinaryInteger<T> =>
        T.TryParse(word, NumberStyles.None, NumberFormatInfo.InvariantInfo, out var number) ? number : null;

    /// <summary>Returns a parser for a duration or a date. The error for an ambiguous word names the cause.</summary>
    /// <typeparam name="T">The type of the argument or option.</typeparam>
    /// <param name="read">Reads the word; returns null for a wrong word.</param>
    /// <param name="expected">The expected form, for the error <c>'WORD' is not …</c>.</param>
    public static Func<ArgumentResult, T?> OfTime<T>(Func<string, T?> read, string expected)
        where T : struct => result => Of<T?>(read, expected + TimeText.CauseOf(result.Tokens[0].Value))(result);

    /// <summary>Reads a time from 1 ms to 1 day.</summary>
    public static TimeSpan? Duration(string word) => TimeText.Duration(word) is { TotalMilliseconds: >= 1, TotalDays: <= 1 } time ? time : null;

    /// <summary>Reads a time of a second or more.</summary>
    public static TimeSpan? Lifetime(string word) => TimeText.Duration(word) is { TotalSeconds: >= 1 } time ? time : null;

    /// <summary>Reads <c>never</c>, a lifetime, or a date with its year.</summary>
    public static Expiry? Expiry(string word)
    {
        if (word.Equals("never", StringComparison.OrdinalIgnoreCase)) return Membership.Expiry.Never;
        if (TimeText.IsTimeOfDay(word)) return null;
        if (Lifetime(word) is { } time) return time;
        var hasYear = Enumerable.Range(0, Math.Max(0, word.Length - 3)).Any(at => word[at..(at + 4)].All(char.IsAsciiDigit));
        return hasYear && TimeText.Instant(word) is { } date && date.ToUnixTimeSeconds() > 0 ? Membership.Expiry.At(date) : null;
    }

    /// <summary>Reads a date, a time of today, or a duration before now.</summary>
    public static DateTimeOffset? Moment(string word) => TimeText.Instant(word) ?? DateTimeOffset.UtcNow - TimeText.Duration(word);

    /// <summary>Splits a list at its commas.</summary>
    public static string[] List(string? word) => word?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];

    // The parser accepts a repeated option if its type is a list.
    private static string? OnlyWordOf(ArgumentResult result)
    {
        if (result.Tokens is [var only]) return only.Value;
        result.AddError($"{(result.Parent as OptionResult)?.Option.Name ?? result.Argument.Name} takes one value, so separate the items with commas");
        return null;
    }
}
