using System.Collections.Immutable;
using System.Net;
using System.Security.Cryptography;
using System.Text;

namespace Membership.Testing.FsCheck;

/// <summary>A request, as a line of a scenario and as a function that creates its mutation.</summary>
/// <param name="Sender">The name of a node, <see cref="Admin"/>, or another sender of a scenario, such as <c>network_admin red</c>.</param>
/// <param name="Words">The command without its <see cref="Fields"/>.</param>
/// <param name="Make">Creates the mutation without its <see cref="Fields"/>.</param>
internal sealed record Request(string Sender, string Words, Func<Lookup, Mutation> Make) : Command
{
    public const string Admin = "admin";

    /// <summary>The word of the usual token.</summary>
    public const string Secret = "secret";

    /// <summary>The name of the node or network that the request creates.</summary>
    public string? NewName { get; init; }

    public ImmutableList<Field> Fields { get; init; } = [];

    /// <summary>The version of the sender's key or token; null for the present one.</summary>
    public ulong? Version { get; init; }

    /// <summary>Requests with the same id are copies of one request. A request without an id is sent once.</summary>
    public int? Id { get; init; }

    /// <summary>The client that has chosen <see cref="Id"/>. With 0, the id only connects copies, and the shrinker keeps it.</summary>
    public int Client { get; init; }

    /// <summary>True when <see cref="Id"/> stands for an idempotency key.</summary>
    public bool HasKey { get; init; }

    /// <summary>The id up to which the client has received all answers.</summary>
    public int? Settled { get; init; }

    /// <summary>The time of the signature, in seconds since the start; null for a request without a signature.</summary>
    public long? Issued { get; init; }

    /// <summary>True when the entry has unreadable bytes in place of the request.</summary>
    public bool IsUnreadable { get; init; }

    public ImmutableList<Check> Conditions { get; private init; } = [];

    /// <summary>The steps of a transaction; null for other requests. The sender of the transaction replaces those of the steps.</summary>
    public ImmutableList<Request>? Steps { get; private init; }

    public override IEnumerable<Request> Requests => [this];

    /// <summary>The command without its sender.</summary>
    public string Text => string.Join(
        "\n  ",
        [string.Join(' ', [Words, .. Fields.Select(one => one.Text)]), .. Conditions.Select(check => $"{check}"), .. (Steps ?? []).Select(step => step.Text)]);

    public Mutation Mutation(Lookup ids) => Fields.Aggregate(Make(ids), (mutation, field) => field.Set(mutation, ids));

    public Request With(Field field) => this with { Fields = Fields.Add(field) };

    /// <summary>Returns this transaction with other conditions and steps.</summary>
    public Request With(ImmutableList<Check> conditions, ImmutableList<Request> steps) =>
        this with { Make = ids => ids.Transaction(conditions, steps), Conditions = conditions, Steps = steps };

    public override string ToString() =>
        $"as {Sender}{Option(Sender.StartsWith(Senders.NetworkAdmin, StringComparison.Ordinal) ? "version" : "key_version", Version)}"
        + $"{(HasKey ? Option("idempotency_key", Id) : Id is null ? "" : $" id=client{Client}:{Id}")}{Option("settled", Settled)}"
        + $"{(Issued is null ? "" : $" issued={Issued}s")}: {(IsUnreadable ? "(unreadable) " : "")}{Text}";

    /// <summary>The state machine only compares verifiers, so any hash can stand for a token.</summary>
    public static TokenVerifier Token(string word) => new(new(0, 1), new(SHA256.HashData(Encoding.UTF8.GetBytes(word))));

    // Nodes.

    public static Request Register(string node) => new(Admin, $"register_node {node}", _ => new RegisterNode(Names.Key(node))) { NewName = node };

    public static Request Deregister(string node) => new(node, $"deregister_node {node}", ids => new DeregisterNode(ids.Node(node)));

    public static Request RotateKey(string node, string key) =>
        new(node, $"rotate_node_key {node} {key}", ids => new RotateNodeKey(ids.Node(node), Names.Key(key)));

    public static Request SetExternalId(string node, string id) =>
        new(Admin, $"set_external_id {node} {Field.Quote(id)}", ids => new SetExternalId(ids.Node(node), id));

    public static Request SetTaskExec(string node, bool on) =>
        new(node, $"set_task_exec {node} {OnOrOff(on)}", ids => new SetTaskExec(ids.Node(node), on));

    // Networks.

    /// <summary>Creates a network. Without a creator, the registry owns it.</summary>
    public static Request Create(string network, string? creator, JoinRule rule, bool enterprise) =>
        Create(network, creator, rule, enterprise, rule == JoinRule.Token ? Secret : null);

    public static Request Create(string network, string? creator, JoinRule rule, bool enterprise, string? token) => new(
        Admin,
        $"create_network {Field.Quote(network)}{Option("creator", creator)} rule={RuleText(rule)}{Option("token", token)}{(enterprise ? " enterprise" : "")}",
        ids => new CreateNetwork
        {
            Name = network,
            Creator = creator is null ? null : ids.Node(creator),
            JoinRule = rule,
            JoinToken = TokenOrNone(token),
            Enterprise = enterprise,
        })
    {
        NewName = network,
    };

    public static Request Delete(string network) => new(Admin, $"delete_network {network}", ids => new DeleteNetwork(ids.Network(network)));

    public static Request Rename(string network, string name) =>
        new(Admin, $"rename_network {network} {Field.Quote(name)}", ids => new RenameNetwork(ids.Network(network), name));

    public static Request SetEnterprise(string network, bool on) =>
        new(Admin, $"set_network_enterprise {network} {OnOrOff(on)}", ids => new SetNetworkEnterprise(ids.Network(network), on));

    public static Request SetJoinRule(string network, JoinRule rule) => SetJoinRule(network, rule, rule == JoinRule.Token ? Secret : null);

    public static Request SetJoinRule(string network, JoinRule rule, string? token) => new(
        Admin, $"set_join_rule {network} {RuleText(rule)}{Option("token", token)}", ids => new SetJoinRule(ids.Network(network), rule, TokenOrNone(token)));

    public static Request SetAdminToken(string network, string? token = Secret) =>
        new(Admin, $"set_network_admin_token {network}{Option("token", token)}", ids => new SetNetworkAdminToken(ids.Network(network), TokenOrNone(token)));

    public static Request LimitMembers(string network, int? max) => new(
        Admin,
        $"set_network_policy {network}{Option("max_members", max)}",
        ids => new SetNetworkPolicy { Network = ids.Network(network), MaxMembers = (uint?)max });

    /// <summary>Sets a document with one rule, or removes the document.</summary>
    public static Request SetExprPolicy(string network, string? rule) => new(
        Admin,
        $"set_expr_policy {network}{(rule is null ? "" : $" expr_policy='{ExprPolicy(rule)}'")}",
        ids => new SetExprPolicy(ids.Network(network), rule is null ? [] : Encoding.UTF8.GetBytes(ExprPolicy(rule))));

    /// <summary>Returns a document that a replica accepts.</summary>
    public static string ExprPolicy(string rule) => $$"""{"version":1,"rules":[{"name":"{{rule}}"}]}""";

    public static Request PreAssign(string network, string id, Role role) => PreAssign(network, [new(id, role)]);

    public static Request PreAssign(string network, PreAssignment[] roles) => new(
        Admin,
        $"set_rbac_preassignments {network}{string.Concat(roles.Select(one => $" {Field.Quote(one.ExternalId)}:{one.Role.ToText()}"))}",
        ids => new SetRbacPreassignments(ids.Network(network), [.. roles]));

    // Members.

    public static Request Join(string network, string node, bool hasToken = false) => Join(network, node, hasToken ? Secret : null);

    public static Request Join(string network, string node, string? token) => new(
        node,
        $"join_network {node} {network}{Option("token", token)}",
        ids => new JoinNetwork(ids.Node(node), ids.Network(network), token is null ? null : ids.Proof(network, token)));

    public static Request Leave(string network, string node) =>
        new(node, $"leave_network {node} {network}", ids => new LeaveNetwork(ids.Node(node), ids.Network(network)));

    public static Request Kick(string network, string node) =>
        new(Admin, $"kick_member {network} {node}", ids => new KickMember(ids.Network(network), ids.Node(node)));

    public static Request Promote(string network, string node) =>
        new(Admin, $"promote_member {network} {node}", ids => new PromoteMember(ids.Network(network), ids.Node(node)));

    public static Request Demote(string network, string node) =>
        new(Admin, $"demote_member {network} {node}", ids => new DemoteMember(ids.Network(network), ids.Node(node)));

    public static Request Transfer(string network, string node) =>
        new(Admin, $"transfer_ownership {network} {node}", ids => new TransferOwnership(ids.Network(network), ids.Node(node)));

    public static Request TransferToRegistry(string network) =>
        new(Admin, $"transfer_ownership {network} to_registry", ids => new TransferOwnership(ids.Network(network), NodeId.Nobody) { ToRegistry = true });

    public static Request SetMember(string network, string node, Role role) =>
        new(Admin, $"set_member {network} {node} {Field.Quote(role.ToText())}", ids => new SetMember(ids.Network(network), ids.Node(node), role));

    public static Request Tag(string network, string node, params string[] tags) =>
        new(Admin, $"set_member_tags {network} {node}{List(tags)}", ids => new SetMemberTags(ids.Network(network), ids.Node(node), [.. tags]));

    public static Request AddTag(string network, string node, params string[] tags) =>
        new(Admin, $"add_member_tags {network} {node}{List(tags)}", ids => new AddMemberTags(ids.Network(network), ids.Node(node), [.. tags]));

    public static Request RemoveTag(string network, string node, params string[] tags) =>
        new(Admin, $"remove_member_tags {network} {node}{List(tags)}", ids => new RemoveMemberTags(ids.Network(network), ids.Node(node), [.. tags]));

    // Peer rules and suspension.

    public static Request SetPeerRules(string network, params (string One, string Other)[] pairs) => new(
        Admin,
        $"set_peer_rules {network}{List([.. pairs.Select(pair => $"{pair.One}:{pair.Other}")])}",
        ids => new SetPeerRules(ids.Network(network), new(pairs.Select(pair => new TagPair(pair.One, pair.Other)))));

    public static Request SuspendMember(string network, string node, bool on = true) =>
        new(Admin, $"set_member_suspended {network} {node} {OnOrOff(on)}", ids => new SetMemberSuspended(ids.Network(network), ids.Node(node), on));

    public static Request SuspendNode(string node, bool on = true) =>
        new(Admin, $"set_node_suspended {node} {OnOrOff(on)}", ids => new SetNodeSuspended(ids.Node(node), on));

    // Invites, join keys and join requests.

    public static Request Invite(string network, string inviter, string node) => new(
        inviter,
        $"invite_to_network {network} {node} inviter={inviter}",
        ids => new InviteToNetwork(ids.Network(network), ids.Node(inviter), ids.Node(node)));

    public static Request Respond(string network, string node, bool accept) => new(
        node, $"respond_invite {node} {network} {(accept ? "accept" : "refuse")}", ids => new RespondInvite(ids.Node(node), ids.Network(network), accept));

    public static Request Revoke(string network, string node) =>
        new(Admin, $"revoke_invite {network} {node}", ids => new RevokeInvite(ids.Network(network), ids.Node(node)));

    public static Request CreateKey(string network, uint key, Expiry end = default) => new(
        Admin,
        $"create_join_key {network} {key} secret={Secret}{EndText(end)}",
        ids => new CreateJoinKey(ids.Network(network), key, Token(Secret)) { Expiry = end, Uses = 0 });

    public static Request RevokeKey(string network, uint key) =>
        new(Admin, $"revoke_join_key {network} {key}", ids => new RevokeJoinKey(ids.Network(network), key));

    public static Request JoinWithKey(string network, string node, uint key, string secret = Secret) =>
        new(node, $"join_with_key {node} {network} {key} secret={secret}", ids => new JoinWithKey(ids.Node(node), ids.Network(network), key, Token(secret).Mac));

    public static Request Enrol(string network, string node, uint key, string secret = Secret) => new(
        $"{Senders.NewKey} {node}",
        $"enrol_node {node} {network} {key} secret={secret}",
        ids => new EnrolNode(Names.Key(node), ids.Network(network), key, Token(secret).Mac))
    { NewName = node };

    public static Request LiftRemoval(string network, string key) =>
        new(Admin, $"lift_removal {network} {key}", ids => new LiftRemoval(ids.Network(network), Names.Key(key)));

    public static Request AskToJoin(string network, string node) =>
        new(node, $"request_join {node} {network}", ids => new RequestJoin(ids.Node(node), ids.Network(network)));

    public static Request Decide(string network, string node, bool approve) => new(
        Admin,
        $"decide_join_request {network} {node} {(approve ? "approve" : "decline")}",
        ids => new DecideJoinRequest(ids.Network(network), ids.Node(node), approve));

    public static Request Withdraw(string network, string node) =>
        new(node, $"withdraw_join_request {node} {network}", ids => new WithdrawJoinRequest(ids.Node(node), ids.Network(network)));

    // Machines.

    public static Request Approve(string network, string node) =>
        new(Admin, $"approve_member {network} {node}", ids => new ApproveMember(ids.Network(network), ids.Node(node)));

    public static Request RenameMember(string network, string node, string name) =>
        new(Admin, $"rename_member {network} {node} {Field.Quote(name)}", ids => new RenameMember(ids.Network(network), ids.Node(node), name));

    public static Request SetRange(IPNetwork? range, string? valueName = null) => new(
        Admin,
        $"set_address_range {RangeText(range)}{(valueName is null ? "" : $" value_name={Field.Quote(valueName)}")}",
        _ => new SetAddressRange(range, valueName));

    public static Request Claim(string node, string hostName) =>
        new(node, $"claim_host_name {node} {Field.Quote(hostName)}", ids => new ClaimHostName(ids.Node(node), hostName));

    public static Request Finish(string network, string node, uint key) =>
        new(Admin, $"finish_enrolment {network} {node} {key}", ids => new FinishEnrolment(ids.Network(network), ids.Node(node), key));

    public static Request Serve(IPNetwork? range, string valueName, bool isChosen, bool hasSteps) => new(
        Admin,
        $"serve_machines {RangeText(range)} value_name={Field.Quote(valueName)}{(isChosen ? "" : " undecided")}{(hasSteps ? " steps" : "")}",
        _ => new ServeMachines(new(valueName, range, isChosen, hasSteps)));

    // Expiry.

    public static Request SetMemberExpiry(string network, string node, Expiry end) =>
        new(Admin, $"set_member_expiry {network} {node}{EndText(end)}", ids => new SetMemberExpiry(ids.Network(network), ids.Node(node), end));

    public static Request SetNodeExpiry(string node, Expiry end) =>
        new(Admin, $"set_node_expiry {node}{EndText(end)}", ids => new SetNodeExpiry(ids.Node(node), end));

    public static Request SetEphemeral(string node, uint seconds) =>
        new(node, $"set_node_ephemeral {node} {seconds}s", ids => new SetNodeEphemeral(ids.Node(node), seconds));

    public static Request Renew(string node) => new(node, $"renew_node {node}", ids => new RenewNode(ids.Node(node)));

    // Values, transactions and the cluster.

    public static Request Declare(string name, bool unique, bool quiet = false, ScopeKinds scopes = ScopeKinds.Any) =>
        Declare(new(name) { Unique = unique, Quiet = quiet, Scopes = scopes, Readers = ValueAccess.Viewers, Writers = ValueAccess.Holder });

    public static Request Declare(ValueDeclaration rules) => new(
        Admin,
        $"declare_value {Field.Quote(rules.Name)} readers={rules.Readers.ToText()} writers={rules.Writers.ToText()}"
        + $"{(rules.MaxBytes == 0 ? "" : Option("max_bytes", rules.MaxBytes))}{(rules.Unique ? " unique" : "")}{(rules.Quiet ? " quiet" : "")}"
        + $"{(rules.Scopes == ScopeKinds.Any ? "" : Option("scopes", string.Join(',', rules.Scopes.ToTexts())))}",
        _ => new DeclareValue(rules));

    public static Request SetValue(Place place, string name, string content, bool isJson = false) =>
        SetValue(place, name, $"{(isJson ? "json" : "text")}={content}", isJson ? ValueContent.FromJson(content) : content);

    public static Request SetValue(Place place, string name, string words, ValueContent content) =>
        new(Admin, $"set_value {Field.Quote(name)}{place} {words}", ids => new SetValue(place.In(ids), name, content));

    public static Request Allocate(Place place, string name, uint first, uint last) =>
        new(Admin, $"allocate_value {Field.Quote(name)}{place} first={first} last={last}", ids => new AllocateValue(place.In(ids), name, first, last));

    public static Request RemoveValue(Place place, string name) =>
        new(Admin, $"remove_value {Field.Quote(name)}{place}", ids => new RemoveValue(place.In(ids), name));

    public static Request Transaction(string sender, IEnumerable<Check> conditions, IEnumerable<Request> steps) =>
        new Request(sender, "run_transaction", _ => new RunTransaction([])).With([.. conditions], [.. steps]);

    public static Request CorrectTime(bool confirms = false) =>
        new(Admin, $"correct_cluster_time{(confirms ? " confirm" : "")}", _ => new CorrectClusterTime { Confirms = confirms });

    public static Request RotateSigningKey(bool revoke) => new(Admin, $"rotate_signing_key{(revoke ? " revoke" : "")}", _ => new RotateSigningKey(revoke));

    private static string Option(string name, object? value) => value is null ? "" : $" {name}={value}";

    private static string OnOrOff(bool on) => on ? "on" : "off";

    private static string List(string[] words) => string.Concat(words.Select(word => $" {Field.Quote(word)}"));

    private static string RangeText(IPNetwork? range) => range?.ToString() ?? "none";

    private static string RuleText(JoinRule rule) => Enum.IsDefined(rule) ? rule.ToText() : "unknown";

    private static string EndText(Expiry end) => end.Seconds == 0 ? "" : end.IsDate ? $" at={end.Seconds - (History.Start / 1000)}s" : $" in={end.Seconds}s";

    private static TokenVerifier? TokenOrNone(string? word) => word is null ? null : Token(word);
}

/// <summary>A scope by its names. The text has a blank before each word.</summary>
internal sealed record Place(string? Network = null, string? Node = null)
{
    public Scope In(Lookup ids) => new(Network is null ? null : ids.Network(Network), Node is null ? null : ids.Node(Node));

    public override string ToString() => $"{(Network is null ? "" : $" network={Network}")}{(Node is null ? "" : $" node={Node}")}";
}

/// <summary>A condition of a transaction about a scope, one of its values, or the term. The number is a revision or a term.</summary>
internal sealed record Check(ConditionKind Kind, Place Place, string? Name, ulong Number = 0)
{
    public Condition In(Lookup ids) => Kind switch
    {
        ConditionKind.Exists => Condition.Exists(Place.In(ids), Name),
        ConditionKind.Absent => Condition.Absent(Place.In(ids), Name),
        ConditionKind.Unchanged => Condition.UnchangedSince(Number, Place.In(ids), Name),
        _ => Condition.LeaderTerm((long)Number),
    };

    public override string ToString() => Kind switch
    {
        ConditionKind.Exists => "if exists",
        ConditionKind.Absent => "if absent",
        ConditionKind.Unchanged => $"if unchanged revision={Number}",
        _ => $"if leader term={Number}",
    } + $"{Place}{(Name is null ? "" : $" name={Field.Quote(Name)}")}";
}
