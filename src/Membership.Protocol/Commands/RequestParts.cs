using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Membership.Client;
using Membership.Protocol.Forms;
using Membership.Protocol.Json;
using Membership.Protocol.Requests;

namespace Membership.Protocol.Commands;

/// <summary>The fields that many requests have.</summary>
internal static class RequestParts
{
    private static readonly Field<NetworkRef> ChangedNetwork = Field.NetworkId.As(new NetworkRefType());
    private static readonly Field<NodeId> SomeNode = Field.NodeId.As(FieldTypes.Node);
    private static readonly Field<NodeId> SomeTarget = Field.Target.As(FieldTypes.Node);
    private static readonly Field<long> ExpiryDate = Field.ExpiresAt.As(FieldTypes.Long);
    private static readonly FieldProblem OneExpiry = new(Field.ExpiresInS.Name, "or expires_at sets the expiry: send one of them, and 0 for no expiry");

    /// <summary>Takes the network that a mutation changes. It must not be the backbone.</summary>
    public static NetworkId MutatedNetwork<T>(this Fields<T> f, Func<T, NetworkRef> get) => f.Message.Mutate(f.Take(ChangedNetwork, get).Id);

    /// <summary>Takes the node that a mutation is about. The id 0 is invalid.</summary>
    public static NodeId Node<T>(this Fields<T> f, Func<T, NodeId> get) => f.Take(SomeNode, get);

    /// <summary>Takes the node that a mutation may be about. The id 0 is invalid.</summary>
    public static NodeId? MaybeNode<T>(this Fields<T> f, Func<T, NodeId?> get) => f.Maybe(SomeNode, get);

    /// <summary>Takes the other node that a mutation is about. The id 0 is invalid.</summary>
    public static NodeId Target<T>(this Fields<T> f, Func<T, NodeId> get) => f.Take(SomeTarget, get);

    /// <summary>Takes the node that uses its role, for a legacy signature. The id 0 counts as a missing field.</summary>
    public static NodeId? ActingNode<T>(this Fields<T> f) => f.Maybe(Field.NodeId) is { IsNobody: false } node ? node : null;

    /// <summary>Takes the node that has made the legacy signature of a query. Stock clients send it in one of two fields.</summary>
    public static NodeId? Requester<T>(this Fields<T> f) => f.Maybe(Field.RequesterId) ?? f.Maybe(Field.NodeId);

    /// <summary>Takes an optional text. An empty one counts as missing.</summary>
    public static string? Filled<T>(this Fields<T> f, Field<string> field, Func<T, string?> get) => f.Maybe(field, get) is { Length: > 0 } text ? text : null;

    /// <summary>Takes an optional text that narrows a list. A JSON null is rejected, because it would select everything.</summary>
    public static string? Criterion<T>(this Fields<T> f, Field<string> field, Func<T, string?> get)
    {
        if (f.Message.Peek(field.Name).Token == JsonTokenType.Null) f.Message.Refuse(new FieldProblem(field.Name, "must not be null: omit it to select all"));
        return f.Maybe(field, get);
    }

    /// <summary>Takes a scope. Node 0 is refused, because a missing node would name another scope.</summary>
    public static Scope Scope<T>(this Fields<T> f, Func<T, ScopeRef> get)
    {
        var scope = f.Of(get);
        return new(NetworkOf(scope), scope.Maybe(SomeNode, s => s.Node));
    }

    /// <summary>Takes the scope of a node or of a member.</summary>
    public static Scope Holder<T>(this Fields<T> f, Func<T, ScopeRef> get)
    {
        var scope = f.Of(get);
        return new(NetworkOf(scope), scope.Node(s => s.Node ?? NodeId.Nobody));
    }

    /// <summary>Takes an expiry from one of its two fields. The value 0 means none.</summary>
    public static Expiry Expiry<T>(this Fields<T> f, Func<T, Expiry> get)
    {
        var expiry = f.MaybeExpiry(from => get(from));
        if (expiry is null) f.Message.Refuse(OneExpiry);
        return expiry ?? default;
    }

    /// <summary>Takes an optional expiry from one of its two fields. The value 0 means none.</summary>
    public static Expiry? MaybeExpiry<T>(this Fields<T> f, Func<T, Expiry?> get)
    {
        var expiry = f.Of(get);
        var span = expiry.Maybe(Field.ExpiresInS, e => e is { IsDate: false } ? e.Value.Seconds : null);
        var date = expiry.Maybe(ExpiryDate, e => e is { IsDate: true } ? e.Value.Seconds : null);
        if (span is not null && date is not null) f.Message.Refuse(OneExpiry);
        return (span ?? date) is { } seconds ? new(seconds, isDate: date is not null) : null;
    }

    /// <summary>Takes the size of a page, which a client has among its options.</summary>
    public static int? Limit<T>(this Fields<T> f) => PageOf(f.Message).Maybe(Field.Limit, page => page?.Limit);

    /// <summary>Takes the position of a page, which a client has among its options.</summary>
    public static TCursor? After<T, TCursor>(this Fields<T> f, Field<TCursor> after)
        where TCursor : struct => SentCursor(f.Message) is { IsAbsent: false } json ? f.Message.Read(after, json) : f.Maybe(after);

    /// <inheritdoc cref="After{T, TCursor}"/>
    public static string? AfterText<T>(this Fields<T> f) => SentCursor(f.Message) is { IsAbsent: false } json ? f.Message.Read(Field.After, json) : f.Maybe(Field.After);

    /// <summary>Takes the rules of a network. Invalid rules become a verdict in the mutation.</summary>
    public static (RuleSet? Rules, Code Verdict) Rules<T>(this Fields<T> f, Func<T, RuleSet?> get)
    {
        var sent = f.Of(get).Maybe(Field.Rules, rules => rules is null ? null : JsonValue.Written(rules, RulesJson.Write));
        if (DocumentOf(sent, Field.Rules, f.Message) is not { } document) return (null, Code.Ok);
        if (document.Length <= Limits.Production.RulesBytesMax && JsonObject.TryParse(document, out var json))
            f.Message.CheckKeys(RulesJson.Keys, json, $"{Field.Rules.Name}.");
        return RulesJson.TryParse(document, out var rules) ? (rules, Code.Ok) : (null, Code.RulesInvalid);
    }

    /// <summary>Checks an expression policy, and copies its bytes. Stock clients may send the text <c>null</c> to remove the policy.</summary>
    public static (ReadOnlyMemory<byte> Document, Code Verdict) ExprPolicy<T>(this Fields<T> f, JsonValue? sent, bool needsRules)
    {
        if (DocumentOf(sent, Field.ExprPolicy, f.Message) is not { } document || document.Span.SequenceEqual("null"u8)) return (default, Code.Ok);
        if (!ExprPolicyJson.IsValid(document, needsRules)) return (default, Code.ExprPolicyInvalid);
        return (document.ToArray(), Code.Ok);
    }

    /// <summary>Returns a document as a client sends it. Invalid JSON goes within a text, so that the registry rejects it with the right code.</summary>
    public static JsonValue? ToDocument(string? text) =>
        text is null ? null : Encoding.UTF8.GetBytes(text) is var json && ValueJson.IsValid(json.AsSpan().Trim(" \t\r\n"u8)) ? JsonValue.Of(json) : JsonValue.OfText(text);

    /// <summary>Reads a whole list again. A legacy signature covers it, and the mutation may have only its beginning.</summary>
    public static ImmutableArray<TItem> Reread<T, TItem>(this Fields<T> f, NamedField list, FieldType<TItem> item) =>
        f.Message.Receive(new Field<ImmutableArray<TItem>>(list.Name, new ListType<TItem>(item), list.Meaning, ""));

    private static NetworkId? NetworkOf(Fields<ScopeRef> scope) =>
        scope.Maybe(ChangedNetwork, s => s.Network) is { } network ? scope.Message.Mutate(network.Id) : null;

    private static Fields<ListOptions?> PageOf(Message message) => new(message, message.IsWriting ? null : message.Options as ListOptions);

    private static JsonValue SentCursor(Message message) => PageOf(message).Sent(page => page?.After?.Json) is { } json ? JsonValue.Of(json) : default;

    // A document is an object, or a text that contains one. The text may come from a file, so white space at its ends is not part of the document.
    private static ReadOnlyMemory<byte>? DocumentOf(JsonValue? sent, NamedField field, Message message)
    {
        if (sent is not { IsAbsent: false } value || value is { Token: JsonTokenType.String, Raw.Length: 2 }) return null;
        if (value.Token == JsonTokenType.StartObject) return value.Raw;
        if (value.Token == JsonTokenType.String) return value.ToUtf8().Trim(" \t\r\n"u8).ToArray();
        message.Refuse(field.Name);
        return null;
    }
}
