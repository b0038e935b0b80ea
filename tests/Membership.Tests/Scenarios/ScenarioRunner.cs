using System.Collections.Immutable;
using System.Globalization;
using Membership.Audit;
using Membership.State;

namespace Membership.Tests.Scenarios;

/// <summary>
/// Runs the blocks of a scenario in order. DESIGN.md in this folder describes the language. The methods below implement the commands that are not
/// requests.
/// </summary>
internal sealed class ScenarioRunner
{
    private readonly string _file;
    private readonly Dictionary<string, Func<Arguments, IEnumerable<string>>> _directives;
    private readonly Dictionary<string, StateDigest> _digests = [];
    private readonly List<MutationRun> _runs = [];
    private ScenarioCluster _cluster = new(Limits.Production, MembershipState.NewestVersion);
    private ScenarioNames _names = new();
    private RequestParser _requests;

    public ScenarioRunner(string file)
    {
        _file = file;
        _requests = new(_names, new());
        _directives = new()
        {
            ["reset"] = Reset,
            ["node"] = RegisterNodes,
            ["advance"] = a => MoveClock(a, 1),
            ["rewind"] = a => MoveClock(a, -1),
            ["pass"] = PassTime,
            ["tick"] = _ => Apply([]),
            ["version"] = RaiseVersion,
            ["limit"] = LimitState,
            ["term"] = BeginTerm,
            ["bytes"] = ApplyBytes,
            ["show"] = Show,
            ["audit"] = ShowAudit,
            ["digest"] = CompareDigest,
            ["snapshot"] = _ => RestoreSnapshot(),
            ["replay"] = _ => Replay(),
        };
    }

    /// <summary>All mutations of the scenario with their outcomes.</summary>
    public IReadOnlyList<MutationRun> Runs => _runs;

    /// <summary>Runs the commands of a block and returns their output.</summary>
    public ImmutableArray<string> Run(ScenarioBlock block)
    {
        try
        {
            return [.. block.Commands[0].StartsWith("as ", StringComparison.Ordinal) ? Propose(block.Commands) : Direct(block.Commands)];
        }
        catch (ScenarioException e)
        {
            throw new ScenarioException(_file, block.Line, e.Message);
        }
    }

    private List<string> Direct(ImmutableArray<string> lines)
    {
        if (lines.Length > 1) throw new ScenarioException("only requests ('as …: …') share a block; separate other commands by blank lines");

        var words = CommandWords.Split(lines[0]);
        if (!_directives.TryGetValue(words[0].Value, out var run))
        {
            throw new ScenarioException(
                $"unknown word '{words[0].Value}'; a line is 'as SENDER: COMMAND …' or begins with {string.Join(", ", _directives.Keys)}");
        }

        var arguments = new Arguments(words.Skip(1));
        var output = run(arguments).ToList();
        arguments.End();
        return output;
    }

    // The lines "as SENDER: COMMAND …" of a block form one log entry.
    private List<string> Propose(ImmutableArray<string> lines) =>
        Apply([.. RequestParser.Split(lines).Select(line => _requests.Parse(line, _cluster.State))]);

    private List<string> Apply(ImmutableArray<Request> requests)
    {
        var applied = _cluster.Apply([.. requests.Select(request => request.Proposal)]);
        foreach (var (request, outcome) in requests.Zip(applied.Outcomes)) Name(request, outcome);

        var text = new OutcomeText(_names);
        var output = new List<string>();
        var ofHold = applied.Events.Where(e => e.Event is Events.HeldRecordsChanged).ToList();
        var swept = applied.Events.Where(e => e.Actor.Kind == ActorKind.System).Except(ofHold).ToList();
        if (swept.Count > 0) output.Add("sweep");
        output.AddRange(swept.Select(e => $"  {text.Of(e.Event)}"));

        // The events of a mutation are those with its last revision. The event of a hold takes a revision after all mutations.
        var revision = _cluster.State.Revision - (ulong)(applied.Outcomes.Sum(RevisionsOf) + ofHold.Count);
        foreach (var (request, outcome) in requests.Zip(applied.Outcomes))
        {
            revision += (ulong)RevisionsOf(outcome);
            var events = applied.Events.Where(e => e.Revision == revision).ToList();
            _runs.Add(new(request.Kind, outcome, [.. events.Where(e => e.Actor.Kind != ActorKind.System).Select(e => e.Event)], _cluster.State.Version));
            output.Add(text.Of(request, outcome));
            output.AddRange(events.Select(e => $"  {text.Of(e.Event)}"));
        }

        if (ofHold.Count > 0) output.Add("hold");
        output.AddRange(ofHold.Select(e => $"  {text.Of(e.Event)}"));
        return output.Count > 0 ? output : ["nothing"];
    }

    private void Name(Request request, Outcome outcome)
    {
        if (!outcome.IsOk || outcome.Repeated) return;
        foreach (var (kind, results, name) in request.Parts(outcome))
        {
            if (kind is MutationKind.RegisterNode or MutationKind.EnrolNode && !results.Flag) _names.Name(name, results.Node);
            if (kind == MutationKind.CreateNetwork) _names.Name(name, results.Network);
        }
    }

    private static int RevisionsOf(Outcome outcome) => outcome is { Repeated: false, Transaction.Steps.Length: > 1 and var steps } ? steps : 1;

    // reset [version=N] [Limit=value …] starts another cluster. The defaults are the newest state version and the limits of production.
    private IEnumerable<string> Reset(Arguments a)
    {
        _cluster = new(ScenarioLimits.Parse(a), a.Number<uint>("version") ?? MembershipState.NewestVersion);
        _names = new();
        _requests = new(_names, new());
        return ["ok"];
    }

    // node NAME … registers nodes by an admin, each with a key of the same name.
    private IEnumerable<string> RegisterNodes(Arguments a)
    {
        foreach (var name in a.Rest())
        {
            var output = Propose([$"as admin: register_node {name}"])[0];
            if (!output.EndsWith("existing=false", StringComparison.Ordinal)) throw new ScenarioException($"{name}: {output}");
            yield return $"{name} is #{_names.Node(name)}";
        }
    }

    private IEnumerable<string> MoveClock(Arguments a, int direction)
    {
        _cluster.ClockMs += direction * ScenarioTime.ParseMs(a.Next("how far"));
        return [$"the leader's clock is {ScenarioTime.ToText(_cluster.ClockMs)}"];
    }

    // pass DURATION lets time pass in a busy cluster, whose entries are close enough for sessions and leases to keep up.
    private IEnumerable<string> PassTime(Arguments a)
    {
        var end = _cluster.ClockMs + ScenarioTime.ParseMs(a.Next("how long"));
        while (_cluster.ClockMs < end)
        {
            _cluster.ClockMs = Math.Min(end, _cluster.ClockMs + _cluster.State.Limits.SessionStepMaxMs);
            foreach (var line in Apply([]).Where(line => line != "nothing")) yield return line;
        }

        yield return $"the leader's clock is {ScenarioTime.ToText(end)}";
    }

    // version N raises the state version. The output of "version newest" has no number, so that it stays true.
    private IEnumerable<string> RaiseVersion(Arguments a)
    {
        var word = a.Next("the version");
        var isNewest = word == "newest";
        var version = isNewest ? MembershipState.NewestVersion : (uint)ScenarioNumber.Parse(word);
        _cluster.Apply(new Testing.FsCheck.Upgrade(version).Encode());
        yield return isNewest ? "ok" : string.Create(CultureInfo.InvariantCulture, $"the state version is {_cluster.State.Version}");
    }

    // limit N sets the limit of the state's size.
    private IEnumerable<string> LimitState(Arguments a)
    {
        _cluster.Apply(new Testing.FsCheck.LimitState((long)ScenarioNumber.Parse(a.Next("the bytes"))).Encode());
        return ["ok"];
    }

    // term N gives the next entries this term.
    private IEnumerable<string> BeginTerm(Arguments a)
    {
        _cluster.Term = (long)ScenarioNumber.Parse(a.Next("the term"));
        return [string.Create(CultureInfo.InvariantCulture, $"the term is {_cluster.Term}")];
    }

    // bytes HEX applies the bytes as a log entry.
    private IEnumerable<string> ApplyBytes(Arguments a)
    {
        var applied = _cluster.Apply(Convert.FromHexString(a.Next("hex digits")));
        if (!applied.IsReadable) return ["unreadable: nothing changed"];
        return applied.Outcomes.Select(outcome => $"rejected: {OutcomeText.CodeName(outcome.Code)}");
    }

    private IEnumerable<string> Show(Arguments a)
    {
        var text = new StateText(_names);
        var machines = new MachineText(_names, _cluster.State);
        var what = a.Next("a network, 'node', 'removals', 'setters', 'machines', 'range', 'peers', 'values', 'sessions' or 'counters'");
        var shown = what switch
        {
            "sessions" => text.Sessions(_cluster.State),
            "values" => text.Values(_cluster.State),
            "counters" => StateText.Counters(_cluster.State),
            "node" => text.Node(_cluster.State, _names.Node(a.Next("the node"))),
            "removals" => text.Removals(_cluster.State, _names.Network(a.Next("the network"))),
            "setters" => text.Setters(_cluster.State, _names.Network(a.Next("the network"))),
            "machines" => machines.Members(a),
            "range" => machines.Range(),
            "peers" => machines.Peers(_names.Node(a.Next("the node"))),
            _ => text.Network(_cluster.State, _names.Network(what)),
        };
        return shown.DefaultIfEmpty("nothing");
    }

    // audit N prints the last N records with the actor, its role and the request id.
    private IEnumerable<string> ShowAudit(Arguments a)
    {
        var text = new OutcomeText(_names);
        var lines = new List<string>();
        foreach (var (_, record) in _cluster.State.Tables.Audit) lines.Add(text.Of(AuditRecordFormat.Decode(record.Encoded)));
        return lines.TakeLast((int)ScenarioNumber.Parse(a.Next("how many")));
    }

    // digest NAME stores the state's digest under a new name, or compares it with the stored one.
    private IEnumerable<string> CompareDigest(Arguments a)
    {
        var name = a.Next("a name for the digest");
        if (_digests.TryAdd(name, _cluster.State.Digest)) return ["remembered"];
        return [_digests[name] == _cluster.State.Digest ? "equal" : "different"];
    }

    private IEnumerable<string> RestoreSnapshot()
    {
        _cluster.RestoreSnapshot();
        return ["restored: equal bytes, equal digest"];
    }

    private IEnumerable<string> Replay() =>
    [
        string.Create(
            CultureInfo.InvariantCulture,
            $"{_cluster.LogLength} entries: {(_cluster.Replay() == _cluster.State.Digest ? "equal" : "different")} digest"),
    ];
}

/// <summary>A mutation of a scenario, its outcome, its events, and the state version that decided it.</summary>
internal readonly record struct MutationRun(MutationKind Kind, Outcome Outcome, ImmutableArray<Events.Event> Events, uint Version);
