using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Membership.Client;
using Membership.Protocol.Forms;
using Membership.Protocol.Json;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;
using Membership.Queries;
using static Membership.Protocol.Commands.AnswerParts;

namespace Membership.Protocol.Commands;

/// <summary>The commands for networks and their policies.</summary>
internal static class NetworkCommands
{
    /// <summary>The problem of a request whose join token would protect nothing.</summary>
    private static readonly FieldProblem UnusedToken = new(Field.Token.Name, "has no effect under this join rule: set join_rule to token, or send no token");

    private static readonly FieldProblem MissingRule =
        new(Field.JoinRule.Name, "is required: send token or open, or invite or approval together with enterprise: true");

    /// <summary>The keys of an item of <c>set_rbac_preassignments</c>.</summary>
    internal static readonly KnownKeys PreAssignmentKeys = new([Field.ExternalId.Name, Field.Role.Name], "a pre-assigned role");

    // An unknown rule or role becomes the value 0, which the mutation rejects.
    private static readonly Field<string> RuleText = Field.JoinRule.As(new TextType { Words = [.. Enum.GetValues<JoinRule>().Select(rule => rule.ToText())] });
    private static readonly Field<string> RoleText = Field.Role.As(FieldTypes.Text);

    private static readonly Field<ImmutableArray<uint>> AnyPorts = Field.AllowedPorts.As(new ListType<uint>(FieldTypes.UInt, FieldTypes.ItemsKeptMax));
    private static readonly Field<NetworkId> AfterNetwork = Field.After.As(FieldTypes.Network);

    private static readonly Shape<PreAssignment, PreAssignment> NewPreAssignment = new(name: null, f => new(
        f.Take(Field.ExternalId, p => p.ExternalId), f.Take(RoleText, p => p.Role.ToText()) switch { "admin" => Role.Admin, "member" => Role.Member, _ => Role.None }))
    {
        Keys = PreAssignmentKeys,
    };

    private static readonly Shape<PreAssignment, PreAssignment> PreAssignment = new(
        "PreAssignment", a => new(a.Take(Field.ExternalId, p => p.ExternalId), a.Take(Field.Role, p => p.Role)));

    // Clients of earlier releases refuse a list with an unknown rule. For them, a network with approval behaves as one with invites.
    private static readonly Shape<NetworkAnswer, NetworkInfo> Network = new("Network", a =>
    {
        var (id, name) = (a.Take(Field.Id, n => n.Id), a.Take(Field.Name, n => n.Name));
        var rule = a.Take(Field.JoinRule, n => n.JoinRule == JoinRule.Approval ? JoinRule.Invite : n.JoinRule);
        if (a.IfTrue(Field.Approval, n => n.JoinRule == JoinRule.Approval)) rule = JoinRule.Approval;
        var (enterprise, created) = (a.Take(Field.Enterprise, n => n.Enterprise), a.Time(Field.Created, n => n.CreatedAt));
        var members = a.Maybe(Field.Members, n => (uint?)n.Members);
        var maxMembers = a.Maybe(Field.MaxMembers, n => n.Policy.MaxMembers == 0 ? null : (uint)n.Policy.MaxMembers) ?? 0;
        var description = a.Maybe(Field.Description, n => n.Policy.Description.Length == 0 ? null : n.Policy.Description) ?? "";
        a.IfTrue(Field.Managed, n => n.Rules is not null);
        var rules = a.MaybeRules(n => n.Rules);
        return new(id, name, rule, enterprise, created, members, maxMembers, description, rules, a.IfTrue(Field.HasExprPolicy, n => n.HasExprPolicy))
        {
            JoinTokenSetBy = a.Maybe(Field.JoinTokenSetBy, n => n.JoinTokenSetBy),
            AdminTokenSetBy = a.Maybe(Field.AdminTokenSetBy, n => n.AdminTokenSetBy),
            PeerRules = a.Maybe(Field.PeerRules, n => n.PeerRules.IsDefault ? null : n.PeerRules) ?? PeerRules.Everybody,
            IsOwnedByRegistry = a.IfTrue(Field.OwnedByRegistry, n => n.IsOwnedByRegistry),
        };
    });

    public static readonly Change<NewNetwork, CreateNetwork, CreatedNetwork> CreateNetwork = new(
        "create_network", "Creates a network, owned by the given node or else by the registry.", Credential.Admin, CommandOrder.Pipelined,
        request: Creation,
        answer: a =>
        {
            var (network, name) = (a.Network(x => x.Results.Network), a.Take(Field.Name, x => x.Mutation.Name));
            a.Give(Field.JoinRule, x => x.Mutation.JoinRule);
            return new(network, name, a.Take(Field.Enterprise, x => x.Mutation.Enterprise), a.IfTrue(Field.Managed, x => x.Mutation.Rules is not null));
        })
    {
        Finish = (asked, created) => created with { JoinRule = asked.JoinRule },
    };

    public static readonly Change<NetworkRef, DeleteNetwork, NetworkId> DeleteNetwork = new(
        "delete_network", "Deletes a network.", Credential.Any, CommandOrder.Pipelined,
        request: f => new DeleteNetwork(f.MutatedNetwork(network => network), f.ActingNode()),
        answer: a => a.Network(x => x.Mutation.Network))
    {
        Challenge = m => LegacyChallenge.ForRole(m.Node, node => SignedText.DeleteNetwork(node, m.Network)),
    };

    public static readonly Change<(NetworkRef Network, string Name), RenameNetwork, NetworkName> RenameNetwork = new(
        "rename_network", "Renames a network.", Credential.Any, CommandOrder.Pipelined,
        request: f => new RenameNetwork(f.MutatedNetwork(i => i.Network), f.Take(Field.Name, i => i.Name), f.ActingNode()),
        answer: a => new(a.Network(x => x.Mutation.Network), a.Take(Field.Name, x => x.Mutation.Name)))
    {
        Challenge = m => LegacyChallenge.ForRole(m.Node, node => SignedText.RenameNetwork(node, m.Network, m.Name)),
    };

    public static readonly Change<(NetworkRef Network, bool Enterprise), SetNetworkEnterprise, NetworkEnterprise> SetNetworkEnterprise = new(
        "set_network_enterprise", "Enables or disables a network's enterprise features.", Credential.Admin, CommandOrder.Pipelined,
        request: f => new SetNetworkEnterprise(f.MutatedNetwork(i => i.Network), f.Take(Field.Enterprise, i => i.Enterprise)),
        answer: a => new(a.Network(x => x.Mutation.Network), a.Take(Field.Enterprise, x => x.Mutation.Enterprise)));

    public static readonly Change<(NetworkRef Network, JoinRule Rule, string? Token), SetJoinRule, NetworkJoinRule> SetJoinRule = new(
        "set_join_rule", "Sets who may join a network.", Credential.Any, CommandOrder.ChangesCredential,
        request: f =>
        {
            var (network, rule) = (f.MutatedNetwork(i => i.Network), RuleOf(f.Take(RuleText, i => i.Rule.ToText())));
            var token = JoinToken(f.Of(i => i.Token), rule);
            var mutation = new SetJoinRule(network, rule, Token: null, f.ActingNode());
            return new(mutation)
            {
                Complete = rule == JoinRule.Token && token is not null ? inputs => mutation with { Token = inputs.MakeVerifier(token) } : null,
                CarriesToken = token is not null,
            };
        },
        answer: a => new(a.Network(x => x.Mutation.Network), a.Take(Field.JoinRule, x => x.Mutation.JoinRule)));

    public static readonly Change<(NetworkRef Network, string? Token), SetNetworkAdminToken, NetworkId> SetNetworkAdminToken = new(
        "set_network_admin_token", "Sets or clears a network admin token.", Credential.Any, CommandOrder.ChangesCredential,
        request: f =>
        {
            var (network, token) = (f.MutatedNetwork(i => i.Network), f.Take(Field.NetworkAdminToken, i => i.Token ?? ""));
            var mutation = new SetNetworkAdminToken(network, Token: null, f.ActingNode());
            if (token.Length == 0) return mutation;
            return new(mutation) { Complete = inputs => mutation with { Token = inputs.MakeVerifier(token) }, CarriesToken = true };
        },
        answer: a => a.Network(x => x.Mutation.Network));

    public static readonly Change<(NetworkRef Network, PolicyChange Change), SetNetworkPolicy, PolicyOfNetwork> SetNetworkPolicy = new(
        "set_network_policy", "Sets a network's member limit, allowed ports or description.", Credential.Any, CommandOrder.Pipelined,
        request: f =>
        {
            var m = new SetNetworkPolicy
            {
                Network = f.MutatedNetwork(i => i.Network),
                MaxMembers = f.Maybe(Field.MaxMembers, i => i.Change.MaxMembers),
                AllowedPorts = f.Maybe(AnyPorts, i => i.Change.AllowedPorts?.ToImmutableArray()),
                Description = f.Maybe(Field.Description, i => i.Change.Description),
                Node = f.ActingNode(),
            };
            if (m is { MaxMembers: null, AllowedPorts: null, Description: null }) f.Message.Refuse(Field.MaxMembers.Name);
            return new(m) { Challenge = () => LegacyChallenge.ForRole(m.Node, TextOf) };

            string TextOf(NodeId node) =>
                SignedText.SetNetworkPolicy(node, m.Network, m.MaxMembers, m.AllowedPorts is null ? null : f.Reread(AnyPorts, FieldTypes.UInt), m.Description);
        },
        answer: a => new(a.Network(x => x.Mutation.Network), a.Group<NetworkPolicy, NetworkPolicy>(Field.MaxMembers, x => x.Effects.Network?.Network?.Policy, Policy)))
    {
        NeedsNetwork = _ => true,
        Example = Field.MaxMembers,
    };

    public static readonly Change<(NetworkRef Network, string? Document), SetExprPolicy, ExprPolicyChange> SetExprPolicy = new(
        "set_expr_policy", "Sets or clears a network's expression policy.", Credential.Any, CommandOrder.Pipelined,
        request: f =>
        {
            var (network, sent) = (f.MutatedNetwork(i => i.Network), f.Take(Field.ExprPolicy, i => RequestParts.ToDocument(i.Document) ?? JsonValue.Of("null")));
            var (document, verdict) = f.ExprPolicy(sent, needsRules: true);
            var mutation = new SetExprPolicy(network, document, verdict, f.ActingNode());

            // The mutation does not contain an invalid document. But the signature is checked before the document.
            return new(mutation) { Challenge = () => LegacyChallenge.ForRole(mutation.Node, node => SignedText.SetExprPolicy(node, network, TextOf(sent))) };
        },
        answer: a => new(a.Network(x => x.Mutation.Network), a.IfTrue(Field.Cleared, x => x.Mutation.Document.IsEmpty)));

    public static readonly Change<(NetworkRef Network, ImmutableArray<PreAssignment> Roles), SetRbacPreassignments, PreAssignmentCount> SetRbacPreassignments = new(
        "set_rbac_preassignments", "Replaces a network's pre-assigned roles.", Credential.Admin, CommandOrder.Pipelined,
        request: f => new SetRbacPreassignments(f.MutatedNetwork(i => i.Network), f.List(Field.Roles, NewPreAssignment, i => i.Roles)),
        answer: a => new(a.Network(x => x.Mutation.Network), a.Take(Field.Count, x => x.Results.RoleCount)));

    public static readonly Question<string?, ListNetworks, Page<NetworkAnswer, NetworkId>, ListPage<NetworkInfo>> ListNetworks = new(
        "list_networks", "Lists the networks that the caller may see.",
        request: f => new(f.Limit(), f.After(AfterNetwork), f.Requester()) { Name = f.Criterion(Field.Name, name => name) },
        find: (q, s) => new(q.Name is { } name ? s.State.ListNetworks(name) : s.State.ListNetworks(q.Limit, q.After)),
        answer: a => new(a.List(Field.Networks, Network, x => x.Value.Items), a.Maybe(Field.Next, x => Cursor(x.Value.Next?.Value))));

    public static readonly Question<NetworkId, GetNetwork, NetworkAnswer, NetworkInfo> GetNetwork = new(
        "get_network", "Returns a network.",
        request: f => new(f.Take(Field.NetworkId, network => network)),
        find: (q, s) => s.State.GetNetwork(q.Id),
        answer: a =>
        {
            a.Give(Field.NetworkId, x => x.Value.Id);
            return Network.Form(a.Of(x => x.Value));
        });

    public static readonly Question<NetworkId, GetNetworkPolicy, NetworkPolicy, PolicyOfNetwork> GetNetworkPolicy = new(
        "get_network_policy", "Returns a network's member limit, allowed ports and description.",
        request: f => new(f.Take(Field.NetworkId, network => network)),
        find: (q, s) => s.State.GetNetworkPolicy(q.Id),
        answer: a => new(a.Network(x => x.Network), Policy(a.Of(x => x.Value))));

    public static readonly Question<NetworkId, GetExprPolicy, ExprPolicyAnswer, NetworkExprPolicy> GetExprPolicy = new(
        "get_expr_policy", "Returns a network's expression policy.",
        request: f => new(f.Take(Field.NetworkId, network => network)),
        find: (q, s) => s.State.GetExprPolicy(q.Id),
        answer: a => new(a.Network(x => x.Network), a.MaybeExprPolicy(x => x.Value.Document)));

    public static readonly Question<NetworkId, GetRbacPreassignments, PreAssignmentsAnswer, ListPage<PreAssignment>> GetRbacPreassignments = new(
        "get_rbac_preassignments", "Lists a network's pre-assigned roles.",
        request: f => new(f.Take(Field.NetworkId, network => network), f.Limit(), f.AfterText()),
        find: (q, s) => s.State.GetRbacPreassignments(q.Id, q.Limit, q.After),
        answer: a =>
        {
            a.Give(Field.NetworkId, x => x.Network);
            return new(a.List(Field.Roles, PreAssignment, x => x.Value.Roles), a.Maybe(Field.Next, x => Cursor(x.Value.Next)));
        });

    // An optional text that is empty counts as missing.
    private static ParsedMutation<CreateNetwork> Creation(Fields<NewNetwork> f)
    {
        var creator = f.Message.HasGoDefaults ? f.Node(n => n.Creator ?? default) : f.MaybeNode(n => n.Creator);
        var (name, rule) = (f.Take(Field.Name, n => n.Name), FirstRule(f));
        var (joinToken, adminToken) = (JoinToken(f.Of(n => n.JoinToken), rule), f.Filled(Field.NetworkAdminToken, n => n.AdminToken));
        var enterprise = f.Maybe(Field.Enterprise, n => n.Enterprise) ?? false;
        var (rules, rulesVerdict) = f.Rules(n => n.Rules);
        var (exprPolicy, exprVerdict) = f.ExprPolicy(f.Maybe(Field.ExprPolicy, n => RequestParts.ToDocument(n.ExprPolicy)), needsRules: false);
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

    // Go reads a missing rule as open. Other callers must state one, because no default would suit both.
    private static JoinRule FirstRule(Fields<NewNetwork> f)
    {
        if (f.Message.HasGoDefaults) return f.Filled(RuleText, n => n.JoinRule.ToText()) is { } text ? RuleOf(text) : JoinRule.Open;
        if (f.Message.Json is { } json && json[RuleText.Name].IsAbsent) f.Message.Refuse(MissingRule);
        return RuleOf(f.Take(RuleText, n => n.JoinRule.ToText()));
    }

    private static JoinRule RuleOf(string text) => JoinRuleText.TryParse(text, out var rule) ? rule : default;

    private static string? JoinToken(Fields<string?> f, JoinRule rule)
    {
        var token = f.Filled(Field.Token, sent => sent);
        if (token is not null && rule == JoinRule.Open) f.Message.RefuseIfStrict(UnusedToken);
        if (token is not null && rule.HasInvites() && !f.Message.HasGoDefaults) f.Message.Refuse(UnusedToken);
        return token;
    }

    private static string TextOf(JsonValue document) =>
        document.IsAbsent ? "" : document.Token == JsonTokenType.String ? document.ToText() : Encoding.UTF8.GetString(document.Raw.Span);
}
