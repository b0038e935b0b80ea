using Membership.State;
using Membership.Tests.Golden;
using Xunit;

namespace Membership.Tests.State;

/// <summary>The exact limits and retention times of sessions, idempotency keys and renewals. See reference/retries.md.</summary>
public sealed class DeduplicationBoundaryTests
{
    private const long Retention = 180_000;

    private static readonly Actor Alice = Actor.ForNode(new(1));
    private static readonly Actor Bob = Actor.ForNode(new(2));
    private static readonly Mutation Write = new SetTaskExec(new(1), Enabled: true);

    [Fact]
    public void Admin_tokens_share_one_session_limit_and_each_node_has_its_own()
    {
        var local = Start(new() { AdminSessionsMax = 2, ActorSessionsMax = 1 });

        Assert.Equal(Code.Ok, local.Send(Request(Actor.Admin(7), new(2, 1))).Code);
        Assert.Equal(Code.TooManySessions, local.Send(Request(Actor.Admin(5), new(3, 1))).Code);
        Assert.Equal(Code.NotAuthorized, local.Send(Request(Bob, new(1, 1))).Code);
        Assert.Equal(Code.Ok, local.Send(Request(Alice, new(1, 1))).Code);
    }

    // One entry sweeps about 256 sessions, so the newest of these are still stored after they have expired.
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void An_expired_session_that_waits_for_the_sweep_neither_counts_nor_deduplicates(int sessionsMax)
    {
        var local = Start(new() { ActorSessionsMax = sessionsMax, SessionTtlMs = 1_000 });
        for (var client = 2UL; client < 600; client++) _ = local.Send(Request(Actor.Admin(), new(client, 1)));
        _ = local.Send(Request(Alice, new(1, 1)));
        local.Leap(1_001);

        Assert.True(local.Send(Request(Alice, new(1, 1))) is { IsOk: true, Repeated: false });
        Assert.Equal(sessionsMax == 1 ? 1 : 600 - 256 - 258, local.State.Tables.Sessions.Count);
        local.Restart();
    }

    [Fact]
    public void A_caller_at_its_outcome_limit_must_settle_a_stored_outcome()
    {
        var local = Start(new() { ActorOutcomesMax = 2 });
        _ = local.Send(Request(Alice, new(1, 5)));
        _ = local.Send(Request(Alice, new(1, 6)));

        Assert.Equal(Code.TooManyUnsettled, local.Send(Request(Alice, new(2, 7)) with { Settled = 6 }).Code);
        Assert.Equal(Code.TooManyUnsettled, local.Send(Request(Alice, new(1, 7)) with { Settled = 4 }).Code);
        Assert.Equal(Code.Ok, local.Send(Request(Alice, new(1, 7)) with { Settled = 5 }).Code);
    }

    [Fact]
    public void The_idempotency_keys_of_all_nodes_share_a_limit()
    {
        var local = Start(new() { SessionsMax = 1 });

        Assert.Equal(Code.Ok, local.Send(Request(Alice, RequestId.ForKey("a"))).Code);
        Assert.Equal(Code.Overloaded, local.Send(Request(Bob, RequestId.ForKey("b"))).Code);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void An_idempotency_key_lasts_through_its_last_millisecond(long lateMs, bool isDuplicate)
    {
        var local = Start(new() { IdempotencyKeyTtlMs = 300_000 });
        var request = Request(Alice, RequestId.ForKey("a"));
        _ = local.Send(request);
        local.Pass(300_000 + lateMs);

        Assert.Equal(isDuplicate, local.Send(request).Repeated);
    }

    [Fact]
    public void A_replayed_request_does_not_extend_its_idempotency_key()
    {
        var local = Start(new() { IdempotencyKeyTtlMs = 300_000 });
        var request = Request(Alice, RequestId.ForKey("a")) with { IssuedAt = local.Clock / 1000 };
        _ = local.Send(request);
        local.Pass(200_000);
        Assert.True(local.Send(request).Repeated);

        local.Pass(200_000);
        Assert.Equal(Code.RequestExpired, local.Send(request).Code);
    }

    [Theory]
    [InlineData(0, Code.TooManySessions)]
    [InlineData(1, Code.Ok)]
    public void An_idempotency_key_is_evicted_only_after_four_minutes(long lateMs, Code expected)
    {
        var local = Start(new() { ActorSessionsMax = 1 });
        _ = local.Send(Request(Alice, RequestId.ForKey("a")));
        local.Pass(240_000 + lateMs);

        Assert.Equal(expected, local.Send(Request(Alice, RequestId.ForKey("b"))).Code);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Any_signed_request_prevents_an_automatic_clock_correction(bool hasKey)
    {
        var local = Start();
        local.Leap(600_000);
        _ = local.Send(Renewal(local, hasKey ? RequestId.ForKey("a") : new(1, 1)));
        var confirmed = local.State.ClusterTime;
        local.Leap(-600_000);

        Assert.Equal(confirmed, local.State.ClusterTime);
    }

    [Fact]
    public void A_renewal_is_kept_for_three_minutes_after_its_signature_even_if_another_client_renews()
    {
        var local = Start();
        var early = Renewal(local, new(1, 1)) with { IssuedAt = (local.Clock / 1000) + 60 };
        _ = local.Send(early);
        local.Pass(60_000 + Retention);
        _ = local.Send(Renewal(local, new(2, 1)));
        Assert.True(local.Send(early).Repeated);

        local.Pass(1);
        Assert.Equal(Code.RequestExpired, local.Send(early).Code);
    }

    [Fact]
    public void A_later_renewal_covers_the_earlier_ones_and_keeps_what_they_settled()
    {
        var local = Start();
        _ = local.Send(Renewal(local, new(1, 2)) with { Settled = 1 });
        _ = local.Send(Renewal(local, new(1, 3)));

        Assert.True(local.Send(Renewal(local, new(1, 2))).Repeated);
        Assert.Equal(Code.RequestSettled, local.Send(Renewal(local, new(1, 1))).Code);
    }

    [Fact]
    public void A_renewal_frees_the_outcomes_that_it_settles()
    {
        var local = Start(new() { ActorOutcomesMax = 1 });
        _ = local.Send(Request(Alice, new(1, 1)) with { Settled = 0 });
        _ = local.Send(Renewal(local, new(1, 2)) with { Settled = 1 });

        Assert.Equal(Code.Ok, local.Send(Request(Alice, new(2, 1))).Code);
    }

    // A retry with the same request id reveals the join key again.
    [Theory]
    [InlineData(StateVersions.Repetitions)]
    [InlineData(MembershipState.NewestVersion)]
    public void The_events_of_a_transaction_that_creates_a_join_key_hide_its_request_id(uint version)
    {
        var local = new LocalState(version: version);
        local.Register(1);
        local.Change(Permissive.Network(Alice.Node, "ops"));
        local.Change(new RunTransaction([Write, Permissive.JoinKey(new(1), 1, GoldenValues.Verifier(1))]));

        Assert.Equal([0UL, 0UL], local.Events.Select(applied => applied.RequestId!.Value.Client));
    }

    private static LocalState Start(Limits? limits = null)
    {
        var local = new LocalState(limits);
        local.Register(2);
        return local;
    }

    private static Proposal Request(Actor actor, RequestId id) => new(id, default, actor, Write);

    private static Proposal Renewal(LocalState local, RequestId id) => new(id, default, Alice, new RenewNode(Alice.Node)) { IssuedAt = local.Clock / 1000 };
}
