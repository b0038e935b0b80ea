namespace Membership.Client;

/// <summary>The stage of a machine's life. <see cref="MachineState.IsCurrent"/> tells whether a host is confirming it.</summary>
public enum MachineStatus
{
    /// <summary>The machine is not a member, and keeps trying to become one. <see cref="MachineState.Failure"/> says what stops it.</summary>
    Joining,

    /// <summary>The machine has enrolled with a join key that requires approval. It has no peers until an admin approves it.</summary>
    AwaitingApproval,

    /// <summary>The machine has access to at least one network.</summary>
    Member,

    /// <summary>An admin has suspended the machine in all its networks. It has no peers until it is resumed.</summary>
    Suspended,

    /// <summary>The machine has dropped its peers to log out, but no host has confirmed that yet.</summary>
    Leaving,

    /// <summary>The machine has logged out. With a join key it stays out, and without one it returns if the host admits it again.</summary>
    Left,
}
