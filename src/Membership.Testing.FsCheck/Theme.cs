using FsCheck;
using FsCheck.Fluent;
using Membership.State;

namespace Membership.Testing.FsCheck;

/// <summary>Generates histories that start with the same opening commands.</summary>
internal sealed class Theme(Command[] opening, Subject subject, Limits? limits = null)
{
    // Histories are immutable, so all cases with the same state version share one opening.
    private readonly Lazy<History>[] _openings =
    [
        .. Enumerable.Range(1, (int)MembershipState.NewestVersion)
            .Select(version => new Lazy<History>(() => Open(opening, limits ?? History.Empty.State.Limits, (uint)version))),
    ];

    public Arbitrary<History> OnNewestVersion => OnVersion(MembershipState.NewestVersion);

    /// <summary>Half of these histories run on an older state version, and use only the commands that it supports.</summary>
    public Arbitrary<History> OnAnyVersion => After(Gen.OneOf(Gen.Constant(_openings[^1]), Gen.Elements(_openings[..^1])));

    /// <summary>The same theme with the mutations of the machine routes, whose hosts have enrolment steps at first.</summary>
    public Theme WithHosts => field ??= new(
        [.. opening, Request.Serve(range: null, AddressPlan.DefaultValueName, isChosen: false, hasSteps: true), Request.JoinWithKey("green", "n4", 1)],
        subject with { HasHosts = true },
        limits);

    public Arbitrary<History> OnVersion(uint version) => After(Gen.Constant(_openings[version - 1]));

    private static History Open(Command[] commands, Limits limits, uint version) => commands.Aggregate(
        History.Of(limits, version > 1 ? [new Upgrade(version)] : []), (history, command) => history.Supports(command) ? history.Then(command) : history);

    private Arbitrary<History> After(Gen<Lazy<History>> openings) => Arb.From(openings.SelectMany(first => subject.After(first.Value)), Shrink.Smaller);
}
