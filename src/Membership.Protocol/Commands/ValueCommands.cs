using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Unicode;
using Membership.Client;
using Membership.Protocol.Forms;
using Membership.Protocol.Json;
using Membership.Protocol.Requests;
using Membership.Queries;
using static Membership.Protocol.Commands.AnswerParts;

namespace Membership.Protocol.Commands;

/// <summary>The commands for the application's values.</summary>
internal static class ValueCommands
{
    // The number of values on a page when the request sets no limit.
    private const int ValuesMax = 1_000;

    private static readonly Field<ScopeKinds> KnownScopes = Field.Scopes.As(FieldTypes.Texts.Map<ScopeKinds>(kinds => kinds.ToTexts(), ScopeKindsText.TryParse));
    private static readonly Field<ValueCursor> AfterValue = Field.After.As(FieldTypes.Text.Map<ValueCursor>(TextOf, TryParse));
    private static readonly Field<uint> Allocated = new(Field.Number.Name, FieldTypes.UInt, "The number allocated to the node or member.", "1");

    internal static readonly Shape<StoredValue, StoredValue> Value = new("Value", a => new(
        new(a.Maybe(Field.NetworkId, v => v.Scope.Network), a.Maybe(Field.NodeId, v => v.Scope.Node)), a.Take(Field.Name, v => v.Name),
        Content(a.Of(v => v.Content), takesJson: true, isRequest: false), a.Take(Field.Revision, v => v.Revision)));

    // A later release may know further scopes.
    private static readonly Shape<ValueDeclaration, ValueDeclaration> Declaration = new("ValueDeclaration", a => new(a.Take(Field.Name, d => d.Name))
    {
        Unique = a.Take(Field.Unique, d => d.Unique),
        Readers = Readers(a.Of(d => d.Readers)),
        Writers = a.Take(Field.Writers, d => d.Writers),
        MaxBytes = a.Take(Field.MaxBytes, d => d.MaxBytes),
        Quiet = a.Take(Field.Quiet, d => d.Quiet),
        Scopes = ScopeKindsText.TryParse(a.Maybe(Field.Scopes, d => d.Scopes == ScopeKinds.Any ? null : d.Scopes.ToTexts()) ?? [], out var kinds) ? kinds : ScopeKinds.Any,
    });

    public static readonly Change<ValueDeclaration, DeclareValue, ValueDeclaration> DeclareValue = new(
        "declare_value", "Declares the rules for all values with a given name.", Credential.Admin, CommandOrder.Pipelined,
        request: f => new DeclareValue(new(f.Take(Field.Name, d => d.Name))
        {
            Unique = f.Maybe(Field.Unique, d => d.Unique) ?? false,
            Readers = f.Maybe(Field.Readers, d => d.Readers) ?? default,
            Writers = f.Maybe(Field.Writers, d => d.Writers) ?? default,
            MaxBytes = f.Maybe(Field.MaxBytes, d => d.MaxBytes) ?? 0,
            Quiet = f.Maybe(Field.Quiet, d => d.Quiet) ?? false,
            Scopes = f.Maybe(KnownScopes, d => d.Scopes == ScopeKinds.Any ? null : d.Scopes) ?? ScopeKinds.Any,
        }),
        answer: a => new(a.Take(Field.Name, x => x.Mutation.Declaration.Name)))
    {
        Finish = (declared, _) => declared,
    };

    public static readonly Change<(ScopeRef Scope, string Name, ValueContent Content), SetValue, ValueChange> SetValue = new(
        "set_value", "Stores an application value.", Credential.Any, CommandOrder.Pipelined,
        request: f => new SetValue(f.Scope(i => i.Scope), f.Take(Field.Name, i => i.Name), Content(f.Of(i => Valid(i.Content)), takesJson: true, isRequest: true)),
        answer: a => new(a.Take(Field.Name, x => x.Mutation.Name), a.Take(Field.Existing, x => x.Results.Existed)))
    {
        Example = Field.Text,
    };

    public static readonly Change<(ScopeRef Scope, string Name), RemoveValue, ValueChange> RemoveValue = new(
        "remove_value", "Deletes an application value.", Credential.Any, CommandOrder.Pipelined,
        request: f => new RemoveValue(f.Scope(i => i.Scope), f.Take(Field.Name, i => i.Name)),
        answer: a => new(a.Take(Field.Name, x => x.Mutation.Name), a.Take(Field.Existing, x => x.Results.Existed)));

    public static readonly Change<(ScopeRef Scope, string Name, uint First, uint Last), AllocateValue, AllocatedValue> AllocateValue = new(
        "allocate_value", "Allocates a free number to a node or member as a unique value.", Credential.Any, CommandOrder.Pipelined,
        request: f => new AllocateValue(
            f.Holder(i => i.Scope), f.Take(Field.Name, i => i.Name), f.Take(Field.First, i => i.First), f.Take(Field.Last, i => i.Last)),
        answer: a => new(a.Take(Allocated, x => x.Results.Allocated), a.Take(Field.Existing, x => x.Results.Existed)));

    public static readonly Question<(ScopeRef Scope, string Name), GetValue, StoredValue, StoredValue> GetValue = new(
        "get_value", "Returns an application value.",
        request: f => new(f.Scope(i => i.Scope), f.Take(Field.Name, i => i.Name)),
        find: (q, s) => s.State.GetValue(q.Scope, q.Name),
        answer: a => a.Object(Field.Value, Value, x => x.Value));

    public static readonly Question<(string Name, ValueContent Content, NetworkId? Network), FindValue, StoredValue, StoredValue> FindValue = new(
        "find_value", "Finds a unique value by its content.",
        request: f => new(
            f.Take(Field.Name, i => i.Name), Content(f.Of(i => i.Content with { Kind = ValueKind.Bytes }), takesJson: false, isRequest: true),
            f.Maybe(Field.NetworkId, i => i.Network)),
        find: (q, s) => s.State.FindValue(q.Name, q.Content, q.Among),
        answer: a => a.Object(Field.Value, Value, x => x.Value))
    {
        Example = Field.Text,
    };

    public static readonly Question<ValueSelection, ListValues, Page<StoredValue, ValueCursor>, ListPage<StoredValue>> ListValues = new(
        "list_values", "Lists the values in a scope.",
        request: f => new(
            new(f.Scope(i => i.Scope)) { Name = f.Maybe(Field.Name, i => i.Name), Nested = f.Maybe(Field.Nested, i => i.Nested) ?? false }, f.Limit(), f.After(AfterValue)),
        find: (q, s) => s.State.ListValues(q.Selection, q.Limit ?? ValuesMax, q.After),
        answer: a => new(a.List(Field.Values, Value, x => x.Value.Items), a.Maybe(Field.Next, x => x.Value.Next is { } next ? Cursor(TextOf(next)) : null)));

    public static readonly Question<None, ListValueDeclarations, IReadOnlyList<ValueDeclaration>, ImmutableArray<ValueDeclaration>> ListValueDeclarations = new(
        "list_value_declarations", "Lists value declarations.",
        request: _ => new(),
        find: (_, s) => s.State.ListValueDeclarations(),
        answer: a => a.List(Field.Declarations, Declaration, x => x.Value));

    // Earlier clients refuse a level that they do not know.
    private static ValueAccess Readers(Fields<ValueAccess> a)
    {
        var known = a.Take(Field.Readers, level => level == ValueAccess.Peers ? ValueAccess.Holder : level);
        return a.IfTrue(Field.PeersRead, level => level == ValueAccess.Peers) ? ValueAccess.Peers : known;
    }

    // A value has exactly one of the fields for its content.
    private static ValueContent Content(Fields<ValueContent> f, bool takesJson, bool isRequest)
    {
        var text = f.Maybe(Field.Text, c => c.Kind == ValueKind.Text ? c.Bytes : default(ReadOnlyMemory<byte>?));
        var bytes = f.Maybe(Field.Bytes, c => c.Kind is not (ValueKind.Text or ValueKind.Json) ? c.Bytes : default(ReadOnlyMemory<byte>?));
        var json = takesJson ? f.Maybe(Field.Json, c => c.Kind == ValueKind.Json ? new JsonValue(JsonTokenType.Null, c.Bytes) : null) : null;
        if (isRequest && (text is null ? 0 : 1) + (bytes is null ? 0 : 1) + (json is null ? 0 : 1) != 1)
            f.Message.RefuseIfStrict(new(Field.Text.Name, takesJson ? "or json or bytes is required, and only one of them" : "or bytes is required, and only one of them"));
        return json is { } raw ? new(ValueKind.Json, raw.Raw.ToArray()) : bytes is { } some ? new(ValueKind.Bytes, some) : new(ValueKind.Text, text ?? default);
    }

    private static ValueContent Valid(ValueContent content) =>
        (content.Kind == ValueKind.Json ? ValueJson.IsValid(content.Bytes.Span) : content.Kind != ValueKind.Text || Utf8.IsValid(content.Bytes.Span))
            ? content
            : throw new ArgumentException($"The content is not valid {(content.Kind == ValueKind.Json ? "JSON" : "UTF-8")}.", nameof(content));

    // A cursor has the form NETWORK/NODE/NAME, with 0 for a missing id.
    private static string TextOf(ValueCursor cursor) =>
        string.Create(CultureInfo.InvariantCulture, $"{cursor.Scope.Network?.Value ?? 0}/{cursor.Scope.Node?.Value ?? 0}/{cursor.Name}");

    private static bool TryParse(string text, out ValueCursor cursor)
    {
        cursor = default;
        if (text.Split('/', 3) is not [var first, var second, var name] || !NetworkId.TryParse(first, out var network) || !NodeId.TryParse(second, out var node)) return false;
        cursor = new(new(network, node), name);
        return true;
    }
}
