using System.Collections.Immutable;
using System.Text.Json;
using Membership.Protocol.Json;
using Membership.Protocol.Tokens;

namespace Membership.Protocol.Requests;

/// <summary>
/// Reads the fields of a request, in the order of the command specification. The first invalid field becomes <see cref="Fault"/>. After a fault, the returned
/// values have no meaning. A command therefore reads all its fields first, and the caller checks for a fault once at the end.
/// </summary>
internal class RequestFields(JsonObject json)
{
    private const int ItemsMax = 1000;

    private RequestFault? _fault;
    private bool _namesBackbone;
    private List<string>? _ignored;

    /// <summary>
    /// The fault of the first invalid field, or else <see cref="Code.Backbone"/> if a mutation names the backbone. Null for a valid request. Read this property
    /// after all fields.
    /// </summary>
    public RequestFault? Fault => _fault ?? (_namesBackbone ? new RequestFault(Code.Backbone) : null);

    /// <summary>True when the request may come from a stock client. Such a request may have misspelt fields, and a join token for an open network.</summary>
    public bool IsLenient { get; init; }

    /// <summary>The names of the first unknown fields; null when there are none.</summary>
    public IReadOnlyList<string>? Ignored => _ignored;

    /// <summary>Refuses an unknown field that must not be ignored, and notes the other unknown fields.</summary>
    /// <param name="keys">The known keys.</param>
    /// <param name="part">The object; null for that of the request.</param>
    /// <param name="path">The text before each name, such as <c>rules.</c></param>
    public void CheckKeys(KnownKeys keys, JsonObject? part = null, string path = "")
    {
        List<string>? unknown = null;
        if (keys.Check(part ?? json, ref unknown, IsLenient) is { } wrong) Refuse(wrong with { Field = path + wrong.Field });
        if (unknown is not null) Ignore(unknown, path);
    }

    /// <summary>Notes unknown fields of a part of the request.</summary>
    public void Ignore(IEnumerable<string> names, string path)
    {
        foreach (var name in names) IgnoredFields.Add(ref _ignored, path + name);
    }

    /// <summary>Reports an invalid field with an explanation.</summary>
    public void Refuse(FieldProblem problem) => _fault ??= RequestFault.Argument(problem.Field) with { Problem = problem.Problem };

    /// <summary>Reports an invalid field with an explanation, unless the request is lenient. Null reports nothing.</summary>
    public void RefuseIfStrict(FieldProblem? problem)
    {
        if (problem is not null && !IsLenient) Refuse(problem);
    }

    /// <summary>Reports an invalid field.</summary>
    public virtual void Refuse(string name) => _fault ??= RequestFault.Argument(name);

    /// <summary>Reports a fault.</summary>
    public void Refuse(RequestFault fault) => _fault ??= fault;

    /// <summary>Returns the bytes of an optional field that may have any JSON value, including null; null when the field is missing.</summary>
    public virtual ReadOnlyMemory<byte>? AnyValue(string name) => Has(name) ? json[name].Raw : (ReadOnlyMemory<byte>?)null;

    /// <summary>Reads a list of up to <paramref name="max"/> objects, and stops at the first fault.</summary>
    /// <param name="name">The name of the field.</param>
    /// <param name="max">The maximum number of objects.</param>
    /// <param name="describe">Reads the fields that the schema of an object shows.</param>
    /// <param name="read">Reads one object, and returns its fault; null when it has none.</param>
    public virtual void ForEachObject(string name, int max, Action<RequestFields> describe, Func<JsonObject, RequestFault?> read) => List(name, item =>
    {
        if (max-- == 0) Refuse(RequestFault.Argument(name) with { Problem = "has more than 1000 items" });
        else if (item.Token != JsonTokenType.StartObject || !JsonObject.TryParse(item.Raw, out var parsed)) return false;
        else if (read(parsed) is { } fault) Refuse(fault);
        return _fault is null;
    });

    /// <summary>
    /// Returns the value of a field that contains a document, which is a JSON object or a text that contains one. The value is not checked yet.
    /// </summary>
    public virtual JsonValue Document(string name) => json[name];

    /// <summary>Returns true when the field exists, even if its value is null.</summary>
    public virtual bool Has(string name) => json.RangeOf(name) is not null;

    public NetworkId Network() => new((ushort)Number(FieldNames.NetworkId, ushort.MaxValue));

    /// <summary>Reads the network that a mutation changes. The backbone is refused after all fields are read.</summary>
    public NetworkId MutatedNetwork()
    {
        var network = Network();
        _namesBackbone |= network.IsBackbone;
        return network;
    }

    public NetworkId? OptionalNetwork(string name = FieldNames.NetworkId) =>
        OptionalNumber(name, ushort.MaxValue) is { } number ? new NetworkId((ushort)number) : null;

    /// <summary>Reads a node id. The id 0 is invalid.</summary>
    public NodeId Node(string name = FieldNames.NodeId)
    {
        var node = AnyNode(name);
        if (node.IsNobody) Refuse(name);
        return node;
    }

    /// <summary>Reads an optional node id. The id 0 means "no node", so it counts as a missing field.</summary>
    public NodeId? OptionalNode(string name = FieldNames.NodeId) => OptionalAnyNode(name) is { IsNobody: false } node ? node : null;

    /// <summary>Reads a node id for a query. The id 0 is valid in a query, and the answer is the same as for an unknown node.</summary>
    public NodeId AnyNode(string name = FieldNames.NodeId) => new((uint)Number(name, uint.MaxValue));

    public NodeId? OptionalAnyNode(string name = FieldNames.NodeId) => IsAbsent(name) ? null : AnyNode(name);

    /// <summary>
    /// Reads a node id from the first field, or from the second field if the first one is missing. If the first field exists, the second one is not checked.
    /// </summary>
    public virtual NodeId? FirstNode(string name, string otherwise) => OptionalAnyNode(name) ?? OptionalAnyNode(otherwise);

    public virtual ulong Number(string name, ulong max)
    {
        if (!json[name].TryGetNumber(max, out var number)) Refuse(name);
        return number;
    }

    public ulong? OptionalNumber(string name, ulong max) => IsAbsent(name) ? null : Number(name, max);

    public virtual string Text(string name)
    {
        var value = json[name];
        if (value.Token == JsonTokenType.String) return value.ToText();
        Refuse(name);
        return "";
    }

    public string? OptionalText(string name) => IsAbsent(name) ? null : Text(name);

    public virtual bool Flag(string name)
    {
        var token = json[name].Token;
        if (token is not (JsonTokenType.True or JsonTokenType.False)) Refuse(name);
        return token == JsonTokenType.True;
    }

    /// <summary>Returns true when the value of the field is true. Any other value counts as false.</summary>
    public bool IsTrue(string name) => json[name].Token == JsonTokenType.True;

    public bool OptionalFlag(string name) => !IsAbsent(name) && Flag(name);

    /// <summary>Reads one of the given words and returns its index. Returns 0 for an invalid word.</summary>
    public virtual int Word(string name, params ReadOnlySpan<string> words)
    {
        var place = words.IndexOf(Text(name));
        if (place < 0) Refuse(name);
        return Math.Max(place, 0);
    }

    /// <summary>Reads the text of a field that may also be a number. Returns null for a value that is not a text.</summary>
    public virtual string? TextAmongNumbers(string name) => json[name].Token == JsonTokenType.String ? Text(name) : null;

    /// <summary>Reads a join rule. Returns the value 0 for an unknown rule. The mutation rejects this value.</summary>
    public virtual JoinRule Rule() => JoinRuleText.TryParse(Text(FieldNames.JoinRule), out var rule) ? rule : default;

    /// <summary>Reads a token. The command decides what an empty token means.</summary>
    public string Token(string name)
    {
        var token = Text(name);
        if (!NameRules.FitsBytes(token, ClusterSecret.TokenBytesMax)) Refuse(name);
        return token;
    }

    /// <summary>Reads a token. Returns null for an empty or missing token.</summary>
    public string? OptionalToken(string name) => !IsAbsent(name) && Token(name) is { Length: > 0 } token ? token : null;

    /// <summary>Reads a reason or a label. Returns null for an empty or missing text.</summary>
    public string? OptionalNote(string name)
    {
        if (OptionalText(name) is not { Length: > 0 } text) return null;
        if (ShapeFault.Note(text, name) is not null)
            Refuse(RequestFault.Argument(name) with { Problem = "must have at most 256 bytes, and no control character" });
        return text;
    }

    /// <summary>Reads the maximum number of items on a page, 1 to 1000.</summary>
    public int? Limit() => IsAbsent("limit") ? null : Count("limit");

    /// <summary>Reads a number of items, 1 to 1000.</summary>
    public int Count(string name)
    {
        var count = Number(name, ItemsMax);
        if (count == 0) Refuse(name);
        return (int)count;
    }

    /// <summary>Reads a list of texts, and returns the first <paramref name="keptMax"/> of them.</summary>
    public virtual ImmutableArray<string> Texts(string name, int keptMax = int.MaxValue)
    {
        var texts = ImmutableArray.CreateBuilder<string>();
        List(name, item =>
        {
            if (item.Token != JsonTokenType.String) return false;
            if (texts.Count < keptMax) texts.Add(item.ToText());
            return true;
        });
        return texts.DrainToImmutable();
    }

    /// <summary>Reads a list of numbers, and returns the first <paramref name="keptMax"/> of them.</summary>
    public virtual ImmutableArray<uint> Numbers(string name, int keptMax)
    {
        var numbers = ImmutableArray.CreateBuilder<uint>();
        List(name, item =>
        {
            if (!item.TryGetNumber(uint.MaxValue, out var number)) return false;
            if (numbers.Count < keptMax) numbers.Add((uint)number);
            return true;
        });
        return numbers.DrainToImmutable();
    }

    /// <summary>Reads a list of objects. Calls <paramref name="read"/> for each object to read its fields.</summary>
    public virtual ImmutableArray<T> Objects<T>(string name, KnownKeys keys, Func<RequestFields, T> read)
    {
        var objects = ImmutableArray.CreateBuilder<T>();
        List(name, item =>
        {
            if (item.Token != JsonTokenType.StartObject || !JsonObject.TryParse(item.Raw, out var parsed)) return false;
            CheckKeys(keys, parsed, $"{name}.");
            var fields = new RequestFields(parsed);
            objects.Add(read(fields));
            return fields.Fault is null;
        });
        return objects.DrainToImmutable();
    }

    public virtual bool IsAbsent(string name) => json[name].IsAbsent;

    // Calls `read` for each item. `read` returns false for an invalid item.
    private void List(string name, Func<JsonValue, bool> read)
    {
        var value = json[name];
        if (value.Token != JsonTokenType.StartArray)
        {
            Refuse(name);
            return;
        }

        var items = new JsonArray(value);
        while (items.TryRead(out var item))
        {
            if (read(item)) continue;
            Refuse(name);
            return;
        }
    }
}
