using System.Buffers;
using System.Collections.Immutable;
using System.Globalization;
using Membership.Audit;
using Membership.Events;
using Membership.Serialization;
using MessagePack;
using SerializerFoundation;

namespace Membership.Tests.Scenarios;

/// <summary>Formats outcomes and events with names instead of ids.</summary>
internal sealed class OutcomeText(ScenarioNames names)
{
    /// <summary>Returns <c>ok</c> with the results of the command, or <c>rejected: code</c>. The results of each step are in brackets.</summary>
    public string Of(Request request, Outcome outcome)
    {
        var text = outcome switch
        {
            { Transaction.FailedStep: { } step } => $"rejected: {CodeName(outcome.Code)} step={step}",
            { Transaction.FailedCondition: { } condition } => $"rejected: {CodeName(outcome.Code)} condition={condition}",
            { IsOk: false } => $"rejected: {CodeName(outcome.Code)}",
            { Transaction: null } => $"ok{Results(request.Kind, outcome.Results)}",
            _ => $"ok revision={outcome.Revision}{string.Concat(request.Parts(outcome).Select(step => $" [{Results(step.Kind, step.Results).Trim()}]"))}",
        };
        if (!outcome.IsOk) text += ShownEnd(outcome.Results);
        return outcome.Repeated ? string.Create(CultureInfo.InvariantCulture, $"{text} (stored at revision {outcome.Revision})") : text;
    }

    /// <summary>Returns the action and the attributes of an event.</summary>
    public string Of(Event e)
    {
        var bytes = new ArrayBufferWriter<byte>();
        var attributes = new AttributeWriter(new FieldWriter(bytes));
        e.Describe(ref attributes);
        attributes.Flush();
        var reader = new ReadOnlySpanReadBuffer(bytes.WrittenSpan);
        var text = e.Action;
        for (var left = reader.ReadMapHeader(); left > 0; left--)
        {
            var name = reader.ReadString()!;
            text += $" {name}={Value(name, ref reader)}";
        }

        return text;
    }

    /// <summary>Formats an audit record without its attributes: the actor, its role and the request id.</summary>
    public string Of(AuditEntry entry)
    {
        var request = entry.RequestId is { } id ? names.TextOf(id) : "none";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{entry.Number}: {entry.Action} revision={entry.Revision} at={ScenarioTime.ToText(entry.Time)}"
            + $" by={ActorText(entry.Actor)} as={entry.ActorRole} request={request}");
    }

    /// <summary>Returns the name of a code. Two codes have the name <c>not_a_member</c>, so the code of the role check gets an addition here.</summary>
    public static string CodeName(Code code) => code == Code.ActorNotAMember ? "not_a_member (the actor)" : code.ToName();

    public static string Quoted(string text) =>
        text.Length == 0 || text.AsSpan().ContainsAny(" \"'\n") ? $"\"{text.Replace("\n", "\\n", StringComparison.Ordinal)}\"" : text;

    // Shows a key by its name, because a key has no number.
    private string ActorText(string actor) => actor.StartsWith("key:", StringComparison.Ordinal)
        ? $"key:{names.TextOf(new PublicKey(Convert.FromBase64String(actor["key:".Length..])))}"
        : actor;

    private string Results(MutationKind kind, MutationResults r) => kind switch
    {
        MutationKind.RegisterNode or MutationKind.DeregisterNode =>
            $" node_id={names.TextOf(r.Node)} existing={(r.Flag ? "true" : "false")}",
        MutationKind.RotateNodeKey => string.Create(
            CultureInfo.InvariantCulture, $" node_id={names.TextOf(r.Node)} key_version={r.Number}"),
        MutationKind.SetExternalId or MutationKind.SetTaskExec => $" node_id={names.TextOf(r.Node)}",
        MutationKind.CreateNetwork => string.Create(CultureInfo.InvariantCulture, $" network_id=#{r.Network}"),
        MutationKind.CorrectClusterTime => string.Create(CultureInfo.InvariantCulture, $" set_back_s={r.Number}"),
        MutationKind.SetRbacPreassignments => string.Create(CultureInfo.InvariantCulture, $" count={r.Number}"),
        MutationKind.JoinNetwork or MutationKind.RespondInvite or MutationKind.DecideJoinRequest or MutationKind.PromoteMember or MutationKind.DemoteMember =>
            r.Role == Role.None ? "" : $" role={r.Role.ToText()}{ShownEnd(r)}",
        MutationKind.TransferOwnership => $" old_owner={names.TextOf(r.Node)}",
        MutationKind.SetValue or MutationKind.RemoveValue or MutationKind.RequestJoin or MutationKind.LiftRemoval =>
            $" existing={(r.Flag ? "true" : "false")}",
        MutationKind.AllocateValue => string.Create(CultureInfo.InvariantCulture, $" number={r.Number} existing={(r.Flag ? "true" : "false")}"),
        MutationKind.SetAddressRange => string.Create(CultureInfo.InvariantCulture, $" moved={r.Number}"),
        MutationKind.InviteToNetwork => r.Flag ? " status=already_invited" : "",
        MutationKind.SetMember => $" role={r.Role.ToText()} existing={(r.Flag ? "true" : "false")}",
        MutationKind.SetMemberExpiry or MutationKind.SetNodeExpiry or MutationKind.SetNodeEphemeral or MutationKind.RenewNode => $" expires_at={End(r.Number)}",
        MutationKind.JoinWithKey => $" role={r.Role.ToText()} expires_at={End(r.Number)}",
        MutationKind.EnrolNode => $" node_id={names.TextOf(r.Node)} role={r.Role.ToText()} existing={(r.Flag ? "true" : "false")} expires_at={End(r.Number)}"
            + (r.Network.IsBackbone ? "" : " key_not_applied=true"),
        MutationKind.CreateJoinKey or MutationKind.RotateSigningKey => string.Create(CultureInfo.InvariantCulture, $" key_id={r.Number}"),
        _ => r == default ? "" : $" {r}",
    };

    // Some results have an expiry only if a guest is involved.
    private static string ShownEnd(MutationResults results) => results.Number == 0 ? "" : $" expires_at={End(results.Number)}";

    private static string End(ulong seconds) => seconds == 0 ? "never" : ScenarioTime.ToText((long)seconds * 1000);

    private string Value(string name, ref ReadOnlySpanReadBuffer r)
    {
        switch (MessagePackCode.ToMessagePackType(r.GetUnreadSpan()[0]))
        {
            case MessagePackType.Boolean:
                return r.ReadBoolean() ? "true" : "false";
            case MessagePackType.Integer:
                return Number(name, r.ReadUInt64());
            case MessagePackType.Array:
                var items = ImmutableArray.CreateBuilder<string>();
                for (var left = r.ReadArrayHeader(); left > 0; left--) items.Add(Value("", ref r));
                return $"[{string.Join(',', items)}]";
            case MessagePackType.String when name == "public_key":
                return names.TextOf(PublicKey.Parse(r.ReadString()!));
            default:
                return Quoted(r.ReadString()!);
        }
    }

    private string Number(string name, ulong value) => name switch
    {
        "network_id" => names.TextOf(new NetworkId((ushort)value)),
        "node_id" or "target_node_id" or "inviter_id" or "creator_node_id" or "old_owner" or "new_owner" =>
            names.TextOf(new NodeId((uint)value)),
        "expires_at" => End(value),
        "old_time" or "new_time" => ScenarioTime.ToText((long)value),
        _ => value.ToString(CultureInfo.InvariantCulture),
    };
}
