using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Membership.Protocol.Commands;
using Membership.Protocol.Forms;
using Membership.Protocol.Json;
using Membership.Protocol.Signing;

namespace Membership.Protocol.Requests;

/// <summary>Converts the content of a frame into a typed request, and performs all checks that need neither credentials nor the state.</summary>
/// <remarks>
/// Source: reference/protocol.md. The parser checks the JSON, the envelope, the command name, the fields of the command, and the shared fields, in
/// this order. At the end it rejects a mutation that names the backbone. Thread-safe. Invalid bytes never cause an exception. Time and memory are linear in the
/// number of bytes.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RequestParser
{
    // A log entry cannot contain a later time.
    private const ulong IssuedAtMax = FieldTypes.SecondsMax;

    private static readonly FrozenDictionary<string, CommandDefinition> Commands = ByName(AllCommands.Rows);
    private static readonly FrozenDictionary<string, CommandDefinition> StockCommands = ByName([.. AllCommands.Rows, .. AllCommands.StockRows]);

    private static readonly string[] SharedFields =
        [FieldNames.Type, FieldNames.Call, FieldNames.AnyOrder, FieldNames.TraceParent, FieldNames.EndPoints, FieldNames.Signer, FieldNames.Cluster, FieldNames.IssuedAt];

    // Attempts with the same idempotency key may differ in these fields.
    private static readonly FrozenSet<string> AttemptFields = FrozenSet.Create(
        StringComparer.Ordinal,
        [.. SharedFields.Except([FieldNames.Type]), FieldNames.RequestId, FieldNames.Settled, FieldNames.IdempotencyKey, FieldNames.AdminToken, FieldNames.Signature]);

    // Only these commands are read leniently, because stock clients send no others.
    private static readonly FrozenSet<string> SentByStockClients = FrozenSet.Create(
        StringComparer.Ordinal,
        [
            .. AllCommands.StockRows.Select(row => row.Name),
            "register_node", "deregister_node", "set_external_id", "set_task_exec", "create_network", "delete_network", "rename_network", "set_network_enterprise",
            "set_join_rule", "set_network_policy", "set_expr_policy", "set_rbac_preassignments", "join_network", "leave_network", "kick_member", "promote_member",
            "demote_member", "transfer_ownership", "set_member_tags", "invite_to_network", "respond_invite", "list_networks", "list_nodes", "get_member_role",
            "get_member_tags", "get_network_policy", "get_expr_policy", "poll_invites",
        ]);

    private static readonly KnownKeys EnvelopeKeys = new(
        [FieldNames.Type, FieldNames.Call, FieldNames.AnyOrder, FieldNames.TraceParent, "payloadType", "payload", "signatures"],
        "the envelope: put it into the payload") { Offered = [] };

    private static readonly ConcurrentDictionary<CommandDefinition, KnownKeys> Keys = [];

    private readonly FrozenDictionary<string, CommandDefinition> _commands;
    private readonly bool _isLenient;

    /// <summary>Creates a parser for the commands of the specification.</summary>
    /// <param name="takesStockWords">True to also accept the commands that only stock clients of the Pilot Protocol send, such as <c>register</c>.</param>
    public RequestParser(bool takesStockWords = false)
        : this(takesStockWords ? StockCommands : Commands, isLenient: takesStockWords)
    {
    }

    private RequestParser(FrozenDictionary<string, CommandDefinition> commands, bool isLenient) => (_commands, _isLenient) = (commands, isLenient);

    /// <summary>A parser of the same commands for an endpoint that stock clients do not use. See <see cref="Message.IsLenient"/>.</summary>
    internal RequestParser Strict => field ??= new(_commands, isLenient: false);

    /// <summary>A parser of the same commands for the handlers that have Go's names. See <see cref="Message.HasGoDefaults"/>.</summary>
    internal RequestParser WithGoDefaults => field ??= new(_commands, _isLenient) { HasGoDefaults = true };

    /// <summary>The names of all commands, except those that only stock clients send.</summary>
    public static IReadOnlyCollection<string> Types => Commands.Keys;

    /// <summary>The parser of the commands of the specification.</summary>
    internal static RequestParser Standard { get; } = new();

    private bool HasGoDefaults { get; init; }

    /// <summary>Reads a request.</summary>
    /// <param name="json">
    /// The content of one frame. The request refers to these bytes, so they must not change while the request is used. If you reuse the buffer, pass a copy.
    /// </param>
    /// <param name="request">The request; null when the method returns false.</param>
    /// <param name="fault">The reason why the request is invalid, when the method returns false.</param>
    /// <returns>True when the request is valid.</returns>
    public bool TryParse(ReadOnlyMemory<byte> json, [NotNullWhen(true)] out Request? request, out RequestFault fault) =>
        TryParse(json, out request, out fault, out _);

    /// <summary>Reads a request. If the call number is valid, the method returns it even for an invalid request.</summary>
    internal bool TryParse(ReadOnlyMemory<byte> json, [NotNullWhen(true)] out Request? request, out RequestFault fault, out ulong? call)
    {
        (request, call) = (null, null);
        fault = new(Code.InvalidJson);
        if (!JsonObject.TryParse(json, out var parsed)) return false;
        if (!TryReadCall(parsed, out call))
        {
            fault = RequestFault.Argument(FieldNames.Call);
            return false;
        }

        if (!parsed[FieldNames.Type].IsText(SignedEnvelope.Type)) return TryReadPlain(json, parsed, call, out request, out fault);
        if (!SignedEnvelope.TryRead(parsed, out var envelope, out var wrongField))
        {
            fault = RequestFault.Argument(wrongField);
            return false;
        }

        return JsonObject.TryParse(envelope.Payload, out var payload) && TryReadSigned(parsed, envelope, payload, call, out request, out fault);
    }

    // The call number is outside the signed payload, because it serves only to match the answer to the request.
    private static bool TryReadCall(JsonObject parsed, out ulong? call)
    {
        call = null;
        if (parsed[FieldNames.Call] is not { IsAbsent: false } value) return true;
        if (!value.TryGetNumber(ulong.MaxValue, out var number)) return false;
        call = number;
        return true;
    }

    private static bool IsInAnyOrder(JsonObject parsed, ulong? call) => call is not null && parsed[FieldNames.AnyOrder].Token == JsonTokenType.True;

    private static string? TraceParentOf(JsonObject parsed) =>
        parsed[FieldNames.TraceParent] is { Token: JsonTokenType.String, Raw.Length: < 128 } value ? value.ToText() : null;

    private Message FieldsOf(JsonObject json, CommandDefinition definition, bool isLenient)
    {
        var fields = Message.Reading(json, isLenient && SentByStockClients.Contains(definition.Name), HasGoDefaults);

        // These two fields have a remedy of their own.
        if (definition is MutationDefinition && json[FieldNames.DryRun] is { IsAbsent: false, Token: not JsonTokenType.False })
            fields.Refuse(new FieldProblem(FieldNames.DryRun, "is not a field: send the change as a step of the command dry_run"));
        if (definition != TransactionCommands.RunTransaction && definition != TransactionCommands.DryRun && !json[FieldNames.Conditions].IsAbsent)
            fields.Refuse(new FieldProblem(FieldNames.Conditions, "is not a field of this command: send a change as a step of run_transaction"));
        fields.CheckKeys(KeysOf(definition));
        return fields;
    }

    /// <summary>Returns true when a request without a signature may say when it was made.</summary>
    /// <remarks>The correction of cluster time must work while cluster time is wrong, and a repetition of it changes nothing.</remarks>
    internal static bool HasTimeOfIssue(Command command) => command is MutationCommand { Mutation: not CorrectClusterTime };

    /// <summary>Returns the schema of a request without a signature.</summary>
    internal static MessageSchema SchemaOf(CommandDefinition definition, SchemaCatalog? catalog = null)
    {
        var schema = new MessageSchema(isRequest: true, catalog);
        var f = Message.Describing(schema);
        var command = definition.Receive(f);
        _ = (ReadIdentity(f), ReadIssuedAt(f, command), ReadCredentials(f), Optional(f, Field.Cluster));
        return schema;
    }

    /// <summary>Returns the keys that a request with this command can have.</summary>
    internal static KnownKeys KeysOf(CommandDefinition definition) => Keys.GetOrAdd(definition, static command =>
    {
        var own = new MessageSchema(isRequest: true);
        command.Receive(Message.Describing(own));
        string[] shared = [.. SharedFields, FieldNames.RememberSigner, FieldNames.RememberedSigner, FieldNames.Conditions, FieldNames.DryRun];

        // Clients send the size and the start of a page with any query whose options have them.
        string[] ofQueries = command is QueryDefinition ? [Field.Limit.Name, Field.After.Name] : [];
        return new([.. SchemaOf(command).Names, .. shared, .. ofQueries], command.Name) { Offered = [.. own.Names] };
    });

    private bool TryReadPlain(
        ReadOnlyMemory<byte> json, JsonObject parsed, ulong? call, [NotNullWhen(true)] out Request? request, out RequestFault fault)
    {
        request = null;
        if (!TryFindCommand(parsed, out var definition, out fault)) return false;
        // Stock clients send no request id.
        var f = FieldsOf(parsed, definition, _isLenient && parsed[FieldNames.RequestId].IsAbsent);
        var command = definition.Receive(f);
        var (id, settled) = ReadIdentity(f);
        var issuedAt = id is null ? null : ReadIssuedAt(f, command);
        var (adminToken, signature) = ReadCredentials(f);
        var cluster = Optional(f, Field.Cluster);
        var remembered = adminToken is null && signature is null && f.Has(Field.RememberedSigner) ? f.Receive(Field.RememberedSigner) : (NodeId?)null;
        if (HasFault(f, ref fault)) return false;
        var content = id is { IsOfKey: true }
            ? RequestContent.OfFields(parsed, AttemptFields)
            : RequestContent.Plain(json, parsed.RangeOf(FieldNames.AdminToken), parsed.RangeOf(FieldNames.Signature));
        request = new(definition, command, content)
        {
            Call = call,
            WantsEndPoints = f.Peek(FieldNames.EndPoints).Token == JsonTokenType.True,
            RequestId = id,
            Settled = settled,
            IsInAnyOrder = IsInAnyOrder(parsed, call),
            TraceParent = TraceParentOf(parsed),
            IssuedAt = issuedAt,
            AdminToken = adminToken,
            LegacySignature = signature,
            RememberedSigner = remembered,
            Cluster = cluster,
        };
        return true;
    }

    private bool TryReadSigned(
        JsonObject outside, SignedEnvelope envelope, JsonObject payload, ulong? call, [NotNullWhen(true)] out Request? request, out RequestFault fault)
    {
        request = null;
        if (!TryFindCommand(payload, out var definition, out fault)) return false;
        var f = FieldsOf(payload, definition, isLenient: false);
        f.CheckKeys(EnvelopeKeys, outside);
        var command = definition.Receive(f);
        var claims = ReadClaims(f, command, envelope);
        var (id, settled) = ReadIdentity(f);
        if (id is null && command is MutationCommand { IsDryRun: false }) f.Refuse(FieldNames.RequestId);
        if (f.Has(Field.AdminToken)) f.Refuse(FieldNames.AdminToken);
        var rememberOn = Optional(f, Field.RememberSigner);
        if (HasFault(f, ref fault)) return false;
        request = new(definition, command, id is { IsOfKey: true } ? RequestContent.OfFields(payload, AttemptFields) : RequestContent.Signed(envelope.Payload))
        {
            Call = call,
            WantsEndPoints = f.Peek(FieldNames.EndPoints).Token == JsonTokenType.True,
            RequestId = id,
            Settled = settled,
            IsInAnyOrder = IsInAnyOrder(outside, call),
            TraceParent = TraceParentOf(outside),
            IssuedAt = claims.IssuedAt,
            Claims = claims,
            RememberOn = rememberOn,
        };
        return true;
    }

    private bool TryFindCommand(JsonObject parsed, [NotNullWhen(true)] out CommandDefinition? definition, out RequestFault fault)
    {
        fault = new(Code.UnknownCommand);
        definition = null;
        return parsed[FieldNames.Type] is { Token: JsonTokenType.String } name && _commands.TryGetValue(name.ToText(), out definition);
    }

    private static SignedClaims ReadClaims(Message f, Command command, SignedEnvelope envelope)
    {
        var signer = f.Receive(Field.Signer);
        var isRegistration = command is MutationCommand { RegisteredKey: not null };
        if (signer != envelope.KeyId || signer.IsNobody != isRegistration) f.Refuse(FieldNames.Signer);
        var cluster = f.Receive(Field.Cluster);
        var issuedAt = Math.Min(f.Receive(Field.IssuedAt), IssuedAtMax);
        return new(signer, cluster, (long)issuedAt, envelope);
    }

    private static long? ReadIssuedAt(Message f, Command command) =>
        HasTimeOfIssue(command) && f.Has(Field.IssuedAt) ? (long)Math.Min(f.Receive(Field.IssuedAt), IssuedAtMax) : null;

    private static string? Optional(Message f, Field<string> field) => f.Has(field) ? f.Receive(field) : null;

    private static (string? AdminToken, string? Signature) ReadCredentials(Message f) => (Optional(f, Field.AdminToken), Optional(f, Field.Signature));

    private static (RequestId? Id, ulong? Settled) ReadIdentity(Message f)
    {
        RequestId? id = null;
        Span<ulong> halves = stackalloc ulong[2];
        if (f.Has(Field.RequestId))
        {
            if (!HexNumbers.TryRead(f.Peek(FieldNames.RequestId), halves)) f.Refuse(FieldNames.RequestId);
            id = new(halves[0], halves[1]);
        }

        if (Optional(f, Field.IdempotencyKey) is { } key)
        {
            var ofKey = RequestId.IsIdempotencyKey(key) ? RequestId.ForKey(key) : (RequestId?)null;
            if (ofKey is null || (id is not null && id != ofKey)) f.Refuse(FieldNames.IdempotencyKey);
            id = ofKey;
        }

        if (!f.Has(Field.Settled)) return (id, null);

        // A sequence is the second half of a request id.
        if (!HexNumbers.TryRead(f.Peek(FieldNames.Settled), halves[1..]) || id is null || halves[1] >= id.Value.Sequence) f.Refuse(FieldNames.Settled);
        return (id, halves[1]);
    }

    private static bool HasFault(Message f, ref RequestFault fault)
    {
        fault = f.Fault ?? default;
        return f.Fault is not null;
    }

    private static FrozenDictionary<string, CommandDefinition> ByName(IEnumerable<CommandDefinition> commands) =>
        commands.ToFrozenDictionary(command => command.Name, StringComparer.Ordinal);
}
