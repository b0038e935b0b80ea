using System.CommandLine.Parsing;
using System.Globalization;

namespace Membership.Cli.Infrastructure;

/// <summary>Turns words of the command line into values. The error for a wrong word names the expected form.</summary>
internal static class Parsing
{
    /// <summary>Returns a parser for an argument or option with one word.</summary>
    /// <param name="read">Reads the word; returns null for a wrong word.</param>
    /// <param name="expected">The expected form, for the error <c>'WORD' is not …</c>.</param>
    public static Func<ArgumentResult, T?> Of<T>(Func<string, T?> read, string expected) => result =>
    {
        var word = result.Tokens.Single().Value;
        if (read(word) is { } value) return value;
        result.AddError($"'{word}' is not {expected}");
        return default;
    };

    /// <inheritdoc cref="Of{T}(Func{string,T},string)"/>
    public static Func<ArgumentResult, T> Of<T>(Func<string, T?> read, string expected)
        where T : struct => result =>
    {
        var word = result.Tokens.Single().Value;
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

    /// <summary>Reads a time from 1 ms to 1 day, such as <c>500ms</c>, <c>10s</c>, <c>2m</c> or <c>1h</c>.</summary>
    public static TimeSpan? Duration(string word) => Span(word) is { } time && time <= TimeSpan.FromDays(1) ? time : null;

    /// <summary>Reads a time of a second or more, such as <c>90s</c>, <c>8h</c> or <c>30d</c>.</summary>
    public static TimeSpan? Lifetime(string word) => Span(word) is { } time && time >= TimeSpan.FromSeconds(1) ? time : null;

    /// <summary>Reads <c>never</c>, a lifetime, or a date. A date without a zone is in UTC.</summary>
    public static Expiry? Expiry(string word)
    {
        if (word == "never") return Membership.Expiry.Never;
        if (Lifetime(word) is { } time) return time;
        string[] forms = ["yyyy-MM-dd", "yyyy-MM-ddTHH:mmK", "yyyy-MM-ddTHH:mm:ss.FFFFFFFK", "yyyy-MM-dd HH:mm:ssK"];
        var isDate = DateTimeOffset.TryParseExact(word, forms, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var date);
        return isDate && date.ToUnixTimeSeconds() > 0 ? Membership.Expiry.At(date) : null;
    }

    /// <summary>Splits a list at its commas.</summary>
    public static string[] List(string? word) => word?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];

    private static TimeSpan? Span(string word)
    {
        var digits = word.TakeWhile(char.IsAsciiDigit).Count();
        if (Number<uint>(word[..digits]) is not { } number) return null;
        TimeSpan? time = word[digits..] switch
        {
            "ms" => TimeSpan.FromMilliseconds(number),
            "s" => TimeSpan.FromSeconds(number),
            "m" => TimeSpan.FromMinutes(number),
            "h" when number <= 1_000_000 => TimeSpan.FromHours(number),
            "d" when number <= 1_000_000 => TimeSpan.FromDays(number),
            _ => null,
        };
        return time > TimeSpan.Zero ? time : null;
    }
}
