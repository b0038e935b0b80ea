using Membership.State;
using Membership.Testing.FsCheck;
using Xunit;

namespace Membership.Tests.Properties.Releases;

/// <summary>Plays a history in lockstep on an earlier state version and on the newest one.</summary>
internal static class ReleaseComparison
{
    /// <summary>Returns the intended differences that the history reaches, and fails at any other difference.</summary>
    public static List<IntendedDifference> Play(History history, uint version)
    {
        var released = OrdinaryUse.Founded(version);
        var newest = OrdinaryUse.Founded(MembershipState.NewestVersion);
        var reached = new List<IntendedDifference>();
        foreach (var command in history.Commands.Where(command => command is Request or Advance))
        {
            var nextReleased = Apply(released, command);
            var hasUnknownName = nextReleased.Steps.Count == released.Steps.Count;
            if (hasUnknownName || nextReleased.Steps[^1].Outcomes is [{ IsOk: false }]) continue;

            var nextNewest = Apply(newest, command);
            var differences = Difference.Between(nextReleased.Steps[^1], nextNewest.Steps[^1]);
            reached.AddRange(differences.Select(Explain));

            // Both sides discard a command with an intended difference. So they stay equal, and no entry has to excuse later consequences.
            if (differences.Count > 0) continue;
            released = nextReleased;
            newest = nextNewest;
        }

        return reached;
    }

    private static History Apply(History history, Command command)
    {
        var next = history.Then(command);
        if (command is Advance) next = next.Then(new Tick());
        if (next.Failure is { } failure) Assert.Fail($"The state machine threw an exception: {failure}");
        return next;
    }

    private static IntendedDifference Explain(Difference difference)
    {
        var entry = IntendedDifferences.All.FirstOrDefault(entry => difference.Released.After.Version < entry.Since && entry.Explains(difference));
        if (entry is null) Assert.Fail($"No intended difference explains the result of '{difference.Newest}'. {difference}");
        return entry;
    }
}
