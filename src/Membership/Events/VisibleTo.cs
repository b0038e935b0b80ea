namespace Membership.Events;

/// <summary>Who can watch an event. Registry admins always can.</summary>
internal enum VisibleTo
{
    /// <summary>Only registry admins.</summary>
    Admins,

    /// <summary>The affected node.</summary>
    Node,

    /// <summary>Anyone who can see the affected node.</summary>
    NodeViewers,

    /// <summary>The network's owner, admins and admin token, and the affected node.</summary>
    NetworkManagers,

    /// <summary>Anyone who can see the network, and the affected node.</summary>
    NetworkViewers,

    /// <summary>Anyone who can read the value of a <see cref="ValueEvent"/>.</summary>
    ValueReaders,

    /// <summary>All callers.</summary>
    Everyone,
}
