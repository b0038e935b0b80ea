using System.Globalization;
using Membership.Queries;

namespace Membership.Web.Dashboard;

/// <summary>The content of a search box. An id, an IP address and a public key select nodes exactly. Digits always mean a node id, as in the CLI.</summary>
internal sealed class NodeSearch
{
    private const int FoundMax = 1_000;

    private readonly bool _isAddress;

    public NodeSearch(string? text)
    {
        Text = text?.Trim() ?? "";
        ExternalId = Text is ['@', _, ..] ? Text[1..] : Text;
        var digits = Text.TrimStart('#');
        if (digits.Length > 0 && digits.All(char.IsAsciiDigit)) Node = new(Parse(digits) ?? 0);
        if (PublicKey.TryParse(Text, out var key)) Key = key;
        if (Text.Split('=') is [var name, var value] && Parse(value) is { } number) Number = (name, number);
        _isAddress = AddressPlan.ParseAddress(Text) is not null;
    }

    public string Text { get; }

    public bool IsEmpty => Text.Length == 0;

    /// <summary>True for an id, an IP address or a public key.</summary>
    public bool IsExact => Node is not null || Key is not null || _isAddress;

    /// <summary>The id; node 0 for too many digits.</summary>
    public NodeId? Node { get; }

    public PublicKey? Key { get; }

    /// <summary>The allocated number in a search such as <c>port=53</c>.</summary>
    public (string Name, uint Value)? Number { get; }

    /// <summary>The text without a leading <c>@</c>, which lets an operator find an external id that is all digits.</summary>
    public string ExternalId { get; }

    /// <summary>Looks up an id, a key, an IP address or a whole name in the state's indexes. The node of an id may not exist.</summary>
    /// <param name="viewer">An admin's viewer.</param>
    /// <param name="network">The network of an address or a name; the backbone for any.</param>
    public IEnumerable<NodeId> LookUp(Viewer viewer, NetworkId network)
    {
        if (Node is { } id) return [id];
        if (Key is { } key) return List(viewer, new(key));
        var within = NodeSelection.All with { Network = network };
        return List(viewer, _isAddress ? within with { IpAddress = Text } : within with { Name = Text });
    }

    public IEnumerable<NodeId> LookUpExternalId(Viewer viewer) =>
        new[] { Text, ExternalId }.Distinct().SelectMany(id => List(viewer, new(id) { Exact = false }));

    public bool IsPartOf(string? text) => text is not null && text.Contains(Text, StringComparison.OrdinalIgnoreCase);

    public bool MatchesExternalId(string id) => IsPartOf(id) || id.Equals(ExternalId, StringComparison.OrdinalIgnoreCase);

    private static IEnumerable<NodeId> List(Viewer viewer, NodeSelection selection) =>
        viewer.ListAllNodes(selection, FoundMax).Answer?.Items.Select(static found => found.Address.Node) ?? [];

    private static uint? Parse(string text) => uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
