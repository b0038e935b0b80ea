using Membership.Testing.FsCheck;
using Xunit;

namespace Membership.Tests.Properties.Releases;

/// <summary>Plays a history in lockstep on two state versions.</summary>
internal static class ReleaseComparison
{
    /// <summary>Returns the differences in the order of the commands. If the history rises midway, both sides have the older version until then.</summary>
    public static IEnumerable<Difference> Play(History history, uint older, uint newer)
    {
        var commands = history.Commands.Skip(1).Where(command => command is Request or Advance or Upgrade).ToList();
        var rise = commands.FindIndex(command => command is Upgrade);
        var released = commands.Take(rise).Aggregate(OrdinaryUse.Founded(older), Apply);
        var newest = released.Then(new Upgrade(newer));
        foreach (var command in commands.Skip(rise + 1))
        {
            var nextReleased = Apply(released, command);
            if (nextReleased.Steps.Count == released.Steps.Count) continue;

            var nextNewest = Apply(newest, command);
            var differences = Difference.Between(nextReleased.Steps[^1], nextNewest.Steps[^1]);
            foreach (var difference in differences) yield return difference;

            // Both sides discard a request with a difference. So they stay equal, and no entry has to excuse later consequences.
            if (differences.Count > 0 && command is Request) continue;

            // Each later wait would have the same difference. So the newer side continues with an upgrade of the older one.
            released = nextReleased;
            newest = differences.Count > 0 ? released.Then(new Upgrade(newer)) : nextNewest;
        }
    }

    /// <summary>Leaves out a request with an unknown name, or one that the state version does not have.</summary>
    private static History Apply(History history, Command command)
    {
        // The remedies for removals must restore the results of earlier releases, so these get the same routine without them.
        if (command is Request request && history.State.Version < StateVersions.Guests)
        {
            var isLift = request.Words.StartsWith(MutationKind.LiftRemoval.ToText(), StringComparison.Ordinal);
            command = isLift ? new Tick() : request with { Fields = request.Fields.Remove(Field.AllowReturn) };
        }

        if (!history.Supports(command)) return history;

        var next = history.Then(command);
        if (command is Advance) next = next.Then(new Tick());
        if (next.Failure is { } failure) Assert.Fail($"The state machine threw an exception: {failure}");
        return next;
    }
}
