namespace Membership.Cluster.Tests.Faults.Histories;

/// <summary>An in-memory registry with one known bug. It also loses some answers, as a network does.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class FaultyRegistry(Workload workload, Bug bug, int seed) : IRegistry
{
    private const int TailLength = 4;
    private const int GuessesMax = 200;

    private readonly Lock _gate = new();
    private readonly Random _random = new(seed);
    private readonly Dictionary<(uint, uint), List<ISequentialObject>> _states = [];
    private readonly Dictionary<Command, string> _lastAnswers = [];
    private readonly List<Request> _postponed = [];
    private readonly List<AppliedChange> _trail = [];
    private int _leftOut;
    private ulong _requests;

    /// <summary>The number of times that the bug took effect.</summary>
    public int StrikeCount { get; private set; }

    /// <summary>The final state of its three replicas.</summary>
    public FinalState End => new(new Dictionary<string, string> { ["a"] = "0", ["b"] = "0", ["c"] = $"{_leftOut}" }, _trail);

    public async Task<Reply> AskAsync(Request request)
    {
        await Task.Yield();
        var reply = Decide(request);
        await Task.Yield();
        return reply;
    }

    private Reply Decide(Request request)
    {
        lock (_gate)
        {
            var states = StatesOf(request);
            var id = request.IsRead ? null : $"{++_requests}";
            var (answer, next) = states[^1].Apply(request);
            var isChange = !next.Equals(states[^1]) || answer.StartsWith("ok:", StringComparison.Ordinal);
            var kind = isChange || request.IsRead || answer == "ok" ? ReplyKind.Done : ReplyKind.Refused;
            if (request.IsRead) answer = Read(request, states, answer);
            if (request.Steps is [var first, ..] && states[^1].Apply(first).Next is var half && !half.Equals(next))
            {
                if (isChange && Strikes(Bug.HalfTransaction, oneIn: 1)) next = half;
                if (answer.Contains(" at step ", StringComparison.Ordinal) && Strikes(Bug.NoRollBack, oneIn: 1)) states.Add(half);
            }

            if (isChange) Change(request, states, next, id!);
            if (isChange && Strikes(Bug.RefusedAndMade)) return new(ReplyKind.NothingHappened, "unavailable", id);
            if (id is not null && _random.Next(50) == 0) return new(ReplyKind.Unknown, "lost", id);
            var before = _lastAnswers.GetValueOrDefault(request.Command, answer);
            _lastAnswers[request.Command] = answer;
            return new(kind, Strikes(Bug.AnswerOfAnother) ? before : answer, id);
        }
    }

    private string Read(Request request, List<ISequentialObject> states, string answer)
    {
        if (Strikes(Bug.StaleRead)) return states[^Math.Min(states.Count, TailLength)].Apply(request).Answer;
        if (Strikes(Bug.DirtyRead)) return Guess(request, states[^1], answer);
        if (!Strikes(Bug.TornRead)) return answer;
        var older = states[^Math.Min(states.Count, TailLength)].Apply(request).Answer;
        return older[..(older.Length / 2)] + answer[(answer.Length / 2)..];
    }

    // Returns the answer that would follow another client's change, which is never made. Most changes would not alter the answer.
    private string Guess(Request request, ISequentialObject state, string answer) => Enumerable.Range(0, GuessesMax)
        .Select(_ => workload.Draw(_random))
        .Where(change => !change.IsRead && change.Subject == request.Subject)
        .Select(change => state.Apply(change).Next.Apply(request).Answer)
        .FirstOrDefault(guess => guess != answer, answer);

    private void Change(Request request, List<ISequentialObject> states, ISequentialObject next, string id)
    {
        var records = Math.Max(1, request.Steps.Count);
        _trail.AddRange(Enumerable.Repeat(new AppliedChange(id, (ulong)_trail.Count), records));
        if (Strikes(Bug.LostAcknowledgement)) return;
        if (Strikes(Bug.WrongOrder))
        {
            _postponed.Add(request);
            return;
        }

        states.Add(next);
        if (Strikes(Bug.AppliedTwice)) states.Add(next.Apply(request).Next);
        if (Strikes(Bug.Divergence)) _leftOut++;
        if (Strikes(Bug.ForgottenTail)) states.RemoveRange(Math.Max(1, states.Count - TailLength), Math.Min(states.Count - 1, TailLength));
        if (Strikes(Bug.TwiceInTheTrail)) _trail.Add(new(id, (ulong)_trail.Count));
        if (Strikes(Bug.NotInTheTrail)) _trail.RemoveRange(_trail.Count - records, records);
        foreach (var late in _postponed) StatesOf(late).Add(StatesOf(late)[^1].Apply(late).Next);
        _postponed.Clear();
        if (Strikes(Bug.RepeatedLater)) _postponed.Add(request);
    }

    private List<ISequentialObject> StatesOf(Request request)
    {
        if (!_states.TryGetValue(request.Subject, out var states)) _states[request.Subject] = states = [workload.Initial(request.Subject)];
        return states;
    }

    private bool Strikes(Bug which, int oneIn = 10)
    {
        if (which != bug || _random.Next(oneIn) > 0) return false;
        StrikeCount++;
        return true;
    }
}

/// <summary>The known bugs of <see cref="FaultyRegistry"/>.</summary>
internal enum Bug
{
    None,

    /// <summary>A read returns a state that was replaced before the read began.</summary>
    StaleRead,

    /// <summary>A change is acknowledged but not made.</summary>
    LostAcknowledgement,

    /// <summary>A change is made twice in a row.</summary>
    AppliedTwice,

    /// <summary>A change is made again after later changes.</summary>
    RepeatedLater,

    /// <summary>A change is made after one that was acknowledged later.</summary>
    WrongOrder,

    /// <summary>A read mixes two states.</summary>
    TornRead,

    /// <summary>A request receives the answer of another request.</summary>
    AnswerOfAnother,

    /// <summary>One replica skips a change.</summary>
    Divergence,

    /// <summary>A change is made, but the client is told that nothing happened.</summary>
    RefusedAndMade,

    /// <summary>The last changes are forgotten, as if a disk had lost them.</summary>
    ForgottenTail,

    /// <summary>A read shows a change that is never made.</summary>
    DirtyRead,

    /// <summary>A change is made a second time, which no read shows.</summary>
    TwiceInTheTrail,

    /// <summary>A change is missing from the audit trail.</summary>
    NotInTheTrail,

    /// <summary>A transaction is acknowledged, but only its first step is made.</summary>
    HalfTransaction,

    /// <summary>The first step of a rejected transaction stays.</summary>
    NoRollBack,
}
