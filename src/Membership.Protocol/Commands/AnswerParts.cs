using System.Globalization;
using System.Text;
using System.Text.Json;
using Membership.Client;
using Membership.Protocol.Answers;
using Membership.Protocol.Forms;
using Membership.Protocol.Json;
using Membership.Queries;
using Schema = System.Text.Json.Nodes.JsonObject;

namespace Membership.Protocol.Commands;

/// <summary>The fields that many answers have.</summary>
internal static class AnswerParts
{
    private static readonly Field<RuleSet> RulesOfNetwork = Field.Rules.As(new RulesType());

    public static NetworkId Network<T>(this Fields<T> a, Func<T, NetworkId> get) => a.Take(Field.NetworkId, get);

    /// <summary>Takes a time that the sender has in Unix ms. The wire has whole seconds.</summary>
    public static DateTimeOffset Time<T>(this Fields<T> a, Field<long> field, Func<T, long> get) =>
        DateTimeOffset.FromUnixTimeSeconds(a.Of(get).Take(field, ms => ms / 1000));

    /// <inheritdoc cref="Time"/>
    public static DateTimeOffset? MaybeTime<T>(this Fields<T> a, Field<long> field, Func<T, long?> get) =>
        a.Of(get).Maybe(field, ms => ms / 1000) is { } seconds ? DateTimeOffset.FromUnixTimeSeconds(seconds) : null;

    /// <summary>Takes the expiry in the results of a mutation, if they have one.</summary>
    public static DateTimeOffset? NewExpiry<T>(this Fields<Applied<T>> a) => a.MaybeTime(Field.ExpiresAt, x => ExpiryIn(x.Results));

    public static RuleSet? MaybeRules<T>(this Fields<T> a, Func<T, RuleSet?> get) => a.Maybe(RulesOfNetwork, get);

    /// <summary>Takes an expression policy byte for byte. An empty one is omitted.</summary>
    public static string? MaybeExprPolicy<T>(this Fields<T> a, Func<T, ReadOnlyMemory<byte>?> get) =>
        a.Of(get).Maybe(Field.ExprPolicy, bytes => bytes is { IsEmpty: false } some ? new JsonValue(JsonTokenType.StartObject, some) : null) is { IsAbsent: false } json
            ? Encoding.UTF8.GetString(json.Raw.Span)
            : null;

    /// <summary>Takes the revision that each answer has.</summary>
    public static ulong Revision<T>(this Fields<Found<T>> a)
        where T : class => a.Message.Json is null ? a.Sent(x => x.Revision) : a.Message.Receive(Field.Revision);

    /// <summary>Takes the fields that a new member gets.</summary>
    public static Admission Admission(this Fields<Admitted> a, NetworkId network) => new(
        network, a.Take(Field.Address, x => x.Address), a.Take(Field.Role, x => x.Effects.Results.Role), a.MaybeRules(x => x.Effects.Network?.Network?.Rules),
        a.MaybeExprPolicy(x => x.Effects.Network?.ExprPolicy))
    {
        ExpiresAt = a.MaybeTime(Field.ExpiresAt, x => ExpiryIn(x.Effects.Results)),
        IsSuspended = a.IfTrue(Field.Suspended, x => x.Effects.IsSuspended(x.Address)),
    };

    public static NetworkPolicy Policy(Fields<NetworkPolicy> a) => new(
        (int)Math.Min(a.Take(Field.MaxMembers, p => (uint)p.MaxMembers), int.MaxValue), a.Take(Field.AllowedPorts, p => p.AllowedPorts),
        a.Take(Field.Description, p => p.Description));

    /// <summary>Returns a page, unless the request has no limit and the page does not hold the whole list.</summary>
    public static Found<Page<TItem, TCursor>> Whole<TItem, TCursor>(QueryResult<Page<TItem, TCursor>> page, int? limit)
        where TCursor : struct => limit is null && page.Answer?.Next is not null ? new ErrorAnswer(Code.AnswerTooLarge) : (Found<Page<TItem, TCursor>>)page;

    /// <summary>Returns null for 0.</summary>
    public static TimeSpan? Lifetime(long? seconds) => seconds is > 0 ? TimeSpan.FromSeconds(seconds.Value) : null;

    /// <summary>Returns the cursor that is a number.</summary>
    public static PageCursor? Cursor(ulong? number) => number is { } some ? new(some.ToString(NumberFormatInfo.InvariantInfo)) : null;

    /// <summary>Returns the cursor that is a text.</summary>
    public static PageCursor? Cursor(string? text) => text is null ? null : new(Encoding.UTF8.GetString(JsonValue.OfText(text).Raw.Span));

    /// <summary>Returns the cursor that is a revision. It is a text, because a number would mean an id.</summary>
    public static PageCursor? RevisionCursor(ulong? revision) => Cursor(revision?.ToString(NumberFormatInfo.InvariantInfo));

    private static long? ExpiryIn(MutationResults results) => results.ExpiresAt == 0 ? null : results.ExpiresAt * 1000L;

    private sealed class RulesType : FieldType<RuleSet>
    {
        public override void Write(Utf8JsonWriter json, RuleSet value, Message message) => RulesJson.Write(json, value);

        public override bool TryRead(JsonValue json, Message message, string name, out RuleSet value) => RulesJson.TryParse(json.Raw, out value!);

        public override Schema Describe(bool isRequest) => Field.Rules.Type.Describe(isRequest);
    }
}

/// <summary>A node that has become a member.</summary>
internal sealed record Admitted(NodeAddress Address, Effects Effects);
