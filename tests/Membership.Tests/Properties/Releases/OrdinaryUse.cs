using FsCheck;
using FsCheck.Fluent;
using Membership.State;
using Membership.Testing.FsCheck;

namespace Membership.Tests.Properties.Releases;

/// <summary>Generates six months of a small company. Each week has a few <see cref="Routines"/>, and most machines renew their leases.</summary>
internal static class OrdinaryUse
{
    private const int Weeks = 26;

    // A wait stands for time in which the cluster runs. With the limits of production, it would be an outage, which postpones leases.
    private static readonly Limits Running = Limits.Production with { RunningStepMaxMs = long.MaxValue, SessionStepMaxMs = long.MaxValue };

    private static readonly Command[] Company =
    [
        Request.Register("ann"), Request.Register("bob"), Request.Register("eve"),
        Request.Create("office", "ann", JoinRule.Open, enterprise: true), Request.Join("office", "bob"), Request.Join("office", "eve"),
        Request.Promote("office", "bob"), Request.SetJoinRule("office", JoinRule.Invite), Request.SetJoinRule("office", JoinRule.Approval),
        Request.Create("lab", "bob", JoinRule.Token, enterprise: true), Request.Join("lab", "eve", hasToken: true),
        Request.PreAssign("lab", "operator", Role.Admin), Request.Declare("endpoint", unique: false),
    ];

    private static readonly History Start = Founded(MembershipState.NewestVersion);

    public static Arbitrary<History> Histories { get; } = Arb.From(
        Gen.Frequency((3, Continue(Play(Start, Company), Weeks)), (1, RisingMidway())),
        history => Shrink.Commands([.. history.Commands.Skip(Start.Steps.Count)]).Select(commands => Play(Start, commands)));

    public static History Founded(uint version) => History.Of(Running, version > 1 ? [new Upgrade(version)] : []);

    // The rise changes nothing in the generated history. It tells the comparison to play the earlier weeks on the release.
    private static Gen<History> RisingMidway() =>
        Continue(Play(Start, Company), Weeks / 3).SelectMany(early => Continue(early.Then(new Upgrade(MembershipState.NewestVersion)), Weeks - (Weeks / 3)));

    private static Gen<History> Continue(History history, int weeks) =>
        weeks == 0 ? Gen.Constant(history) : Week(history).SelectMany(next => Continue(next, weeks - 1));

    private static Gen<History> Week(History history) =>
        from monday in Routine(history)
        from tuesday in Routine(monday)
        from renewals in Routines.Renewals(tuesday)
        select Play(tuesday, [.. renewals, new Advance(7 * TimeSpan.MillisecondsPerDay), new Tick()]);

    private static Gen<History> Routine(History history) =>
        from network in Gen.Elements("office", "lab")
        from requests in new Routines(new(history, network)).Any()
        select Play(history, requests);

    private static History Play(History start, IEnumerable<Command> commands) => commands.Aggregate(start, (history, command) => history.Then(command));
}
