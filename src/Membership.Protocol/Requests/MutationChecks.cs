using System.Buffers;
using System.Text.Json;
using Membership.Protocol.Json;
using Membership.Protocol.Signing;

namespace Membership.Protocol.Requests;

/// <summary>Checks the keys and documents of a mutation, which the state machine does not parse. Every proposal passes these checks.</summary>
/// <remarks>Source: Membership/Entries/DESIGN.md.</remarks>
internal static class MutationChecks
{
    /// <summary>Returns the mutation with its verdict, and without the excess of oversized fields. An error that the mutation already has is kept.</summary>
    /// <param name="mutation">A mutation whose shape is valid.</param>
    public static Mutation Judge(Mutation mutation) => Oversize.Cut(mutation) switch
    {
        RegisterNode m when !KeyValidity.IsValid(m.PublicKey) => m with { Verdict = Code.KeyInvalid },
        EnrolNode m when !KeyValidity.IsValid(m.PublicKey) => m with { Verdict = Code.KeyInvalid },
        RotateNodeKey m when !KeyValidity.IsValid(m.PublicKey) => m with { Verdict = Code.KeyInvalid },
        CreateNetwork { Rules: { } rules } m when !IsValid(rules) => m with { Rules = null, Verdict = Code.RulesInvalid },
        CreateNetwork { Verdict: Code.Ok } m when !IsPolicy(m.ExprPolicy, needsRules: false) => m with { ExprPolicy = default, Verdict = Code.ExprPolicyInvalid },
        SetExprPolicy m when !IsPolicy(m.Document, needsRules: true) => m with { Document = default, Verdict = Code.ExprPolicyInvalid },
        SetValue { Content.Kind: ValueKind.Json } m when !IsJsonOrTooLarge(m.Content) => m with { Verdict = Code.ValueInvalid },
        RunTransaction m => m with { Steps = [.. m.Steps.Select(static step => step with { Mutation = Judge(step.Mutation) })] },
        var other => other,
    };

    private static bool IsJsonOrTooLarge(ValueContent content) => content.Bytes.Length > Limits.Production.ValueBytesMax || ValueJson.IsValid(content.Bytes.Span);

    private static bool IsPolicy(ReadOnlyMemory<byte> document, bool needsRules) => document.IsEmpty || ExprPolicyJson.IsValid(document, needsRules);

    // Clients receive the rules as JSON. So the rules are valid if a client reads the same rules from that JSON.
    private static bool IsValid(RuleSet rules)
    {
        if (rules is { Cycle.Text: null } or { Grace.Text: null }) return false;

        var bytes = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(bytes)) RulesJson.Write(json, rules);
        return RulesJson.TryParse(bytes.WrittenMemory, out var read) && read == rules;
    }
}
