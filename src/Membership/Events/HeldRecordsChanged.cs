namespace Membership.Events;

/// <summary>Nodes or memberships expired during a hold, or held ones returned because cluster time went back.</summary>
/// <remarks>
/// A hold keeps these records, so they have no events of their own. Watches and subscriptions get a gap in place of this event, and read the present state.
/// </remarks>
internal sealed record HeldRecordsChanged : Event
{
    public override string Action => "cluster.held_records_changed";

    internal override EventSubjects Subjects => default;

    internal override VisibleTo VisibleTo => VisibleTo.Admins;

    internal override PeerEffect PeerEffect => PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes) => attributes.Begin(0);
}
