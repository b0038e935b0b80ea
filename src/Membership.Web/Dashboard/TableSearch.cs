using System.Globalization;

namespace Membership.Web.Dashboard;

/// <summary>The content of a search box. Strings match by substring, numbers match exactly, and <c>#7</c> means node 7.</summary>
internal sealed class TableSearch
{
    private readonly string _text;
    private readonly uint? _node;

    public TableSearch(string? text)
    {
        _text = text?.Trim() ?? "";
        _node = Parse(_text.TrimStart('#'));
        Number = Parse(_text);
        Key = PublicKey.TryParse(_text, out var key) ? key : null;
    }

    public bool IsEmpty => _text.Length == 0;

    public uint? Number { get; }

    public PublicKey? Key { get; }

    public bool Matches(string? text) => text is not null && text.Contains(_text, StringComparison.OrdinalIgnoreCase);

    public bool Matches(NodeId node) => node.Value == _node;

    private static uint? Parse(string text) => uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
