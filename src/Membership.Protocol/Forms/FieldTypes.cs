using System.Buffers;
using System.Buffers.Text;
using System.Collections.Immutable;
using System.Text;
using Membership.Client;
using Membership.Protocol.Json;
using Membership.Protocol.Tokens;

namespace Membership.Protocol.Forms;

/// <summary>The types that several fields have.</summary>
internal static class FieldTypes
{
    /// <summary>The number of items that a replica keeps from a list of a request. The mutation rejects a list of this length.</summary>
    public const int ItemsKeptMax = 1000;

    /// <summary>The end of the year 9999 in Unix seconds.</summary>
    public const long SecondsMax = 253_402_300_799;

    public static readonly FieldType<bool> Flag = new FlagType();
    public static readonly FieldType<int> Int = new NumberType<int>(0, int.MaxValue);
    public static readonly FieldType<uint> UInt = new NumberType<uint>(0, uint.MaxValue);
    public static readonly FieldType<long> Long = new NumberType<long>(0, long.MaxValue);
    public static readonly FieldType<ulong> ULong = new NumberType<ulong>(0, ulong.MaxValue);
    public static readonly FieldType<int> PageSize = new NumberType<int>(1, ListOptions.LimitMax);
    public static readonly FieldType<long> Seconds = new NumberType<long>(0, SecondsMax);
    public static readonly FieldType<long> Milliseconds = new NumberType<long>(0, SecondsMax * 1000);

    public static readonly FieldType<string> Text = new TextType();
    public static readonly FieldType<string> Token = new TextType(text => NameRules.FitsBytes(text, ClusterSecret.TokenBytesMax));
    public static readonly FieldType<string> Note = new TextType(
        text => text.Length == 0 || ShapeFault.Note(text, "") is null, "must have at most 256 bytes, and no control character");

    public static readonly FieldType<ImmutableArray<string>> Texts = new ListType<string>(Text);
    public static readonly FieldType<ReadOnlyMemory<byte>> Utf8 = new BytesType(isBase64: false);
    public static readonly FieldType<ReadOnlyMemory<byte>> Base64 = new BytesType(isBase64: true);
    public static readonly FieldType<ReadOnlyMemory<byte>> Hex = Text.Map<ReadOnlyMemory<byte>>(bytes => Convert.ToHexStringLower(bytes.Span), TryReadHex);

    public static readonly FieldType<NodeId> Node = new NodeType(takesNobody: false);
    public static readonly FieldType<NodeId> AnyNode = new NodeType(takesNobody: true);
    public static readonly FieldType<NetworkId> Network = new NumberType<ushort>(0, ushort.MaxValue).Map<NetworkId>(id => id.Value, ToNetwork);
    public static readonly FieldType<NodeAddress> Address = Text.Map<NodeAddress>(address => address.ToString(), NodeAddress.TryParse);
    public static readonly FieldType<PublicKey> Key = Text.Map<PublicKey>(key => key.ToString(), PublicKey.TryParse);
    public static readonly FieldType<PublicKey> UrlKey = Text.Map<PublicKey>(ToUrlText, TryReadUrlKey);
    public static readonly FieldType<Role> Role = TextType.OneOf("member", "admin", "owner").Map<Role>(role => role.ToText(), ToRole);
    public static readonly FieldType<JoinRule> JoinRule = Text.Map<JoinRule>(rule => rule.ToText(), JoinRuleText.TryParse);
    public static readonly FieldType<RemovalCause> RemovalCause = Text.Map<RemovalCause>(cause => cause.ToText(), ValueConverters.TryReadCause);
    public static readonly FieldType<Setter> Setter = Text.Map<Setter>(setter => setter.ToString(), ValueConverters.TryReadSetter);
    public static readonly FieldType<PeerRules> PeerRules = Texts.Map<PeerRules>(TextsOf, TryReadPeerRules);

    /// <summary>The position of the next page. Its schema is that of the field <c>after</c>.</summary>
    public static readonly FieldType<PageCursor> Cursor = new JsonType(_ => []).Map<PageCursor>(cursor => JsonValue.Of(cursor.Json!), ToCursor);

    public static FieldType<ValueAccess> Access(params string[] words) => TextType.OneOf(words).Map<ValueAccess>(access => access.ToText(), ValueAccessText.TryParse);

    /// <summary>Returns the type of a document. A request may also have it within a text.</summary>
    public static FieldType<JsonValue> Document(Func<System.Text.Json.Nodes.JsonObject> schema) =>
        new JsonType(isRequest => isRequest ? Schemas.OneOf(schema(), Schemas.Text()) : schema());

    public static ImmutableArray<string> TextsOf(PeerRules rules) => ImmutableArray.CreateRange(rules.Pairs, static pair => pair.ToString());

    private static bool TryReadPeerRules(ImmutableArray<string> texts, out PeerRules rules)
    {
        rules = Events.PeerRulesChanged.ReadRules(texts)!;
        return rules is not null;
    }

    private static bool ToNetwork(ushort number, out NetworkId network)
    {
        network = new(number);
        return true;
    }

    private static bool ToRole(string word, out Role role)
    {
        role = word switch { "owner" => Membership.Role.Owner, "admin" => Membership.Role.Admin, _ => Membership.Role.Member };
        return true;
    }

    private static bool ToCursor(JsonValue json, out PageCursor cursor)
    {
        cursor = new(Encoding.UTF8.GetString(json.Raw.Span));
        return true;
    }

    private static bool TryReadHex(string text, out ReadOnlyMemory<byte> bytes)
    {
        var read = new byte[text.Length / 2];
        bytes = read;
        return Convert.FromHexString(text, read, out _, out _) == OperationStatus.Done;
    }

    private static string ToUrlText(PublicKey key)
    {
        Span<byte> bytes = stackalloc byte[PublicKey.Length];
        key.CopyTo(bytes);
        return Base64Url.EncodeToString(bytes);
    }

    private static bool TryReadUrlKey(string text, out PublicKey key)
    {
        var isKey = Base64Url.IsValid(text, out var length) && length == PublicKey.Length;
        key = isKey ? new(Base64Url.DecodeFromChars(text)) : default;
        return isKey;
    }
}
