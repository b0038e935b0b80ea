namespace Membership.Events;

/// <summary>Cluster time was ahead of the leader's clock and was set back. Events after this one can have an earlier time.</summary>
/// <param name="OldTime">The former cluster time, in Unix ms.</param>
/// <param name="NewTime">The new cluster time, in Unix ms.</param>
public sealed record ClusterTimeCorrected(long OldTime, long NewTime) : Event
{
    /// <inheritdoc/>
    public override string Action => "cluster.time_corrected";

    internal WatchedNetwork Watched { get; init; }

    internal override EventSubjects Subjects => new(Watched.Id, NodeId.Nobody);

    internal override VisibleTo VisibleTo => VisibleTo.Everyone;

    internal override PeerEffect PeerEffect => PeerEffect.Reset;

    internal override IReadOnlyList<Scope> AffectedMembers => [Scope.Cluster];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(2 + Watched.AttributeCount);
        attributes.Add("old_time"u8, OldTime);
        attributes.Add("new_time"u8, NewTime);
        Watched.Describe(ref attributes);
    }
}
