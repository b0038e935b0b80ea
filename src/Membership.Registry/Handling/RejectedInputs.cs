using System.Text.Json;
using Membership.Protocol.Answers;
using Membership.Protocol.Requests;
using Membership.Queries;
using Membership.Registry.Authentication;
using Membership.Registry.Telemetry;
using Membership.Replication;
using Membership.Replication.Telemetry;
using Membership.State;
using Microsoft.Extensions.Logging;

namespace Membership.Registry.Handling;

/// <summary>Names the tag, value or token file that caused a request to be rejected, and logs an exhausted range.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class RejectedInputs(MembershipReplica replica, AdminTokens tokens, TimeProvider time, ILogger logger)
{
    private const int QuotedCharsMax = 128;

    private readonly LogThrottle _lines = new(LogThrottle.ConnectionPause, time);

    /// <summary>Adds a detail to the writer's error, if it is about a tag or a value.</summary>
    public void Explain(Request request, Actor? caller, AnswerWriter writer)
    {
        if (writer.Error is not { Detail: null, Field: null } error || request.Command is not MutationCommand command) return;
        var mutation = command.Mutation is RunTransaction all && error.Step is { } step ? all.Steps[step].Mutation : command.Mutation;
        if (error.Code == Code.RangeFull && !command.IsDryRun && mutation is AllocateValue allocation) LogExhausted(allocation);
        if (Describe(error.Code, mutation, caller) is { } detail) writer.WriteError(error with { Detail = detail });
    }

    /// <summary>Tells the holder of a token that its file is not private. It may be the only token, so no other request could show this.</summary>
    public void ExplainToken(Request request, AnswerWriter writer)
    {
        if (writer.Error is not { } error || request.AdminToken is not { } token) return;
        if (tokens.ExplainWithheld(token) is { } detail) writer.WriteError(error with { Detail = detail });
    }

    // The input ends up in terminals and logs, so it is shortened and escaped.
    private static string Quote(string input)
    {
        var shown = string.Concat(input.EnumerateRunes().Take(QuotedCharsMax));
        return $"'{JsonEncodedText.Encode(shown)}{(shown.Length < input.Length ? "..." : "")}'";
    }

    private static string? DescribeTags(Mutation mutation)
    {
        IEnumerable<string> tags = mutation switch
        {
            SetMemberTags set => set.Tags,
            AddMemberTags add => add.Tags,
            RemoveMemberTags remove => remove.Tags,
            CreateJoinKey key => key.Tags,
            SetPeerRules set => set.Rules.Pairs.SelectMany(pair => new[] { pair.First, pair.Second }).Where(side => side != TagPair.Any),
            _ => [],
        };
        return tags.FirstOrDefault(tag => !NameRules.IsLabel(tag, Limits.Production.TagBytesMax)) is { } invalid ? $"got {Quote(invalid)}" : null;
    }

    private string? Describe(Code code, Mutation mutation, Actor? caller) => (code, mutation) switch
    {
        (Code.TagInvalid, _) => DescribeTags(mutation),
        (Code.RangeFull, AllocateValue range) => $"{Quote(range.Name)} from {range.First} to {range.Last}",
        (Code.ValueInvalid, AllocateValue allocation) => DescribeHeld(allocation, caller),
        (_, AllocateValue allocation) => DescribeValue(code, allocation.Scope, allocation.Name, caller),
        (Code.ValueInvalid or Code.ValueTaken, SetValue set) when DescribeAddress(set, caller) is { } address => address,
        (Code.ValueTaken, SetValue set) => DescribeTaken(set, caller),
        (_, SetValue set) => DescribeValue(code, set.Scope, set.Name, caller),
        (Code.RangeFull, SetAddressRange) => "the members of some network don't all fit into the new range, so nothing has changed",
        (Code.ValueNameInUse, SetAddressRange) => "members have addresses in another value, which can no longer change",
        (Code.Suspended, ApproveMember) => "an approval never lifts a suspension",
        (Code.ValueNameInvalid, RemoveValue remove) => $"got {Quote(remove.Name)}",
        (Code.ValueNameInvalid, DeclareValue declare) => $"got {Quote(declare.Declaration.Name)}",
        (Code.ValueNameInUse or Code.ValueTooLarge, DeclareValue declare) => $"value {Quote(declare.Declaration.Name)}",
        _ => null,
    };

    private string? DescribeValue(Code code, Scope scope, string name, Actor? caller) => code switch
    {
        Code.ValueNameInvalid => $"got {Quote(name)}",
        Code.NotAMember when scope.Network is null => "a node needs an active membership in some network to store its own values",

        // Only admins may read declarations.
        Code.NotAuthorized when caller is { IsAdmin: true } => DescribeScopes(scope, name),
        Code.NotAuthorized or Code.ValueInvalid or Code.ValueNotUnique or Code.ValueTooLarge or Code.TooManyValues or Code.ValuesFull => $"value {Quote(name)}",
        _ => null,
    };

    // The holder may be another tenant's machine. It is named only if the caller can find this value, and see that node.
    private string DescribeTaken(SetValue set, Actor? caller)
    {
        var holder = replica.Read((set, caller), static (state, of) =>
        {
            var viewer = new Viewer(state, of.caller);
            var found = viewer.FindValue(of.set.Name, of.set.Content, of.set.Scope.Node is null ? null : of.set.Scope.Network).Answer;
            return found?.Scope.Node is { } node && viewer.GetNode(node).IsOk ? node : NodeId.Nobody;
        });
        return holder.IsNobody ? $"value {Quote(set.Name)}" : $"value {Quote(set.Name)}, which node {holder} has with this content";
    }

    // Returns null for any other value than the stored range's.
    private string? DescribeAddress(SetValue set, Actor? caller) => replica.Read((set, caller), static (state, of) =>
    {
        if (state.Tables.Machines.Plan is not { } plan || plan.ValueName != of.set.Name) return null;
        if (of.set.Scope is not { Network: { } network, Node: { } node }) return null;
        if (plan.Read(of.set.Content) is not { } number)
            return $"{Quote(plan.ValueName)} must be an address from {plan.AddressOf(1)} to {plan.AddressOf(plan.Last)}, or a number from 1 to {plan.Last}";

        var subject = $"value {Quote(plan.ValueName)}";
        var viewer = new Viewer(state, of.caller);
        if (Addresses.FindCollision(state.Tables, network, node, number) is not { } holder) return subject;
        var isShown = viewer.GetNode(holder.Node).IsOk && viewer.GetValue(Scope.Of(holder.Network, holder.Node), plan.ValueName).IsOk;
        return isShown ? $"{subject}: node {holder.Node} has {plan.AddressOf(number)} in network {holder.Network}, so a machine would see it twice" : subject;
    });

    private string? DescribeScopes(Scope scope, string name)
    {
        var declaration = replica.Engine.Store.Read(name, static (state, name) => state.Tables.Values.DeclarationOf(name));
        if (declaration is null || declaration.Allows(scope)) return null;
        return $"{Quote(name)} is declared only for these scopes: {declaration.Scopes}";
    }

    // The content is unknown if the caller may not read it, the scope has a placeholder id, or this replica lags.
    private string DescribeHeld(AllocateValue allocation, Actor? caller)
    {
        var held = replica.Engine.Store.Read(allocation, (state, of) => new Viewer(state, caller).GetValue(of.Scope, of.Name).Answer?.Content);
        var content = held is { } found && found.AsNumber() is null ? Quote($"{found}") : "other content";
        return $"{Quote(allocation.Name)} holds {content} instead of decimal digits without leading zeros, such as 53";
    }

    private void LogExhausted(AllocateValue allocation)
    {
        // The range is left out of the key, so that a caller cannot flood the log by varying it.
        var network = allocation.Scope.Network ?? NetworkId.Backbone;
        if (_lines.IsDue($"{network} {allocation.Name}")) logger.RangeExhausted(allocation.Name, network, allocation.First, allocation.Last);
    }
}
