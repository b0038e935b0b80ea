using FsCheck;
using FsCheck.Fluent;
using Membership.Testing.FsCheck;

namespace Membership.Tests.Model;

/// <summary>The entries of a history, for tests that apply them in their own way.</summary>
internal sealed record Log(History History)
{
    public Limits Limits => History.State.Limits;

    public IReadOnlyList<LogEntry> Entries { get; } = [.. History.Steps.Where(step => step.Command.WritesEntry).Select(LogEntry.Of)];

    public override string ToString() => History.ToString();
}

/// <summary>The logs of histories with mistakes: with every command, every rejection and invalid bytes.</summary>
internal static class Logs
{
    private static readonly Request[] Undecodable =
        [new(Request.Admin, "(unknown command)", _ => new UnknownMutation()), new(Request.Admin, "(malformed command)", _ => new MalformedMutation())];

    // The limits are small, so that logs reach each of them. Half of the logs have tight limits for sessions.
    private static readonly Gen<Limits> SmallLimits =
        from nodes in Gen.Elements(5, 12, 12)
        from declarations in Gen.Elements(1, 3, 3)
        from inbox in Gen.Choose(1, 2)
        from sent in Gen.Elements(2, 2, 2, 4)
        from sweep in Gen.Choose(1, 2)
        from isTight in Gen.Elements(false, true)
        from keysKept in Gen.Elements(6, 1_000)
        let limits = new Limits
        {
            MaxNodes = nodes,
            MaxNetworkId = 4,
            FormerKeysMax = 1,
            InboxMax = inbox,
            InvitesByInviterMax = sent,
            SweepMax = sweep,
            DeletedMembersMax = 1,
            InviteTtlMs = 600_000,
            PolicyMembersMax = 10,
            PolicyPortsMax = 4,
            PreAssignmentsMax = 3,
            ExprPolicyBytesMax = 64,
            AuditRecordsMax = 20,
            ValueEventsMax = 4,
            ValueBytesMax = 16,
            UniqueValueBytesMax = 4,
            ValuesBytesMax = 8 * 132,
            ScopeValuesMax = 2,
            DeclarationsMax = declarations,
            IdempotencyKeyTtlMs = 245_000,
            IdempotencyKeysKept = keysKept,
            RenewalWaitMaxMs = 25_000,
            HoldGapMinMs = long.MaxValue,
            EphemeralMembershipsMax = inbox,
            JoinKeysMax = 2,
            RemovedKeyPairsMax = 2,
            NodeJoinRequestsMax = inbox,
            NetworkJoinRequestsMax = 2,
            CertificateLifetimeMaxS = 300,
        }
        select isTight ? limits with { SessionsMax = 10, AdminSessionsMax = 3, ActorSessionsMax = 2, KeySessionsMax = 2, OutcomesMax = 4, ActorOutcomesMax = 5 } : limits;

    // Expired records still count for some limits until the sweep removes them, so these logs have the limits of production for all others.
    private static readonly Limits SlowSweep = new()
    {
        ExpiredMax = 1, RenewalWaitMaxMs = 25_000, HoldGapMinMs = long.MaxValue, InviteTtlMs = 600_000, NodeJoinRequestsMax = 1, NetworkJoinRequestsMax = 2,
    };

    /// <summary>Returns logs with about this number of mutations.</summary>
    public static Arbitrary<Log> Of(int mutations) => Of(Histories.OfMistakes(SmallLimits, CommandsFor(mutations), Undecodable));

    /// <summary>Returns logs with many ends, join keys and join requests. Each entry removes only one expired node or membership.</summary>
    public static Arbitrary<Log> OfLifetimes(int mutations) => Of(Histories.OfLifetimes(SlowSweep, CommandsFor(mutations)));

    /// <summary>Returns logs for a test that is not a property.</summary>
    public static Log[] Sample(int seed, int count, int mutations) => Of(mutations).Generator.Sample(count, new Rnd((ulong)seed), size: 1);

    // Some commands move the clock, and others have several mutations.
    private static int CommandsFor(int mutations) => mutations * 7 / 8;

    private static Arbitrary<Log> Of(Arbitrary<History> histories) => histories.Convert(history => new Log(history), log => log.History);
}
