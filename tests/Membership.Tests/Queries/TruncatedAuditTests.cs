using Membership.Queries;
using Xunit;

namespace Membership.Tests.Queries;

/// <summary>An answer never passes a part of the requested records for all of them.</summary>
public sealed class TruncatedAuditTests
{
    [Fact]
    public void A_revision_that_has_lost_records_is_reported()
    {
        var local = new LocalState(Limits.Production with { AuditRecordsMax = 4 });
        local.Register(6);
        var revision = local.Send(new RunTransaction([.. Enumerable.Range(1, 5).Select(id => new TransactionStep(new DeregisterNode(new((uint)id))))])).Revision;
        local.Change(new SetTaskExec(new(6), true));
        var viewer = new Viewer(local.State, Actor.Admin());

        var part = viewer.GetAudit(new() { FromRevision = revision });
        Assert.Equal((Code.AuditTruncated, revision + 1), (part.Code, part.Answer!.OldestRevision));
        var rest = viewer.GetAudit(new() { FromRevision = part.Answer.OldestRevision }).Answer!;
        Assert.Equal((1, false), (rest.Records.Length, rest.IsTruncated));
        var all = viewer.GetAudit(new()).Answer!;
        Assert.Equal((4, true), (all.Records.Length, all.IsTruncated));
    }
}
