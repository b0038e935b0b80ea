#pragma warning disable RS0030 // Only the application binds configuration, never the state machine.
using System.ComponentModel;
using System.Globalization;

namespace Membership;

/// <summary>Reads a value from a string in configuration. Without a converter, the binder ignores the string and leaves the default.</summary>
/// <remarks>MVC binds a type that has such a converter from the query, so a struct also needs <see cref="MustBeBoundAttribute"/>.</remarks>
/// <param name="parse">Throws a <see cref="FormatException"/> for an invalid string.</param>
internal abstract class TextTypeConverter(Func<string, object> parse) : TypeConverter
{
    public override bool CanConvertFrom(ITypeDescriptorContext? context, Type sourceType) => sourceType == typeof(string);

    // Other JSON serializers write a type as a string if it converts both ways.
    public override bool CanConvertTo(ITypeDescriptorContext? context, Type? destinationType) => false;

    public override object? ConvertFrom(ITypeDescriptorContext? context, CultureInfo? culture, object value) =>
        value is string text ? parse(text) : base.ConvertFrom(context, culture, value);

    private static TagPair ParsePair(string text) => TagPair.TryParse(text, out var pair) ? pair : throw new FormatException("A pair of tags is ONE:OTHER.");

    private static PeerRules ParseRules(string text) =>
        new(text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Select(ParsePair));

    // A plain number is rejected, because TimeSpan would read it as days.
    internal static Expiry ParseExpiry(string text)
    {
        var culture = CultureInfo.InvariantCulture;
        string[] dates = ["yyyy-MM-dd", "yyyy-MM-dd'T'HH:mmK", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK"];
        if (text.Equals("never", StringComparison.OrdinalIgnoreCase)) return Expiry.Never;
        if (text.Contains(':', StringComparison.Ordinal) && TimeSpan.TryParseExact(text, "c", culture, out var time)) return time;
        if (DateTimeOffset.TryParseExact(text, dates, culture, DateTimeStyles.AssumeUniversal, out var date)) return date;
        throw new FormatException("An expiry is a duration such as 7.00:00:00, a date such as 2030-12-31T18:00Z, or never.");
    }

    internal sealed class Of<T>() : TextTypeConverter(text => T.Parse(text, provider: null))
        where T : IParsable<T>;

    internal sealed class OfExpiry() : TextTypeConverter(text => ParseExpiry(text));

    internal sealed class OfPair() : TextTypeConverter(text => ParsePair(text));

    internal sealed class OfRules() : TextTypeConverter(text => ParseRules(text));

    internal sealed class OfContent() : TextTypeConverter(text => ValueContent.FromText(text));

    internal sealed class OfListItem() : TextTypeConverter(
        _ => throw new FormatException("Peer rules are one string, such as \"client:server, server:server\", and not a list."));
}
