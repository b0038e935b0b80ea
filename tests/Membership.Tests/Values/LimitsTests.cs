using System.Reflection;
using Membership.State;
using Xunit;

namespace Membership.Tests.Values;

/// <summary>Compares the production limits with reference/data.md and reference/limits.md.</summary>
public sealed class LimitsTests
{
    [Fact]
    public void Production_limits_match_the_specification() => Assert.Equal(
        new()
        {
            MaxNodes = 10_000_000,
            MaxNetworkId = 65_535,
            NameBytesMax = 63,
            TagBytesMax = 32,
            TagsMax = 10,
            PolicyMembersMax = 10_000,
            PolicyPortsMax = 100,
            PolicyDescriptionBytesMax = 256,
            ExternalIdBytesMax = 256,
            PreAssignmentsMax = 10_000,
            RulesBytesMax = 16_384,
            RulesCycleNsMin = 60_000_000_000,
            ExprPolicyBytesMax = 65_536,
            InviteTtlMs = 2_592_000_000,
            FormerKeysMax = 32,
            InboxMax = 100,
            InvitesByInviterMax = 10_000,
            SweepMax = 64,
            DeletedMembersMax = 256,
            ExpiredMax = 256,
            LifetimeMaxS = 315_619_200,
            EphemeralLifetimeMinS = 30,
            RunningStepMaxMs = 10_000,
            RenewalWaitMaxMs = 86_400_000,
            HoldGapMinMs = 900_000,
            AuditBytesKept = 12 << 20,
            EphemeralMembershipsMax = 100,
            JoinKeysMax = 1_000,
            NodeJoinRequestsMax = 100,
            NetworkJoinRequestsMax = 1_000,
            RemovedKeyPairsMax = 10_000,
            CertificateLifetimeMaxS = 86_400,
            SessionsMax = 1_048_576,
            AdminSessionsMax = 262_144,
            ActorSessionsMax = 16_384,
            KeySessionsMax = 65_536,
            OutcomesMax = 1_024,
            SessionTtlMs = 180_000,
            FreshnessBehindMs = 120_000,
            FreshnessAheadMs = 60_000,
            SessionFloorLagMs = 10_000,
            AuditRecordsMax = 65_536,
            ValueEventsMax = 65_536,
            ValueBytesMax = 65_536,
            UniqueValueBytesMax = 256,
            ValuesBytesMax = 268_435_456,
            ScopeValuesMax = 64,
            DeclarationsMax = 10_000,
            IdempotencyKeyTtlMs = 86_400_000,
            IdempotencyKeysKept = 262_144,
            ActorOutcomesMax = 65_536,
            ReadersMax = 100,
        },
        Limits.Production);

    [Fact]
    public void A_new_state_has_the_production_limits() =>
        Assert.Same(Limits.Production, MembershipState.Founded("alpha").Limits);

    // Replicas with different limits would decide the same entry differently, so no configuration can change them.
    [Fact]
    public void Production_limits_cannot_be_configured()
    {
        var properties = typeof(Limits).GetProperties(BindingFlags.Instance | BindingFlags.Public);
        Assert.All(properties.Where(property => property.CanWrite), property => Assert.Contains(
            typeof(System.Runtime.CompilerServices.IsExternalInit),
            property.SetMethod!.ReturnParameter.GetRequiredCustomModifiers()));
        Assert.Null(typeof(Limits).GetProperty(nameof(Limits.Production))!.SetMethod);

        var file = File.ReadAllText(Path.Combine(SourceTree.Root, "src", "Membership", "Model", "Limits.cs"));
        Assert.DoesNotContain("using ", file, StringComparison.Ordinal);
    }
}
