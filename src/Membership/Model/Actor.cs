using System.Globalization;
using System.Text.Json.Serialization;

namespace Membership;

/// <summary>The kinds of <see cref="Actor"/>. Entries and snapshots store the numbers, so a number is never reused.</summary>
public enum ActorKind : byte
{
    /// <summary>The state machine itself, when it removes expired records or corrects the time.</summary>
    System = 0,

    /// <summary>The holder of a configured admin token.</summary>
    Admin = 1,

    /// <summary>The holder of a network's admin token.</summary>
    NetworkAdmin = 2,

    /// <summary>A registered node that signed the request.</summary>
    Node = 3,

    /// <summary>The holder of a public key. The key signed the request that registers it, so it usually has no node yet.</summary>
    Key = 4,
}

/// <summary>
/// The authenticated sender of a request. When a mutation is applied, the state machine verifies that the version of the credential is still current. An
/// actor never holds a secret.
/// </summary>
/// <remarks>Source: reference/mutations.md.</remarks>
public readonly record struct Actor : IJsonOnDeserializing
{
    /// <summary>The length of a buffer for the text of <see cref="ToString"/>. The longest text is that of a public key.</summary>
    internal const int TextLengthMax = 64;

    // Boxed to keep actors small. Every event and every mutation contains an actor, but few actors have a key.
    private readonly PublicKeyBox? _key;

    private Actor(ActorKind kind, uint id, ulong version, Role level, PublicKeyBox? key)
    {
        Kind = kind;
        Id = id;
        Version = version;
        Level = level;
        _key = key;
    }

    /// <summary>The kind of actor. It determines which of the other properties have a value.</summary>
    public ActorKind Kind { get; }

    /// <summary>The id of the admin token, the network or the node, depending on <see cref="Kind"/>.</summary>
    public uint Id { get; }

    /// <summary>The version of the network's admin token (the revision that set it) or of the node's key (1, 2, …).</summary>
    public ulong Version { get; }

    /// <summary>The role that a network's admin token grants: <see cref="Role.Admin"/> or <see cref="Role.Owner"/>.</summary>
    public Role Level { get; }

    /// <summary>The public key when the kind is <see cref="ActorKind.Key"/>; otherwise the default value.</summary>
    public PublicKey PublicKey => _key is null ? default : _key.Key;

    /// <summary>The node of an <see cref="ActorKind.Node"/>; node 0 for other kinds.</summary>
    public NodeId Node => Kind == ActorKind.Node ? new(Id) : NodeId.Nobody;

    /// <summary>The network of an <see cref="ActorKind.NetworkAdmin"/>; the backbone for other kinds.</summary>
    public NetworkId Network => Kind == ActorKind.NetworkAdmin ? new((ushort)Id) : NetworkId.Backbone;

    /// <summary>True for the holder of an admin token.</summary>
    public bool IsAdmin => Kind == ActorKind.Admin;

    /// <summary>True when the actor stands for a node's current key. A replica then replaces <see cref="Version"/> before it proposes a change.</summary>
    public bool MeansCurrentKey { get; private init; }

    /// <summary>The state machine itself.</summary>
    public static Actor System => default;

    /// <summary>The holder of an admin token.</summary>
    /// <param name="tokenId">Identifies the token in the audit trail. Nothing else depends on it.</param>
    public static Actor Admin(uint tokenId = 0) => new(ActorKind.Admin, tokenId, 0, default, null);

    /// <summary>The holder of a network's admin token.</summary>
    /// <param name="network">The network.</param>
    /// <param name="version">The revision that set the token.</param>
    /// <param name="level">
    /// The role that the token grants. The options of the replica that received the request determine whether this is <see cref="Role.Admin"/> or
    /// <see cref="Role.Owner"/>.
    /// </param>
    public static Actor NetworkAdmin(NetworkId network, ulong version, Role level = Role.Admin) =>
        new(ActorKind.NetworkAdmin, network.Value, version, level, null);

    /// <summary>A node with the key that it has when the replica applies the change.</summary>
    public static Actor ForNode(NodeId node) => new(ActorKind.Node, node.Number, 1, default, null) { MeansCurrentKey = true };

    /// <summary>A node that signed with the key of this version. Since state version 5, the version 0 stands for the current key.</summary>
    public static Actor ForNode(NodeId node, ulong keyVersion = 1) => new(ActorKind.Node, node.Number, keyVersion, default, null);

    /// <summary>A key that signed its own registration.</summary>
    public static Actor ForKey(PublicKey key) => new(ActorKind.Key, 0, 0, default, new(key));

    /// <summary>Returns true when the actor is this node.</summary>
    public bool Is(NodeId node) => Kind == ActorKind.Node && Id == node.Number;

    /// <summary>Returns true when this key has signed its own registration.</summary>
    internal bool Holds(PublicKey key) => Kind == ActorKind.Key && PublicKey == key;

    /// <summary>Returns true when both actors have the same credential. <see cref="MeansCurrentKey"/> does not count.</summary>
    public bool Equals(Actor other) => (Kind, Id, Version, Level, _key) == (other.Kind, other.Id, other.Version, other.Level, other._key);

    /// <inheritdoc/>
    public override int GetHashCode() => (int)Id ^ (int)Kind << 28;

    /// <summary>Returns the form that audit records and messages use, such as <c>node:5</c>.</summary>
    public override string ToString()
    {
        Span<char> text = stackalloc char[TextLengthMax];
        return new(text[..Format(text)]);
    }

    /// <inheritdoc/>
    void IJsonOnDeserializing.OnDeserializing() => throw new NotSupportedException("An actor cannot be read from JSON.");

    /// <summary>Writes the text of <see cref="ToString"/> without allocating.</summary>
    /// <param name="text">Receives the text, which is ASCII. The span must have at least <see cref="TextLengthMax"/> characters.</param>
    /// <returns>The number of characters written.</returns>
    internal int Format(Span<char> text) => Kind switch
    {
        ActorKind.System => Put("system", text),
        ActorKind.Admin => Put("admin:", Id, text),
        ActorKind.NetworkAdmin => Put("network_admin:", Id, text),
        ActorKind.Node => Put("node:", Id, text),
        _ => Put($"key:{PublicKey.ToString()}", text),
    };

    private static int Put(string word, Span<char> text)
    {
        word.CopyTo(text);
        return word.Length;
    }

    private static int Put(string prefix, uint id, Span<char> text)
    {
        prefix.CopyTo(text);
        id.TryFormat(text[prefix.Length..], out var digits, provider: NumberFormatInfo.InvariantInfo);
        return prefix.Length + digits;
    }

    // A record, so that actors with equal keys are equal.
    private sealed record PublicKeyBox(PublicKey Key);
}
