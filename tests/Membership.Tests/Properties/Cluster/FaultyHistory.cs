using FsCheck;
using FsCheck.Fluent;
using Membership.State;
using Membership.Testing.FsCheck;

namespace Membership.Tests.Properties;

/// <summary>The faults of a replica. A fault lasts until the next one begins, so a majority always works.</summary>
internal enum FaultKind
{
    KillLeader,
    KillFollower,
    CutOffLeader,
    CutOffFollower,

    /// <summary>A follower is cut off until the others have deleted the entries that it lacks.</summary>
    InstallSnapshot,
}

/// <summary>A fault that begins while the next request is in progress. A scenario shows it as a comment.</summary>
internal sealed record Fault(FaultKind Kind) : Command
{
    public override string ToString() => $"# {Kind}";
}

/// <summary>Requests with faults between them.</summary>
internal sealed record FaultyHistory(IReadOnlyList<Command> Commands)
{
    // A replica settles its requests, and a history does not.
    private static readonly Limits Limits = History.Empty.State.Limits with { OutcomesMax = int.MaxValue };

    /// <summary>The results of the requests without the faults.</summary>
    public History History { get; } = History.Of(Limits, [new Upgrade(MembershipState.NewestVersion), .. Commands.Where(command => command is not Fault)]);

    /// <summary>Puts each kind of fault into the requests of a history, at a generated place. The clocks of a cluster run by themselves.</summary>
    public static Arbitrary<FaultyHistory> Of(Arbitrary<History> histories) => Arb.From(
        from history in histories.Generator
        let requests = history.Commands.Where(command => command is Request or ForClubs).ToList()
        from kinds in Gen.Shuffle(Enum.GetValues<FaultKind>())
        from places in Gen.Choose(0, requests.Count - 1).ArrayOf(kinds.Length)
        let faults = places.Zip(kinds).ToLookup(fault => fault.First, Command (fault) => new Fault(fault.Second))
        select new FaultyHistory([.. requests.SelectMany((request, place) => faults[place].Append(request))]),
        faulty => Shrink.Commands(faulty.Commands).Select(commands => new FaultyHistory(commands)));

    public override string ToString() =>
        $"# {Commands.Count} commands\n{string.Join('\n', Commands.Select(command => command is Fault ? $"{command}" : $"{command}\n----\n"))}";
}
