using System.Buffers;
using System.Collections.Frozen;

namespace Membership.Protocol.Json;

/// <summary>The ways in which a field can restrict a request.</summary>
internal enum Guard
{
    /// <summary>The field does not restrict the request.</summary>
    None = 0,

    /// <summary>The field says when something expires.</summary>
    Expiry = 1,

    /// <summary>The field says whether the request may take effect.</summary>
    Condition = 2,

    /// <summary>The field limits a number or an access.</summary>
    Limit = 3,

    /// <summary>The field names the node, network or cluster that the request is about.</summary>
    Subject = 4,
}

/// <summary>Recognizes by its name a field that restricts a request. If such a field were ignored, the request would do more than its sender wants.</summary>
/// <remarks>Source: reference/protocol.md, unknown fields. Case and separators do not count.</remarks>
internal static class GuardNames
{
    /// <summary>Only this number of characters of a name is examined.</summary>
    public const int LengthMax = 64;

    private static readonly Vocabulary[] Vocabularies =
    [
        new(
            Guard.Expiry,
            parts: "expir lifetime lifespan timetolive deadline duration timeout ephemeral temporary until notafter notbefore validfor validto validfrom",
            words: "ttl exp nbf end ends till lease validity",
            names: "seconds minutes hours days temp permanent validthrough",
            mistypable: "expires expiry expiration lifetime"),
        new(
            Guard.Condition,
            parts: "condition expect require assert dryrun idempoten revision unchanged ifmatch ifnot ifexist ifabsent keyversion resourceversion whatif",
            words: "if unless when where check checks guard guards rev etag cas exists absent match must compare preview simulate validate overwrite",
            names: "term nx noop test previous filter",
            mistypable: "condition conditions revision"),
        new(
            Guard.Limit,
            parts: "limit quota maxuse maxage onetime oneoff singleuse multiuse usecount reusable restrict readonly inviteonly joinrule joinpolicy jointoken",
            words: "max maximum min minimum uses usage usages once allow allowed allowlist deny unique private approval password",
            names: "use count cap capacity seats only rule policy ports readers writers"),
        new(
            Guard.Subject,
            parts: "nodeid networkid memberid keyid publickey externalid",
            words: "node nodes network networks net member members target targets owner subject scope cluster replica",
            names: "id ids for user userid",
            mistypable: "network target cluster"),
    ];

    // In a condition, these words would say what the subject must be like.
    private static readonly Vocabulary Comparisons = new(
        Guard.Condition,
        parts: "equal",
        words: "role roles tag tags text json bytes value content key name version enterprise state status is has not negate invert and or eq ne gt lt",
        names: "in op operator type kind after before since");

    /// <summary>Returns the way in which a field with this name would restrict a request.</summary>
    /// <param name="name">The name in UTF-8.</param>
    /// <param name="isInCondition">True for a field of a condition.</param>
    public static Guard Of(ReadOnlySpan<byte> name, bool isInCondition = false)
    {
        Span<char> letters = stackalloc char[LengthMax];
        Span<Range> words = stackalloc Range[LengthMax];
        var (length, count) = Split(name[..Math.Min(name.Length, LengthMax)], letters, words);
        foreach (var vocabulary in Vocabularies)
        {
            if (vocabulary.Matches(letters[..length], words[..count])) return vocabulary.Guard;
        }

        return isInCondition && Comparisons.Matches(letters[..length], words[..count]) ? Comparisons.Guard : Guard.None;
    }

    // Copies the letters in lower case. A word ends at any other character, and before a capital that follows a small letter.
    private static (int Letters, int Words) Split(ReadOnlySpan<byte> name, Span<char> letters, Span<Range> words)
    {
        var (length, count, previous) = (0, 0, ' ');
        foreach (char c in name)
        {
            if (char.IsAsciiLetter(c))
            {
                var begins = !char.IsAsciiLetter(previous) || (char.IsAsciiLetterUpper(c) && char.IsAsciiLetterLower(previous));
                var start = begins ? length : words[--count].Start;
                letters[length++] = (char)(c | 0x20);
                words[count++] = start..length;
            }

            previous = c;
        }

        return (length, count);
    }

    // True when one letter is added, missing or wrong, or when two neighbours are swapped.
    private static bool IsMistyped(ReadOnlySpan<char> typed, ReadOnlySpan<char> meant)
    {
        if (Math.Abs(typed.Length - meant.Length) > 1) return false;
        var same = typed.CommonPrefixLength(meant);
        typed = typed[same..];
        meant = meant[same..];
        while (!typed.IsEmpty && !meant.IsEmpty && typed[^1] == meant[^1])
        {
            typed = typed[..^1];
            meant = meant[..^1];
        }

        return (typed.Length <= 1 && meant.Length <= 1) || (typed is [var a, var b] && meant is [var c, var d] && a == d && b == c);
    }

    /// <param name="guard">The meaning.</param>
    /// <param name="parts">These count anywhere in a name.</param>
    /// <param name="words">These count as a word of a name.</param>
    /// <param name="names">These count as the whole name.</param>
    /// <param name="mistypable">These count as a word, also with one typing error.</param>
    private sealed class Vocabulary(Guard guard, string parts, string words, string names, string mistypable = "")
    {
        private readonly SearchValues<string> _parts = SearchValues.Create(parts.Split(' '), StringComparison.Ordinal);
        private readonly FrozenSet<string>.AlternateLookup<ReadOnlySpan<char>> _words = SetOf(words);
        private readonly FrozenSet<string>.AlternateLookup<ReadOnlySpan<char>> _names = SetOf(names);
        private readonly string[] _mistypable = mistypable.Split(' ', StringSplitOptions.RemoveEmptyEntries);

        public Guard Guard => guard;

        public bool Matches(ReadOnlySpan<char> letters, ReadOnlySpan<Range> places)
        {
            if (_names.Contains(letters) || letters.ContainsAny(_parts)) return true;
            foreach (var place in places)
            {
                if (_words.Contains(letters[place])) return true;
                foreach (var meant in _mistypable)
                {
                    if (IsMistyped(letters[place], meant)) return true;
                }
            }

            return false;
        }

        private static FrozenSet<string>.AlternateLookup<ReadOnlySpan<char>> SetOf(string items) =>
            items.Split(' ').ToFrozenSet(StringComparer.Ordinal).GetAlternateLookup<ReadOnlySpan<char>>();
    }
}
