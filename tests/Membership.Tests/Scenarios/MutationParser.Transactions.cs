using System.Text;
using Membership.State;

namespace Membership.Tests.Scenarios;

// Transactions, conditions and values.
internal sealed partial class MutationParser
{
    // The nodes and networks that the earlier steps of the present transaction create, by name.
    private readonly Dictionary<string, int> _newNodes = [];
    private readonly Dictionary<string, int> _newNetworks = [];
    private readonly Dictionary<string, TokenVerifier> _newTokens = [];
    private int? _networkFrom;

    /// <summary>Returns the first argument of a command. It names the node or network that the command creates.</summary>
    public static string FirstArgument(List<Word> words) => words.Skip(1).FirstOrDefault(word => word.Name is null && word.Value != "enterprise").Value ?? "";

    /// <summary>Parses the lines under <c>run_transaction</c>: conditions, which begin with <c>if</c>, and steps.</summary>
    /// <returns>The transaction, and the first argument of each step.</returns>
    public (RunTransaction Transaction, List<string> NewNames) ParseTransaction(IEnumerable<string> lines, Actor actor, MembershipState state)
    {
        var parts = lines.Select(CommandWords.Split).ToLookup(words => words[0].Value == "if");
        var conditions = parts[true].Select(words => ParseCondition(new(words.Skip(1)))).ToList();
        var steps = parts[false].Select((words, index) => ParseStep(words, index, actor, state)).ToList();
        _newNodes.Clear();
        _newNetworks.Clear();
        _newTokens.Clear();
        return (new([.. steps]) { Conditions = [.. conditions] }, [.. parts[false].Select(FirstArgument)]);
    }

    private TransactionStep ParseStep(List<Word> words, int index, Actor actor, MembershipState state)
    {
        _networkFrom = null;
        var (mutation, name) = (Parse(words[0].Value, new(words.Skip(1)), actor, state), FirstArgument(words));
        if (mutation is RegisterNode or EnrolNode) _newNodes[name] = index;
        if (mutation is CreateNetwork) _newNetworks[name] = index;
        if (((mutation as CreateNetwork)?.JoinToken ?? (mutation as SetJoinRule)?.Token) is { } token) _newTokens[name] = token;
        return new(mutation) { NetworkFrom = _networkFrom };
    }

    private Condition ParseCondition(Arguments a)
    {
        var condition = a.Next("the check") switch
        {
            "exists" => Condition.Exists(ParseScope(a), a.Named("name")),
            "absent" => Condition.Absent(ParseScope(a), a.Named("name")),
            "unchanged" => Condition.UnchangedSince(ScenarioNumber.Parse(a.Required("revision")), ParseScope(a), a.Named("name")),
            "leader" => Condition.LeaderTerm((long)ScenarioNumber.Parse(a.Required("term"))),
            var other => throw new ScenarioException($"there is no check '{other}'; there are exists, absent, unchanged, leader"),
        };
        a.End();
        return condition;
    }

    // "@2" stands for the step with the index 2. So does the name that this step gives to its node or network.
    private NodeId NodeNamed(string name) => StepOf(name, _newNodes) is { } step ? TransactionStep.NodeOf(step) : names.Node(name);

    private NetworkId NetworkNamed(string name) => (_networkFrom = StepOf(name, _newNetworks)) is null ? names.Network(name) : TransactionStep.NewNetwork;

    private static int? StepOf(string name, Dictionary<string, int> created) =>
        name.StartsWith('@') ? (int)ScenarioNumber.Parse(name[1..]) : created.TryGetValue(name, out var step) ? step : null;

    private Scope ParseScope(Arguments a) =>
        new(a.Named("network") is { } network ? NetworkNamed(network) : null, a.Named("node") is { } node ? NodeNamed(node) : null);

    private static ValueContent Content(Arguments a) =>
        a.Named("json") is { } json ? ValueContent.FromJson(json)
        : a.Named("bytes") is { } bytes ? ValueContent.FromBytes(Convert.FromHexString(bytes))
        : a.Named("raw_text") is { } raw ? new(ValueKind.Text, Convert.FromHexString(raw))
        : new(ValueKind.Text, Encoding.UTF8.GetBytes(a.Required("text")));

    private static ValueDeclaration Declaration(Arguments a) => new(a.Next("the name"))
    {
        Unique = a.Flag("unique"),
        Readers = Level(a.Named("readers")),
        Writers = Level(a.Named("writers")),
        MaxBytes = a.Number<uint>("max_bytes") ?? 0,
        Quiet = a.Flag("quiet"),
        Scopes = ScopeKindsText.TryParse([.. a.Named("scopes")?.Split(',') ?? []], out var kinds) ? kinds : throw new ScenarioException("scopes has an unknown kind"),
    };

    private static ValueAccess Level(string? text) =>
        ValueAccessText.TryParse(text ?? "admins", out var level) ? level : throw new ScenarioException($"'{text}' is not admins, holder or viewers");
}
