using FsCheck;
using FsCheck.Fluent;
using Membership.Testing.FsCheck;
using Membership.Tests.Properties;

namespace Membership.Tests.Model;

/// <summary>A log, and the limits of the state machine that applies it.</summary>
internal sealed record Log(Limits Limits, IReadOnlyList<LogEntry> Entries)
{
    public override string ToString() => $"{Limits}\n{string.Join('\n', Entries)}";
}

/// <summary>Generates and shrinks logs with every command, every rejection and invalid bytes.</summary>
internal static class Logs
{
    // A failure can depend on the revisions of later mutations, because revisions identify tokens. An unreadable mutation keeps these revisions.
    private static readonly Step Unreadable = new((Proposal?)null);

    // The limits are small, so that logs reach each of them. Half of the logs have tight limits for sessions.
    private static readonly Gen<Limits> SmallLimits =
        from inbox in Gen.Choose(1, 2)
        from sent in Gen.Elements(2, 2, 2, 4)
        from sweep in Gen.Choose(1, 2)
        from isTight in Gen.Elements(false, true)
        from keysKept in Gen.Elements(6, 1_000)
        let limits = new Limits
        {
            MaxNodes = 12,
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
            DeclarationsMax = 3,
            IdempotencyKeyTtlMs = 245_000,
            IdempotencyKeysKept = keysKept,
            RenewalWaitMaxMs = 25_000,
            HoldGapMinMs = long.MaxValue,
            EphemeralMembershipsMax = inbox,
            JoinKeysMax = 2,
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

    public static Arbitrary<Log> Of(int mutations) =>
        Shrinking(Gen.Zip(SmallLimits, Choices, (limits, choices) => LogGenerator.Generate(limits, choices, mutations)));

    /// <summary>Returns logs with many ends, join keys and join requests. Each entry removes only one expired node or membership.</summary>
    public static Arbitrary<Log> OfLifetimes(int mutations) => Shrinking(Choices.Select(choices => LogGenerator.Generate(SlowSweep, choices, mutations, true)));

    /// <summary>Returns logs for a test that is not a property.</summary>
    public static Log[] Sample(int seed, int count, int mutations) => Of(mutations).Generator.Sample(count, new Rnd((ulong)seed), size: 1);

    private static Gen<Chance> Choices => Gen.Choose(0, 1_000_000_000).Select(seed => new Chance(seed));

    private static Arbitrary<Log> Shrinking(Gen<Log> logs) =>
        Arb.From(logs, log => Shrink.List(log.Entries, Simpler).Select(entries => log with { Entries = entries }));

    private static IEnumerable<LogEntry> Simpler(LogEntry entry) =>
        Shrink.List(entry.Steps, step => step == Unreadable ? [] : [Unreadable]).Select(steps => entry with { Steps = [.. steps] });
}
