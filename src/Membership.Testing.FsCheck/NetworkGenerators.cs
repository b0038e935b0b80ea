using System.Text;
using FsCheck;
using FsCheck.Fluent;
using static Membership.Testing.FsCheck.Picker;

namespace Membership.Testing.FsCheck;

/// <summary>Generates the commands that create, change and delete networks.</summary>
internal static class NetworkGenerators
{
    private const long Minute = 60L * 1_000_000_000;

    private static readonly RuleSet Rules = new(3, new("1m", Minute), 0, 0, PruneBy.Unset, FillHow.Unset, null);

    private static readonly Field AdminToken = Field.Of<CreateNetwork>("admin_token=boss", m => m with { AdminToken = Request.Token("boss") });

    private static readonly Field[] Documents =
    [
        WithRules("links=3 cycle=1m", Rules),
        WithRules(
            "links=3 cycle=1m prune=1 fill=2 prune_by=score fill_how=random grace=0s",
            new(3, new("1m", Minute), 1, 2, PruneBy.Score, FillHow.Random, new("0s", 0))),
        WithPolicy("one"),
    ];

    private static readonly Field[] InvalidDocuments =
    [
        WithRules("links=0 cycle=1m", Rules with { Links = 0 }),
        WithRules("links=3 cycle=59s", Rules with { Cycle = new("59s", Minute - 1) }),
        WithRules("links=3 cycle=1m prune=4", Rules with { Prune = 4 }),
        WithRules("links=3 cycle=1m fill=4", Rules with { Fill = 4 }),
        WithRules("links=3 cycle=1m grace=-1s", Rules with { Grace = new("-1s", -1) }),
        WithRules("links=3 cycle=1m prune_by=unknown", Rules with { PruneBy = (PruneBy)9 }),
        WithPolicy(RuleOfDocument(65)),
        Field.Verdict(Code.RulesInvalid),
        Field.Verdict(Code.ExprPolicyInvalid),
    ];

    public static Gen<Command> Create(Picker pick) =>
        from name in Name(pick)
        from creator in Prefer<string?>(15, [null], () => pick.Node().Select(string? (node) => node))
        from rule in Rule(pick)
        from enterprise in Mostly
        from plain in TokenFor(pick, rule).Select(token => Request.Create(name, creator, rule, enterprise, token))
        from managed in Maybe(plain, 50, AdminToken)
        from request in pick.OrMistake(Maybe(managed, 20, Documents), 10, () => Maybe(managed, 100, InvalidDocuments))
        from sent in pick.Send(request)
        select sent;

    public static Gen<Command> Delete(Picker pick) => Change(pick, network => Gen.Constant(Request.Delete(network)));

    public static Gen<Command> Rename(Picker pick) => Change(pick, network => Name(pick).Select(name => Request.Rename(network, name)));

    public static Gen<Command> SetEnterprise(Picker pick) => pick.Network().SelectMany(_ => Mostly, Request.SetEnterprise).SelectMany(pick.Send);

    public static Gen<Command> SetJoinRule(Picker pick) =>
        Change(pick, network => Rule(pick).SelectMany(rule => TokenFor(pick, rule), (rule, token) => Request.SetJoinRule(network, rule, token)));

    /// <summary>Opens a network that is not open, and closes an open one.</summary>
    public static Gen<Command> OpenOrClose(Picker pick) =>
        Change(pick, network => Gen.Constant(Request.SetJoinRule(network, pick.Find(network)?.JoinRule == JoinRule.Open ? JoinRule.Token : JoinRule.Open)));

    public static Gen<Command> SetAdminToken(Picker pick) =>
        Change(pick, network => Gen.Elements("boss", Request.Secret, Request.Secret, null).Select(token => Request.SetAdminToken(network, token)));

    /// <summary>Sets the limit to about the number of members.</summary>
    public static Gen<Command> SetPolicy(Picker pick) =>
        from network in Gen.OneOf(pick.Network(network => network.Enterprise), pick.Network(network => network.JoinRule >= JoinRule.Invite))
        let members = pick.Members(network).Count()
        from max in pick.OrMistake(Gen.Elements(-1, -1, 0, 0, 0, 1, 2).Select(int? (room) => Math.Max(0, members + room)), 40, null, null, null, 0, 0, 10, 11)
        from ports in pick.OrMistake(Gen.Elements<uint>(1, 80, 80, 443, 65_535), 15, 0u, 65_536u).ArrayOf(5)
        from count in Gen.Choose(0, ports.Length)
        from text in Note(pick)
        from some in Maybe(
            Request.LimitMembers(network, max),
            25,
            Field.Of<SetNetworkPolicy>($"ports={string.Join(',', ports[..count])}", m => m with { AllowedPorts = [.. ports[..count]] }))
        from request in Maybe(some, 25, Field.Of<SetNetworkPolicy>($"description={Field.Quote(text)}", m => m with { Description = text }))
        from sent in pick.Manage(network, request)
        select sent;

    public static Gen<Command> SetExprPolicy(Picker pick) => Change(pick, network =>
        from rule in pick.OrMistake(Gen.Elements("one", "one", "two", null), 20, RuleOfDocument(64), RuleOfDocument(65))
        from request in pick.Spoil(Request.SetExprPolicy(network, rule), 3, Field.Verdict(Code.ExprPolicyInvalid))
        select request);

    public static Gen<Command> PreAssign(Picker pick) =>
        from network in pick.Network(network => network.Enterprise)
        from count in pick.OrMistake(Gen.Elements(0, 1, 1, 1, 2, 2), 10, 4)
        from roles in Gen.CollectToArray(Enumerable.Range(0, count).Select(at =>
            from id in Prefer(80, [at switch { 0 => "ann", 1 => "bob", _ => $"id{at}" }], () => NodeGenerators.ExternalId(pick))
            from role in pick.OrMistake(Usually([Role.Admin, Role.Admin, Role.Member], () => Gen.Constant(Role.Owner)), 3, Role.None)
            select new PreAssignment(id, role)))
        from sent in pick.Send(Request.PreAssign(network, roles))
        select sent;

    /// <summary>Returns a description, a label or a reason.</summary>
    public static Gen<string> Note(Picker pick) =>
        pick.OrMistake(Gen.Elements("", "lobby", "größe 🜁"), 40, "tab\there", "\u0085", new string('d', 256), new string('d', 257));

    private static Gen<Command> Change(Picker pick, Func<string, Gen<Request>> requests) =>
        from network in pick.Network() from request in requests(network) from sent in pick.Manage(network, request) select sent;

    private static Gen<string> Name(Picker pick) => pick.OrMistake(
        Gen.Elements("red", "green", "blue", "gold", "grey"), 15, "0", "c-1", "-a", "a-", "", "backbone", "A", "a\n", "a b", new string('n', 63), new string('n', 64));

    private static Gen<JoinRule> Rule(Picker pick) => pick.OrMistake(
        Gen.Elements(JoinRule.Open, JoinRule.Open, JoinRule.Open, JoinRule.Invite, JoinRule.Invite, JoinRule.Approval, JoinRule.Token, JoinRule.Token),
        3,
        (JoinRule)0,
        (JoinRule)9);

    private static Gen<string?> TokenFor(Picker pick, JoinRule rule) =>
        pick.OrMistake(Gen.Constant(rule == JoinRule.Token ? Request.Secret : null), 30, null, Request.Secret, "other");

    private static string RuleOfDocument(int bytes) => new('r', bytes - Request.ExprPolicy("").Length);

    private static Field WithRules(string text, RuleSet rules) => Field.Of<CreateNetwork>($"rules='{text}'", m => m with { Rules = rules });

    private static Field WithPolicy(string rule) =>
        Field.Of<CreateNetwork>($"expr_policy='{Request.ExprPolicy(rule)}'", m => m with { ExprPolicy = Encoding.UTF8.GetBytes(Request.ExprPolicy(rule)) });
}
