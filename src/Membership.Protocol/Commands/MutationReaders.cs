using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Membership.Protocol.Answers;
using Membership.Protocol.Json;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;

namespace Membership.Protocol.Commands;

/// <summary>Reads the mutations that are too complex for a single expression. They have tokens, public keys or documents.</summary>
internal static class MutationReaders
{
    // The parser keeps at most this number of items from a list. The mutation rejects a list of this length, so further items are not needed.
    private const int ItemsKeptMax = 1000;

    /// <summary>The problem of a request whose join token would protect nothing.</summary>
    public static FieldProblem UnusedToken { get; } = new(FieldNames.Token, "has no effect in an open network: set join_rule to token, or send no token");

    /// <summary>The keys of an item of <c>set_rbac_preassignments</c>.</summary>
    public static KnownKeys PreAssignmentKeys { get; } = new([FieldNames.ExternalId, "role"], "a pre-assigned role");

    public static ParsedMutation<RegisterNode> ReadRegisterNode(RequestFields f)
    {
        var (key, _) = ReadKey(f);
        return new RegisterNode(key, f.OptionalText(FieldNames.ExternalId));
    }

    /// <summary>
    /// Reads the command <c>register</c>, which stock clients of the Pilot Protocol send. Fields other than the key and the address are ignored.
    /// </summary>
    public static ParsedMutation<RegisterNode> ReadStockRegister(RequestFields f)
    {
        var (key, keyText) = ReadKey(f);
        var signedText = SignedText.Register(f.OptionalText("listen_addr") ?? "", keyText);
        return new(new RegisterNode(key)) { Challenge = () => new(NodeId.Nobody, signedText) };
    }

    public static ParsedMutation<RotateNodeKey> ReadRotateNodeKey(RequestFields f)
    {
        var node = f.Node();
        var (key, keyText) = ReadKey(f);
        var proof = f.Text("new_key_proof");
        var mutation = new RotateNodeKey(node, key);
        return new(mutation)
        {
            Complete = inputs => SignedText.Verify(key, SignedText.RotateNodeKey(inputs.ClusterId, node, keyText), proof)
                ? mutation
                : mutation with { Verdict = Code.SignatureInvalid },
        };
    }

    /// <summary>Reads the command <c>rotate_key</c>, which stock clients of the Pilot Protocol send. It has no signature by the new key.</summary>
    public static ParsedMutation<RotateNodeKey> ReadStockRotateKey(RequestFields f)
    {
        var node = f.Node();
        var (key, keyText) = ReadKey(f, "new_public_key");
        var mutation = new RotateNodeKey(node, key);
        return new(mutation)
        {
            Challenge = () => new LegacyChallenge(node, SignedText.RotateKey(node, keyText)) { EarlyText = SignedText.RotateKey(node) },
        };
    }

    /// <summary>Reads <c>create_network</c>. An optional text field that is empty counts as missing.</summary>
    public static ParsedMutation<CreateNetwork> ReadCreateNetwork(RequestFields f)
    {
        var creator = f.Node();
        var name = f.Text(FieldNames.Name);
        var rule = string.IsNullOrEmpty(f.OptionalText(FieldNames.JoinRule)) ? JoinRule.Open : f.Rule();
        var joinToken = ReadJoinToken(f, rule);
        var adminToken = f.OptionalToken(FieldNames.NetworkAdminToken);
        var enterprise = f.OptionalFlag(FieldNames.Enterprise);
        var (rules, rulesVerdict) = PolicyDocuments.ReadRules(f);
        var (exprPolicy, exprVerdict) = PolicyDocuments.ReadExprPolicy(f, needsRules: false);
        var mutation = new CreateNetwork
        {
            Creator = creator,
            Name = name,
            JoinRule = rule,
            Enterprise = enterprise,
            Rules = rules,
            ExprPolicy = exprPolicy,
            Verdict = rulesVerdict != Code.Ok ? rulesVerdict : exprVerdict,
        };

        // A join token is stored only for the join rule that uses it.
        var storedToken = rule == JoinRule.Token ? joinToken : null;
        return new(mutation)
        {
            Complete = inputs => mutation with
            {
                JoinToken = storedToken is null ? null : inputs.MakeVerifier(storedToken),
                AdminToken = adminToken is null ? null : inputs.MakeVerifier(adminToken),
            },
            CarriesToken = joinToken is not null || adminToken is not null,
        };
    }

    public static ParsedMutation<SetJoinRule> ReadSetJoinRule(RequestFields f)
    {
        var network = f.MutatedNetwork();
        var rule = f.Rule();
        var token = ReadJoinToken(f, rule);
        var mutation = new SetJoinRule(network, rule, Token: null, f.OptionalNode());
        return new(mutation)
        {
            Complete = rule == JoinRule.Token && token is not null ? inputs => mutation with { Token = inputs.MakeVerifier(token) } : null,
            CarriesToken = token is not null,
        };
    }

    /// <summary>Reads <c>set_network_admin_token</c>. An empty text removes the present token.</summary>
    public static ParsedMutation<SetNetworkAdminToken> ReadSetNetworkAdminToken(RequestFields f)
    {
        var network = f.MutatedNetwork();
        var token = f.Token(FieldNames.NetworkAdminToken);
        var mutation = new SetNetworkAdminToken(network, Token: null, f.OptionalNode());
        if (token.Length == 0) return mutation;
        return new(mutation) { Complete = inputs => mutation with { Token = inputs.MakeVerifier(token) }, CarriesToken = true };
    }

    public static ParsedMutation<JoinNetwork> ReadJoinNetwork(RequestFields f)
    {
        var mutation = new JoinNetwork(f.Node(), f.MutatedNetwork());
        if (f.OptionalToken(FieldNames.Token) is not { } token) return mutation;
        return new(mutation) { Complete = inputs => mutation with { Proof = inputs.MakeProof(mutation.Network, token) }, CarriesToken = true };
    }

    /// <summary>Reads <c>set_network_policy</c>, which must have at least one of its three optional fields.</summary>
    public static ParsedMutation<SetNetworkPolicy> ReadSetNetworkPolicy(RequestFields f)
    {
        var mutation = new SetNetworkPolicy
        {
            Network = f.MutatedNetwork(),
            MaxMembers = (uint?)f.OptionalNumber("max_members", uint.MaxValue),
            AllowedPorts = f.IsAbsent("allowed_ports") ? null : f.Numbers("allowed_ports", ItemsKeptMax),
            Description = f.OptionalText("description"),
            Node = f.OptionalNode(),
        };
        if (mutation is { MaxMembers: null, AllowedPorts: null, Description: null }) f.Refuse("max_members");
        return new(mutation) { Challenge = () => LegacyChallenge.ForRole(mutation.Node, TextOf) };

        // The signature covers the whole list, which may be longer than the list in the mutation.
        string TextOf(NodeId node)
        {
            IEnumerable<uint>? ports = mutation.AllowedPorts is null ? null : f.Numbers("allowed_ports", int.MaxValue);
            return SignedText.SetNetworkPolicy(node, mutation.Network, mutation.MaxMembers, ports, mutation.Description);
        }
    }

    public static ParsedMutation<SetExprPolicy> ReadSetExprPolicy(RequestFields f)
    {
        var network = f.MutatedNetwork();
        if (!f.Has(FieldNames.ExprPolicy)) f.Refuse(FieldNames.ExprPolicy);
        var (document, verdict) = PolicyDocuments.ReadExprPolicy(f, needsRules: true);
        var mutation = new SetExprPolicy(network, document, verdict, f.OptionalNode());
        return new(mutation) { Challenge = () => LegacyChallenge.ForRole(mutation.Node, node => SignedText.SetExprPolicy(node, network, SentText())) };

        // The mutation does not contain an invalid document. But the signature is checked before the document.
        string SentText() => f.Document(FieldNames.ExprPolicy) switch
        {
            { IsAbsent: true } => "",
            { Token: JsonTokenType.String } text => text.ToText(),
            var sent => Encoding.UTF8.GetString(sent.Raw.Span),
        };
    }

    public static ParsedMutation<SetMemberTags> ReadSetMemberTags(RequestFields f)
    {
        var mutation = new SetMemberTags(f.MutatedNetwork(), f.Node(FieldNames.Target), ReadTags(f), f.OptionalNode());
        return new(mutation)
        {
            Challenge = () => LegacyChallenge.ForRole(
                mutation.Node, node => SignedText.SetMemberTags(node, mutation.Network, mutation.Target, f.Texts(AnswerNames.Tags))),
        };
    }

    public static ImmutableArray<string> ReadTags(RequestFields f) => f.Texts(AnswerNames.Tags, ItemsKeptMax);

    /// <summary>Reads one item of <c>set_rbac_preassignments</c>. An unknown role becomes <see cref="Role.None"/>, which the mutation rejects.</summary>
    public static PreAssignment ReadPreAssignment(RequestFields f) => new(f.Text(FieldNames.ExternalId), f.Text("role") switch
    {
        "admin" => Role.Admin,
        "member" => Role.Member,
        _ => Role.None,
    });

    private static string? ReadJoinToken(RequestFields f, JoinRule rule)
    {
        var token = f.OptionalToken(FieldNames.Token);
        if (token is not null && rule == JoinRule.Open) f.RefuseIfStrict(UnusedToken);
        return token;
    }

    // A key that cannot be decoded becomes 32 zero bytes. They encode a point of small order, so the replica rejects them as an invalid key.
    private static (PublicKey Key, string Text) ReadKey(RequestFields f, string name = FieldNames.PublicKey)
    {
        var text = f.Text(name);
        var isKey = Base64Text.TryDecode(text, out var bytes) && bytes.Length == PublicKey.Length;
        return (isKey ? new PublicKey(bytes) : default, text);
    }
}
