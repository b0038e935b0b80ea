namespace Membership.Events;

/// <summary>The network whose watcher receives an event that affects several networks. Stored events have none.</summary>
/// <remarks>All values are equal, because the event is the same whichever watch delivers it.</remarks>
internal readonly record struct WatchedNetwork(NetworkId? Id)
{
    /// <summary>The number of attributes that <see cref="Describe"/> adds.</summary>
    public int AttributeCount => Id is null ? 0 : 1;

    public bool Equals(WatchedNetwork other) => true;

    public override int GetHashCode() => 0;

    public void Describe(ref AttributeWriter attributes)
    {
        if (Id is { } network) attributes.Add("network_id"u8, network);
    }
}
