using FsCheck;
using FsCheck.Fluent;
using Membership.Testing.FsCheck;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Tests.Properties;

public sealed class ExactlyOnceProperties(ITestOutputHelper output) : HistoryProperties(output)
{
    // The clock stands still, because a request without a signature is protected only as long as its session lives.
    [SeededProperty(25)]
    public Property Copies_of_requests_get_the_first_outcome_and_change_no_record() => ForEvery(
        WithCopies(Histories.OfRequests, isSigned: false),
        EqualsHistoryWithoutCopies,
        ("a copy of a success", step => step.Outcomes is [{ Repeated: true, IsOk: true }]),
        ("a copy of a transaction", step => step.Outcomes is [{ Repeated: true, Transaction: not null }]),
        ("a copy of a rejection", step => step.Outcomes is [{ Repeated: true, IsOk: false }]),
        ("a copy would take effect with a new id", step => step.Outcomes is [{ Repeated: true }] && WouldTakeEffect(step)));

    [SeededProperty(60)]
    public Property Copies_of_signed_requests_change_no_record_after_any_delay() => ForEvery(
        WithCopies(Histories.OfEverything, isSigned: true),
        EqualsHistoryWithoutCopies,
        ("a copy gets the stored outcome", step => step.Outcomes is [{ Repeated: true }]),
        ("a copy arrives after its session has ended", step => step.Had<Mutation>(Code.RequestExpired)));

    // An entry advances session time by at most 10 s, so the keys outlive these histories.
    [SeededProperty(12)]
    public Property Copies_with_an_idempotency_key_get_the_first_outcome_and_change_no_record() => ForEvery(
        WithCopies(Histories.OfValues, isSigned: false, hasKeys: true),
        EqualsHistoryWithoutCopies,
        ("a copy of a transaction", step => step.Outcomes is [{ Repeated: true, Transaction: not null }]),
        ("a copy would take effect with a new id", step => step.Outcomes is [{ Repeated: true }] && WouldTakeEffect(step)),
        ("a copy arrives five minutes later", step => step.Earlier.Clock - OriginalOf(step)?.Earlier.Clock >= 300_000));

    /// <summary>Gives each request an id or an idempotency key, and sends up to two copies of it at any later points.</summary>
    internal static Arbitrary<History> WithCopies(Arbitrary<History> histories, bool isSigned, bool hasKeys = false)
    {
        var copied =
            from history in histories.Generator
            from places in Gen.CollectToArray(history.Steps.Select((step, at) => Places(step, at, history.Steps.Count)))
            select Send(places.SelectMany(place => place).OrderBy(place => place.At).Select(place => place.Command), isSigned);
        return Arb.From(copied, history => Shrink.Commands([.. history.Commands]).Select(commands => Send(commands, isSigned)));

        Gen<(int At, Command Command)[]> Places(Step step, int at, int end) => step.Command is Request request
            ? from count in Gen.Elements(0, 0, 1, 2)
              from later in Gen.Choose(at, end).ArrayOf(count)
              select later.Prepend(at).Select(place => (place, (Command)(request with { Id = at + 1, HasKey = hasKeys }))).ToArray()
            : Gen.Constant(new[] { (at, step.Command) });
    }

    /// <summary>Applies the commands. A request is signed when it is first sent, and its copies have the same signature.</summary>
    private static History Send(IEnumerable<Command> commands, bool isSigned) => commands.Aggregate(History.Empty, (history, command) => history.Then(
        isSigned && command is Request request
            ? FirstWith(request.Id, history)?.Command ?? request with { Issued = (history.Clock - History.Start) / 1000 }
            : command));

    private static void EqualsHistoryWithoutCopies(History history)
    {
        var once = History.Of(history.Steps.Where(step => OriginalOf(step) is null).Select(step => step.Command));
        Records.AssertEqual(once.Then(new Tick()).State, history.Then(new Tick()).State);
        foreach (var copy in history.Steps)
        {
            if (OriginalOf(copy)?.Outcomes is not [var first]) continue;
            Assert.DoesNotContain(copy.Events, applied => applied.RequestId is not null);

            // The state machine does not store the rejection of a stale credential.
            var isTooLate = copy.Command is Request { Issued: not null } && copy.Outcomes[0].Code == Code.RequestExpired;
            if (first.Code != Code.StaleCredential && !isTooLate) Assert.Equal(first with { Repeated = true }, copy.Outcomes[0]);
        }
    }

    private static Step? OriginalOf(Step step) => step.Command is Request request ? FirstWith(request.Id, step.Earlier) : null;

    private static Step? FirstWith(int? id, History history) => history.Steps.Find(step => step.Command is Request request && request.Id == id);

    private static bool WouldTakeEffect(Step step) => !step.Earlier.Then((Request)step.Command with { Id = null }).Steps[^1].Events.IsEmpty;
}
