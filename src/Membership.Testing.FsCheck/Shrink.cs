namespace Membership.Testing.FsCheck;

/// <summary>The smaller values that FsCheck tries after a failure. FsCheck continues with the first value that fails too.</summary>
internal static class Shrink
{
    /// <summary>Returns the history with fewer or simpler commands, and then with one more limit of production.</summary>
    public static IEnumerable<History> Smaller(History history)
    {
        var limits = history.State.Limits;
        foreach (var commands in Commands([.. history.Commands])) yield return History.Of(limits, commands);

        // The gap of a hold decides what a wait means, so another gap could cause an unrelated failure.
        foreach (var limit in history.ChangedLimits.Where(limit => limit.Name != nameof(Limits.HoldGapMinMs)))
        {
            var plainer = limits with { };
            limit.SetValue(plainer, limit.GetValue(Limits.Production));
            yield return History.Of(plainer, history.Commands);
        }
    }

    /// <summary>Returns the commands with successive moves of the clock joined, with some commands removed, and with one of them simplified.</summary>
    public static IEnumerable<IReadOnlyList<Command>> Commands(IReadOnlyList<Command> commands)
    {
        List<Command> joined = [];
        foreach (var command in commands)
        {
            if (command is Advance next && joined is [.., Advance last]) joined[^1] = new Advance(last.Ms + next.Ms);
            else joined.Add(command);
        }

        return joined.Count < commands.Count ? List(commands, Simpler).Prepend(joined) : List(commands, Simpler);
    }

    /// <summary>Returns a list without a run of items, the longest runs first. Then returns the list with one simpler item.</summary>
    public static IEnumerable<IReadOnlyList<T>> List<T>(IReadOnlyList<T> items, Func<T, IEnumerable<T>> simpler)
    {
        for (var width = (items.Count + 1) / 2; width > 0; width /= 2)
        {
            for (var at = items.Count - width; at >= 0; at -= width) yield return [.. items.Take(at), .. items.Skip(at + width)];
        }

        for (var at = 0; at < items.Count; at++)
        {
            foreach (var item in simpler(items[at])) yield return [.. items.Take(at), item, .. items.Skip(at + 1)];
        }
    }

    private static IEnumerable<Command> Simpler(Command command) => command switch
    {
        ForClubs { Count: 1 } or Batch { Parts.Count: 1 } => command.Requests,
        ForClubs clubs => [clubs with { Count = clubs.Count / 2 }, clubs with { Count = clubs.Count - 1 }],
        Batch batch => List(batch.Parts, Simpler).Select(parts => new Batch([.. parts])),
        Request request => Simpler(request),

        // Under a lower limit, fewer records fill the state.
        LimitState { Bytes: > 64 } limit => [new LimitState(limit.Bytes / 2), new LimitState(limit.Bytes * 7 / 8)],
        _ => [],
    };

    private static IEnumerable<Request> Simpler(Request request)
    {
        if (request.Steps is { } steps)
        {
            if (request is { Steps: [var only], Conditions: [], Id: null }) yield return only with { Sender = request.Sender };
            foreach (var check in request.Conditions) yield return request.With(request.Conditions.Remove(check), steps);
            foreach (var fewer in List(steps, WithFewerFields)) yield return request.With(request.Conditions, [.. fewer]);
        }

        foreach (var plainer in WithFewerFields(request)) yield return plainer;
        if (request.Client != 0) yield return request with { Client = 0, Id = null, HasKey = false, Settled = null, Issued = null };
        if (request.Version is not null) yield return request with { Version = null };
        if (request is { Sender: not Request.Admin, Id: null, Version: null }) yield return request with { Sender = Request.Admin };
    }

    private static IEnumerable<Request> WithFewerFields(Request request) => request.Fields.Select(field => request with { Fields = request.Fields.Remove(field) });
}
