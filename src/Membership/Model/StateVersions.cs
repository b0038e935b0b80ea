namespace Membership;

/// <summary>The state version that introduced each feature. Rules that have since been replaced are in the <c>Legacy</c> folder.</summary>
internal static class StateVersions
{
    /// <summary>Separates session time from cluster time, and lets cluster time go back.</summary>
    public const uint SessionTime = 2;

    /// <summary>Spreads the removal of a deleted network's members over several entries.</summary>
    public const uint DeferredRemoval = 3;

    /// <summary>Limits the number of former keys per node.</summary>
    public const uint BoundedFormerKeys = 4;

    /// <summary>Reuses the network ids that a restore has skipped.</summary>
    public const uint SkippedIds = 4;

    /// <summary>Adds transactions, conditions, values, single tags, idempotency keys, and actors that stand for a node's current key.</summary>
    public const uint Transactions = 5;

    /// <summary>Adds join keys, expiry, join requests, reasons, <c>set_member</c> and the keys of certificates.</summary>
    public const uint Lifetimes = 7;

    /// <summary>Adds the list of readers.</summary>
    public const uint Readers = 8;

    /// <summary>Lets <c>join_with_key</c> check the membership before the key.</summary>
    public const uint MemberBeforeKey = 9;

    /// <summary>Adds the number of networks to the event <c>node.deregistered</c>.</summary>
    public const uint NetworksOfDeregistered = 9;

    /// <summary>Adds the random id of the founding.</summary>
    public const uint Founding = 9;

    /// <summary>Changes what a repeated request renews and reveals, and gives each caller a share of the stored outcomes.</summary>
    public const uint Repetitions = 9;

    /// <summary>Keeps expiries as dates, and records who may lift them.</summary>
    public const uint Dates = 9;

    /// <summary>Adds the limit of the state's size, the writers of values, and the scopes of declarations.</summary>
    public const uint Room = 9;

    /// <summary>Gives stored outcomes their own room, and each caller a share of it and of the lasting records.</summary>
    public const uint Shares = 11;

    /// <summary>Keeps the signatures of a node's HTTP requests in one session.</summary>
    public const uint Signatures = 11;

    /// <summary>Adds the access level <see cref="ValueAccess.Peers"/>.</summary>
    public const uint Peers = 10;

    /// <summary>The values of a deleted network's members keep no name in use.</summary>
    public const uint LeftoverValues = 9;

    /// <summary>Adds <c>enrol_node</c>, and the join keys that allow it.</summary>
    public const uint Enrolment = 10;

    /// <summary>Adds <c>on_behalf_of</c>, and gives an audit record to each change with a reason or a name.</summary>
    public const uint People = 11;

    /// <summary>Adds <see cref="RegisterNode.RequireNew"/>.</summary>
    public const uint NewKeys = 11;

    /// <summary>Puts the founding id into the ids of deliveries, and lets a subscription restart.</summary>
    public const uint ReadModels = 11;

    /// <summary>Records which member set a token, and whether the inviter sent an invite itself.</summary>
    public const uint ImposedEnds = 11;

    /// <summary>Restricts only guests, records who has set tags, expiries and leases, and replaces the memory of join keys by removals.</summary>
    public const uint Guests = 12;

    /// <summary>Keeps an outcome only while its request can be repeated.</summary>
    public const uint RecentOutcomes = 12;

    /// <summary>Adds peer rules, suspension, and numbers from a range.</summary>
    public const uint PeerRules = 12;

    /// <summary>Keeps the expiries that callers have set while a machine is away, and revokes a guest's tokens at every departure.</summary>
    public const uint KeptExpiries = 13;

    /// <summary>A transaction no longer sees the expired memberships of a node that it names by a key from one of its own steps.</summary>
    public const uint RotatedKeysInTransactions = 13;

    /// <summary>Lets the registry own a network, and lets only an admin succeed an owner.</summary>
    public const uint RegistryOwner = 14;

    /// <summary>Revokes the tokens of every member that another caller removes.</summary>
    public const uint RemovedTokens = 14;

    /// <summary>A registration no longer returns another person's node, and a join key without tags no longer clears a member's tags.</summary>
    public const uint KnownMachines = 14;

    /// <summary>Rejects the enrolment of a suspended machine, but still renews its lease.</summary>
    public const uint SuspendedEnrolments = 14;

    /// <summary>Records the time of each node's last renewal.</summary>
    public const uint RenewalTimes = 14;

    /// <summary>Adds the event <c>cluster.held_records_changed</c>.</summary>
    public const uint HeldRecordEvents = 14;

    /// <summary>Records the kick or the expiry of a member that has used no join key, so that no plan undoes it.</summary>
    public const uint KeylessRemovals = 14;

    /// <summary>Adds join keys that require approval, and members that wait for it.</summary>
    public const uint Approval = 14;

    /// <summary>Revokes a member's tokens at every departure and demotion.</summary>
    public const uint RoleTokens = 15;

    /// <summary>Gives a waiting member the expiry of the guest that decides about it.</summary>
    public const uint GuestApprovals = 15;

    /// <summary>A node needs an active membership to set its own values.</summary>
    public const uint MemberValues = 15;

    /// <summary>A condition reveals neither the values nor the changes of a node that the caller cannot see.</summary>
    public const uint HiddenNodes = 15;

    /// <summary>Adds the address range, names, last seen times, approval, pending enrolment steps, and join keys with an external id.</summary>
    public const uint Machines = 15;
}
