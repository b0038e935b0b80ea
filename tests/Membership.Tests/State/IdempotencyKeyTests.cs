using Membership.Queries;
using Xunit;

namespace Membership.Tests.State;

/// <summary>The lifetimes and limits of idempotency keys (reference/retries.md).</summary>
public sealed class IdempotencyKeyTests
{
    private const long Minute = 60_000;
    private const long Day = 24 * 60 * Minute;

    private static readonly Actor Alice = Actor.ForNode(new(1));
    private static readonly Actor Bob = Actor.ForNode(new(2));

    private LocalState _local = null!;

    [Fact]
    public void A_key_stands_for_the_start_of_its_hash_and_the_highest_sequence() =>
        Assert.Equal("ba7816bf8f01cfeaffffffffffffffff", RequestId.ForKey("abc").ToString());

    [Fact]
    public void A_key_is_a_text_of_1_to_256_bytes()
    {
        Assert.All([" ", new('k', 256), new string('é', 128)], key => Assert.True(RequestId.IsIdempotencyKey(key)));
        foreach (var key in new[] { null, "", new('k', 257), new('é', 129), "\ud800" })
        {
            Assert.False(RequestId.IsIdempotencyKey(key));
            Assert.Throws<ArgumentException>(() => RequestId.ForKey(key!));
        }
    }

    [Fact]
    public void A_key_lasts_24_hours_after_its_last_request()
    {
        Begin();
        var first = Send("a");
        _ = Send("b");
        _local.Pass(Day);
        Assert.Equal(first with { Repeated = true }, Send("a"));

        _local.Pass(1);
        Assert.Equal("a", Kept("a", "b"));
        Assert.False(Send("b").Repeated);
        _local.Pass(Day - 1);
        Assert.Equal("a b", Kept("a", "b"));
        _local.Pass(1);
        Assert.Equal("b", Kept("a", "b"));
    }

    [Theory]
    [InlineData(8, 1, 0, true)]
    [InlineData(9, 2, 0, true)]
    [InlineData(9, 1, 0, false)]
    [InlineData(9, 2, 121, false)]
    public void Only_a_fresh_request_with_the_present_key_renews_an_idempotency_key(uint version, uint keyVersion, int ageS, bool isRenewed)
    {
        Begin(new() { IdempotencyKeyTtlMs = 10 * Minute }, version);
        var first = Send("a", Alice);
        _local.Change(new RotateNodeKey(Alice.Node, new([.. new byte[31], 1])));
        _local.Pass(9 * Minute);
        Assert.Equal(first with { Repeated = true }, Send("a", Actor.ForNode(Alice.Node, keyVersion), _local.Clock / 1000 - ageS));

        _local.Pass(2 * Minute);
        Assert.Equal(isRenewed, new SessionRecords(_local.State).IsDecided(Alice, RequestId.ForKey("a")));
    }

    [Fact]
    public void A_key_survives_a_leap_of_the_clock_and_needs_no_session()
    {
        Begin();
        var sessions = _local.State.Counts.Sessions;
        _ = Send("a", Alice);
        Assert.Equal(sessions, _local.State.Counts.Sessions);
        _local.Leap(10 * Day);
        Assert.True(Send("a", Alice).Repeated);
    }

    [Fact]
    public void While_there_are_too_many_keys_the_oldest_end_after_four_minutes()
    {
        Begin(new() { IdempotencyKeysKept = 2 });
        foreach (var key in new[] { "a", "b", "c", "d", "a" }) _ = Send(key);
        _local.Pass(4 * Minute);
        Assert.Equal("a b c d", Kept("a", "b", "c", "d"));
        _local.Pass(1);
        Assert.Equal("a d", Kept("a", "b", "c", "d"));
        _local.Pass(10 * Minute);
        Assert.Equal("a d", Kept("a", "b", "c", "d"));
    }

    [Theory]
    [InlineData(9, "a b")]
    [InlineData(10, "b")]
    public void Each_ten_steps_of_a_transaction_count_as_a_further_key(int steps, string kept)
    {
        Begin(new() { IdempotencyKeysKept = 2 });
        _ = Send("a");
        var transaction = new RunTransaction([.. Enumerable.Repeat(new TransactionStep(new SetTaskExec(Alice.Node, true)), steps)]);
        _ = _local.Send(new Proposal(RequestId.ForKey("b"), default, Actor.Admin(), transaction));
        _local.Pass(5 * Minute);
        Assert.Equal(kept, Kept("a", "b"));
    }

    [Fact]
    public void A_copy_of_a_signed_request_is_too_old_when_its_key_was_crowded_out()
    {
        Begin(new() { IdempotencyKeysKept = 0 });
        var ahead = _local.Clock / 1000 + 60;
        Assert.True(Send("a", Alice, ahead).IsOk);
        _local.Pass(4 * Minute + 1);
        Assert.Equal(Code.RequestExpired, Send("a", Alice, ahead).Code);
    }

    [Fact]
    public void Entries_remove_ended_keys_in_steps_and_a_key_counts_until_then()
    {
        Begin(new() { IdempotencyKeyTtlMs = 5_000 });
        string[] keys = [.. Enumerable.Range(0, 1_000).Select(number => $"{number}")];
        foreach (var key in keys) _ = Send(key);
        _local.Pass(5_001);
        Assert.Equal("999", Kept("0", "999"));
        Assert.True(Send("999").Repeated);
        _local.Leap(0);
        _local.Leap(0);
        Assert.Equal("999", Kept(keys));
    }

    [Fact]
    public void The_limits_of_sessions_apply_separately_to_keys_except_for_admins()
    {
        Begin(new() { ActorSessionsMax = 1, AdminSessionsMax = 1, SessionsMax = 5 });
        Assert.Equal([Code.Ok, Code.TooManySessions, Code.Ok], [Send("a", Alice).Code, Send("b", Alice).Code, Send("b", Bob).Code]);
        Assert.True(_local.Send(new SetTaskExec(Alice.Node, true), Alice).IsOk);
        Assert.Equal([Code.Ok, Code.Ok, Code.Ok, Code.Overloaded], [Send("a").Code, Send("b").Code, Send("c").Code, Send("d").Code]);
        Assert.True(Send("a", Alice).Repeated);
        Assert.True(_local.Send(new SetTaskExec(Bob.Node, true), Bob).IsOk);
    }

    [Fact]
    public void A_key_from_before_state_version_5_ends_with_its_session()
    {
        Begin(version: 4);
        var first = Send("a");
        _local.Upgrade(5);
        _local.Pass(3 * Minute);
        Assert.Equal(first with { Repeated = true }, Send("a"));

        _local.Pass(1);
        Assert.False(Send("a").Repeated);
        _local.Pass(10 * Minute);
        Assert.True(Send("a").Repeated);
    }

    private void Begin(Limits? limits = null, uint version = 5)
    {
        _local = new(limits, version);
        _local.Register(2);
    }

    private Outcome Send(string key, Actor? actor = null, long? issuedAt = null) => _local.Send(
        new Proposal(RequestId.ForKey(key), default, actor ?? Actor.Admin(), new SetTaskExec((actor ?? Alice).Node, true)) { IssuedAt = issuedAt });

    /// <summary>Returns those of an admin's keys whose outcomes the state has.</summary>
    private string Kept(params string[] keys) =>
        string.Join(' ', keys.Where(key => new SessionRecords(_local.State).IsDecided(Actor.Admin(), RequestId.ForKey(key))));
}
