using System.Runtime.CompilerServices;
using System.Text.Json;
using Membership.Client;
using Membership.Protocol.Frames;
using Membership.Protocol.Json;
using Membership.Protocol.Requests;

namespace Membership.Protocol.Forms;

/// <summary>One object of a request or an answer, while a form writes it, reads it, passes it within the process, or describes it.</summary>
/// <remarks>
/// The first invalid field becomes <see cref="Fault"/>. After a fault, the returned values have no meaning. A form therefore takes all its fields, and its
/// caller checks for a fault once at the end. Not thread-safe, except for <see cref="DirectAnswer"/>.
/// </remarks>
internal sealed class Message
{
    private readonly Utf8JsonWriter? _writer;
    private readonly bool _isAnswer;
    private readonly Message? _whole;
    private StrongBox<RequestFault>? _fault;
    private bool _namesBackbone;

    private Message(Utf8JsonWriter? writer = null, bool isAnswer = false, Message? whole = null) => (_writer, _isAnswer, _whole) = (writer, isAnswer, whole);

    /// <summary>Passes the values of an answer unchanged.</summary>
    public static Message DirectAnswer { get; } = new(isAnswer: true);

    /// <summary>The received object; null unless the message is read.</summary>
    public JsonObject? Json { get; private init; }

    /// <summary>Collects the fields; null unless the message is described.</summary>
    public MessageSchema? Schema { get; private init; }

    /// <summary>True when the values come from the sender: the message is written, or passed within the process.</summary>
    public bool HasSender => Json is null && Schema is null;

    public bool IsWriting => _writer is not null;

    /// <summary>For a direct request, about the bytes that it would have on the wire. For a written answer, the limit of its bytes.</summary>
    public long Bytes { get; private set; }

    /// <summary>True when a written answer has passed its limit. Lists then end early, because an error replaces such an answer.</summary>
    public bool IsTooLarge => _isAnswer && _writer is not null && _writer.BytesCommitted + _writer.BytesPending > Bytes;

    /// <summary>True when the request may come from a stock client. Such a request may have unknown fields, and a join token for an open network.</summary>
    public bool IsLenient { get; init; }

    /// <summary>True when an omitted field means what it does in the Go package: for a stock client, and in a handler that has a Go name.</summary>
    public bool HasGoDefaults { get => field || IsLenient; init; }

    /// <summary>True when the message is an answer that is sent.</summary>
    public bool IsAnswer => _isAnswer;

    /// <summary>True when a token or a join key was written, also within a part of the message.</summary>
    public bool ShowsToken { get; private set; }

    /// <summary>The sender's texts for the audit trail.</summary>
    public AuditNotes Notes { get; init; }

    /// <summary>The sender's options for a query.</summary>
    public QueryOptions? Options { get; init; }

    /// <summary>The earlier steps, when the object is a step of a transaction; otherwise null.</summary>
    public StepLinks? Links { get; set; }

    /// <summary>The fault of the first invalid field, or else <see cref="Code.Backbone"/> if a mutation names the backbone. Read it after all fields.</summary>
    public RequestFault? Fault => _fault?.Value ?? (_namesBackbone ? new RequestFault(Code.Backbone) : null);

    public static Message Reading(JsonObject json, bool isLenient = false, bool hasGoDefaults = false) =>
        new() { Json = json, IsLenient = isLenient, HasGoDefaults = hasGoDefaults };

    public static Message Describing(MessageSchema schema) => new() { Schema = schema };

    public static Message WrittenAnswer(Utf8JsonWriter writer, int bytesMax) => new(writer, isAnswer: true) { Bytes = bytesMax };

    /// <summary>Returns a request that is written. Without a writer, its values pass the checks of a received request, and stay typed.</summary>
    public static Message Sending(Utf8JsonWriter? writer, QueryOptions? options, AuditNotes notes) => new(writer) { Options = options, Notes = notes };

    /// <summary>Writes or checks the sender's value.</summary>
    public T Send<T>(Field<T> field, T value)
    {
        if (_writer is null) return _isAnswer ? value : Pass(field, value);
        if (value is null) return field.Type.Blank;
        if (ReferenceEquals(field.Type, FieldTypes.Token) && value is not "") (_whole ?? this).ShowsToken = true;
        _writer.WritePropertyName(field.Key);
        field.Type.Write(_writer, value, this);
        return field.Type.Blank;
    }

    /// <summary>Writes a field whose JSON exists already. Returns false when <paramref name="json"/> is empty.</summary>
    public bool TrySendJson(NamedField field, ReadOnlyMemory<byte> json)
    {
        if (json.IsEmpty || _writer is null) return false;
        _writer.WritePropertyName(field.Key);
        _writer.WriteRawValue(json.Span, skipInputValidation: true);
        return true;
    }

    /// <summary>Writes a list whose items exist as JSON already.</summary>
    public void SendJsonItems<T>(NamedField field, IReadOnlyList<T> items, Func<T, byte[]> jsonOf)
    {
        _writer!.WriteStartArray(field.Key);
        for (var i = 0; i < items.Count && !IsTooLarge; i++) _writer.WriteRawValue(jsonOf(items[i]), skipInputValidation: true);
        _writer.WriteEndArray();
    }

    /// <summary>Reads a required field.</summary>
    public T Receive<T>(Field<T> field)
    {
        if (Json is not null) return Read(field, Json[field.Name]);
        Schema!.Add(field, isRequired: true);
        return field.Type.Blank;
    }

    /// <summary>Reads the value of a field.</summary>
    public T Read<T>(Field<T> field, JsonValue json) => field.Type.TryRead(json, this, field.Name, out var value) ? Check(field, value) : Refuse(field);

    /// <summary>Returns true when the received object has the field.</summary>
    public bool Has<T>(Field<T> field, bool isRequired = false)
    {
        Schema?.Add(field, isRequired);
        return Peek(field.Name) is var value && (field.Type.TakesNull ? value.Token != JsonTokenType.None : !value.IsAbsent);
    }

    /// <summary>Returns a received value without a check. It is absent unless the message is read.</summary>
    public JsonValue Peek(string name) => Json?[name] ?? default;

    /// <summary>Returns the message of an object in a field; null when there is none. Afterwards, call <see cref="EndObject"/>.</summary>
    public Message? BeginObject(NamedField field)
    {
        _writer?.WriteStartObject(field.Key);
        if (HasSender) return Part();
        var part = Part(Peek(field.Name));
        if (part is null) Refuse(field.Name);
        return part;
    }

    public void EndObject(RequestFault? fault)
    {
        _writer?.WriteEndObject();
        if (fault is { } found) Refuse(found);
    }

    /// <summary>Visits each object of a list, and stops at the first fault.</summary>
    /// <param name="field">The list.</param>
    /// <param name="shape">Describes an object.</param>
    /// <param name="sent">The sender's items; null to omit the field.</param>
    /// <param name="isRequired">False when the field may be missing.</param>
    /// <param name="visit">Takes the fields of an object, and returns its fault; null when it has none.</param>
    public void ForEach<TItem>(NamedField field, Shape shape, IReadOnlyList<TItem>? sent, bool isRequired, Func<Message, TItem, RequestFault?> visit)
    {
        Schema?.Add(field, Schemas.List(Schema.Describe(shape)), isRequired);
        if (Json is not null && (isRequired || !Json[field.Name].IsAbsent)) ReadEach(field, Json[field.Name], visit);
        if (sent is null) return;
        _writer?.WriteStartArray(field.Key);
        for (var i = 0; i < sent.Count && !IsTooLarge && (IsWriting || _fault is null); i++)
        {
            _writer?.WriteStartObject();
            EndObject(visit(Part(), sent[i]));
        }

        _writer?.WriteEndArray();
    }

    /// <summary>Counts the bytes that a direct request would have on the wire.</summary>
    /// <exception cref="ArgumentException">The request would not fit into a frame.</exception>
    public void Count(int bytes)
    {
        if (((_whole ?? this).Bytes += bytes) > Frame.BytesMax) throw new ArgumentException("A request has at most 4 MiB.");
    }

    /// <summary>Rejects an unknown field, unless the request may come from one of Pilot's clients.</summary>
    /// <param name="keys">The known keys.</param>
    /// <param name="part">The object; null for that of the message.</param>
    /// <param name="path">The text before each name, such as <c>rules.</c></param>
    public void CheckKeys(KnownKeys keys, JsonObject? part = null, string path = "")
    {
        if (IsLenient || (part ?? Json) is not { } json) return;
        if (keys.Check(json, onlyMisspelt: HasGoDefaults) is { } wrong) Refuse(wrong with { Field = path + wrong.Field });
    }

    /// <summary>Notes the network that a mutation changes. The backbone is refused after all fields.</summary>
    public NetworkId Mutate(NetworkId network)
    {
        _namesBackbone |= network.IsBackbone;
        return network;
    }

    public void Refuse(string name) => Refuse(RequestFault.Argument(name));

    public void Refuse(FieldProblem problem) => Refuse(RequestFault.Argument(problem.Field) with { Problem = problem.Problem });

    public void Refuse(RequestFault fault) => _fault ??= new(fault);

    /// <summary>Reports an invalid field, unless the request is lenient.</summary>
    public void RefuseIfStrict(FieldProblem problem)
    {
        if (!IsLenient) Refuse(problem);
    }

    private T Pass<T>(Field<T> field, T value)
    {
        Count(field.Name.Length + 4);
        return value is not null && field.Type.TryPass(ref value, this, field.Name) ? Check(field, value) : Refuse(field);
    }

    private T Check<T>(Field<T> field, T value)
    {
        if (!field.Type.Accepts(value)) Refuse(RequestFault.Argument(field.Name) with { Problem = field.Type.Problem });
        return value;
    }

    private T Refuse<T>(Field<T> field)
    {
        Refuse(field.Name);
        return field.Type.Blank;
    }

    private void ReadEach<TItem>(NamedField field, JsonValue list, Func<Message, TItem, RequestFault?> visit)
    {
        if (list.Token != JsonTokenType.StartArray)
        {
            Refuse(field.Name);
            return;
        }

        var items = new JsonArray(list);
        while (_fault is null && items.TryReadObject(out var item)) EndObject(item is null ? RequestFault.Argument(field.Name) : visit(Reading(item), default!));
    }

    // An answer that is sent has no faults, so its parts need no state of their own.
    private Message Part() => _isAnswer ? this : new(_writer, whole: _whole ?? this);

    private static Message? Part(JsonValue value) => value.Token == JsonTokenType.StartObject && JsonObject.TryParse(value.Raw, out var json) ? Reading(json) : null;
}

/// <summary>The texts that a client adds to each of its mutations. See <see cref="Mutation.AuditReason"/> and <see cref="Mutation.OnBehalfOf"/>.</summary>
internal readonly record struct AuditNotes(string? Reason, string? Person)
{
    public static AuditNotes Of(Mutation mutation) => new(mutation.AuditReason, mutation.OnBehalfOf);

    public Mutation AddTo(Mutation mutation) => this == default ? mutation : mutation with { AuditReason = Reason, OnBehalfOf = Person };
}
