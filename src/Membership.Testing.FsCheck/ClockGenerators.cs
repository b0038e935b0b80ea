using FsCheck;
using FsCheck.Fluent;
using Membership.Queries;
using static Membership.Testing.FsCheck.Picker;

namespace Membership.Testing.FsCheck;

/// <summary>Generates the commands that move the leader's clock.</summary>
internal static class ClockGenerators
{
    // Mostly whole seconds, so that ages are exactly at a limit or just beyond it.
    private static readonly Gen<long> Leap = Gen.Elements<long>(60_000, 119_000, 120_000, 121_000, 180_000, 181_000, 600_000, 600_001, 1_500_000);

    public static Gen<Command> Wait(Picker pick) => Gen.Elements<Command>(
        new Advance(1_000), new Advance(10_000), new Advance(300_000), pick.History.Clock > pick.State.ClusterTime ? new Tick() : new Advance(1));

    public static Gen<Command> ToEndOfInvite(Picker pick) => ToEndOf(pick, pick.Invites().Select(held => held.Invite));

    /// <summary>Moves the clock to the last millisecond of one of the invites, or to the first one after it.</summary>
    public static Gen<Command> ToEndOf(Picker pick, IEnumerable<InboxAnswer> invites) =>
        AtOrAfter(pick, invites.Select(invite => invite.CreatedAt + pick.State.Limits.InviteTtlMs));

    /// <summary>Usually advances the clock by seconds. Sometimes it sets the clock back, or moves it beyond a limit.</summary>
    public static Gen<Command> Drift(Picker pick) => Gen.Choose(0, 84).SelectMany(roll => roll switch
    {
        < 5 => Gen.Constant<Command>(To(pick, pick.State.ClusterTime - 5_000)),
        < 7 => Leap.Select(Command (leap) => To(pick, pick.State.ClusterTime - leap)),
        < 60 => Gen.Choose(1, 4).Select(Command (seconds) => new Advance(1_000 * seconds)),
        < 79 => Gen.Choose(5, 30).Select(Command (seconds) => new Advance(1_000 * seconds)),
        < 82 => Leap.Select(Command (leap) => new Advance(leap)),
        < 84 => ToEndOfInvite(pick),
        _ => AtOrAfter(pick, pick.History.Steps.TakeLast(20).Select(step => step.After.ClusterTime + pick.State.Limits.SessionTtlMs)),
    });

    /// <summary>Moves the clock beyond the gaps of a grace period and of a hold, or sets it back to the time before a recent step.</summary>
    public static Gen<Command> Outage(Picker pick) => Gen.Frequency(
        (2, Gen.Elements<long>(11_000, 121_000, 900_000, 900_001, 7_200_000, 172_800_000, 3_456_000_000).Select(Command (gap) => new Advance(gap))),
        (1, Gen.Elements(pick.History.Steps.TakeLast(10)).Select(Command (step) => To(pick, step.Earlier.Clock))));

    public static Gen<Command> Correct(Picker pick) => Chance(40).SelectMany(confirms => pick.Send(Request.CorrectTime(confirms)));

    private static Gen<Command> AtOrAfter(Picker pick, IEnumerable<long> ends) =>
        from end in Prefer(100, ends, () => Gen.Constant(0L))
        from late in Gen.Choose(0, 1)
        select (Command)To(pick, Math.Max(pick.History.Clock + 1, end + late));

    private static Advance To(Picker pick, long time) => new(Math.Max(time, History.Start) - pick.History.Clock);
}
