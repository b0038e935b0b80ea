using System.Collections;
using System.Diagnostics;
using System.Globalization;

namespace Membership.Cli.Output;

/// <summary>
/// A result: names and values in a fixed order. The tool shows a result as a table or as JSON. The names are the same as in the client protocol. Fields
/// without a value are written as null, so that a JSON document always has the same names.
/// </summary>
/// <remarks>
/// Values can be null, strings, flags, whole numbers, <see cref="NodeId"/> and <see cref="NetworkId"/> (as numbers), <see cref="Timestamp"/>,
/// <see cref="RawJson"/>, <see cref="PeerRules"/>, <see cref="Fields"/>, and lists and dictionaries of these. For any other value, the result of
/// <see cref="object.ToString"/> is written.
/// </remarks>
[DebuggerDisplay("Count = {_items.Count}")]
internal sealed class Fields : IEnumerable<KeyValuePair<string, object?>>
{
    private readonly List<KeyValuePair<string, object?>> _items = [];

    public object? this[string name] => _items.Find(item => item.Key == name).Value;

    public void Add(string name, object? value) => _items.Add(new(name, value));

    /// <summary>Appends all fields of another result.</summary>
    public Fields With(Fields others)
    {
        _items.AddRange(others);
        return this;
    }

    public IEnumerator<KeyValuePair<string, object?>> GetEnumerator() => _items.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}

/// <summary>A time: a number in JSON, and a date in UTC in a table.</summary>
/// <param name="Number">Unix time, in seconds or milliseconds as in the client protocol.</param>
/// <param name="Text">The date.</param>
internal sealed record Timestamp(long Number, string Text)
{
    public static Timestamp OfSeconds(DateTimeOffset time) =>
        new(time.ToUnixTimeSeconds(), time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture));

    public static Timestamp? OfEnd(DateTimeOffset? end) => end is { } time ? OfSeconds(time) : null;

    public static Timestamp OfMilliseconds(DateTimeOffset time) =>
        new(time.ToUnixTimeMilliseconds(), time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture));

    public static Timestamp OfMilliseconds(long unixTime) => OfMilliseconds(DateTimeOffset.FromUnixTimeMilliseconds(unixTime));

    public override string ToString() => Text;
}

/// <summary>A JSON value that is written unchanged.</summary>
internal sealed record RawJson(string Text)
{
    public static RawJson? Of(string? text) => text is null ? null : new(text);

    public override string ToString() => Text;
}
