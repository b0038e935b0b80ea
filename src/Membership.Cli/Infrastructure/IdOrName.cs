namespace Membership.Cli.Infrastructure;

/// <summary>A network or node on the command line: its id, or a name that a replica resolves before the command runs.</summary>
/// <typeparam name="T">The type of the id.</typeparam>
internal sealed class IdOrName<T>
    where T : struct
{
    private T? _id;

    public IdOrName(T id) => _id = id;

    public IdOrName(string name) => Name = name;

    /// <summary>The name of a network, or the word that names a node; null when the command line has the id.</summary>
    public string? Name { get; }

    /// <exception cref="InvalidOperationException">The name is not resolved yet.</exception>
    public T Id
    {
        get => _id ?? throw new InvalidOperationException($"'{Name}' is not resolved.");
        set => _id = value;
    }
}

/// <summary>Reads ids and names of networks and nodes.</summary>
internal static class IdOrName
{
    public const string NodeId = "a node id (1 to 4294967295)";
    public const string NodeForms = "a node id, an IP address, a name such as laptop or laptop.NETWORK, or an external id such as @alice";
    public const string NetworkForms = "a network id (0 to 65535) or a network name; @42 is the network named 42";

    public const char NameSign = '@';

    /// <summary>Reads a node id. Node 0 does not exist.</summary>
    public static NodeId? ParseNodeId(string word) => Parsing.Number<uint>(word) is { } id and > 0 ? new NodeId(id) : null;

    /// <summary>Reads a node id, an IP address, a member's name with or without its network, or an external id after <see cref="NameSign"/>.</summary>
    public static IdOrName<NodeId>? ParseNode(string word)
    {
        if (ParseNodeId(word) is { } id) return new(id);
        return word is [NameSign, _, ..] || IsAddress(word) || SplitName(word) is not null ? new(word) : null;
    }

    public static bool IsAddress(string word) => AddressPlan.ParseAddress(word) is not null;

    /// <summary>Reads <c>NAME</c> or <c>NAME.NETWORK</c> in any case, as DNS does. Returns null for any other word.</summary>
    public static (string Name, IdOrName<NetworkId>? Network)? SplitName(string word) => ExternalIdFolding.Fold(word).Split('.') switch
    {
        [var name] when MemberNames.IsValid(name) => (name, null),
        [var name, var rest] when MemberNames.IsValid(name) && ParseNetwork(rest) is { } network => (name, network),
        _ => null,
    };

    /// <summary>Reads a network id or a network name. A word of digits is an id, unless it begins with <see cref="NameSign"/>.</summary>
    public static IdOrName<NetworkId>? ParseNetwork(string word)
    {
        if (word.All(char.IsAsciiDigit)) return Parsing.Number<ushort>(word) is { } id ? new(new NetworkId(id)) : null;
        var name = word[0] == NameSign ? word[1..] : word;
        return NameRules.IsLabel(name, Limits.Production.NameBytesMax) ? new(name) : null;
    }
}
