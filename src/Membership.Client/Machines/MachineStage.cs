using System.Collections.Immutable;
using System.Net;
using System.Text.Json;
using Membership.Protocol.Commands;
using Membership.Protocol.Signing;

namespace Membership.Client;

/// <summary>Everything that the tasks of a <see cref="MachineClient"/> share. Its methods are the transitions of the table in DESIGN.md.</summary>
/// <param name="State">The part that the application sees.</param>
internal sealed record MachineStage(MachineState State)
{
    /// <summary>The name of the task that enrols and follows the peers. Its failure takes precedence.</summary>
    public const string Following = "Following the peers";

    public const string Renewing = "Renewing the lease";

    // It sorts after the names of all tasks, whose failures may be its cause.
    private const string Addresses = "~addresses";

    /// <summary>Is replaced whenever the machine loses its access. The response to a request of an earlier period is ignored.</summary>
    public object Period { get; private init; } = new();

    /// <summary>True while the machine has a node that can sign requests, even a suspended one.</summary>
    public bool HasNode { get; private init; }

    public JoinKeyStep JoinKey { get; init; }

    /// <summary>Increases whenever the registry may have lost the published values.</summary>
    public int Generation { get; init; }

    /// <summary>Increases whenever the stream must move to another host or network.</summary>
    public int Moves { get; init; }

    /// <summary>The lease's TTL: zero for a permanent node, and null if the host has not told it.</summary>
    public TimeSpan? Lifetime { get; private init; }

    /// <summary>The timestamp at which the last successful renewal or enrolment was sent; null to renew at once.</summary>
    public long? RenewedAt { get; init; }

    /// <summary>The values to publish, by route.</summary>
    public ImmutableDictionary<string, Publication> Values { get; init; } = [];

    /// <summary>The key of an unfinished rotation; null for none.</summary>
    public NodeKey? NextKey { get; init; }

    /// <summary>The reason why the latest logout was rejected for good; null for none.</summary>
    public Exception? RejectedLogout { get; private init; }

    /// <summary>The cursor before a logout. With it, an unrelated registry cannot confirm that the node is gone.</summary>
    public string? CursorOfLogout { get; private init; }

    public bool IsDisposed { get; init; }

    public bool IsLoggedOut => State.Status is MachineStatus.Leaving or MachineStatus.Left;

    /// <summary>The networks in which the machine lacks an address.</summary>
    public ImmutableArray<NetworkId> Unaddressed => [.. State.Networks.Where(static own => own.LacksAddress).Select(static own => own.Network)];

    /// <summary>The failure of each task's latest attempt.</summary>
    public ImmutableSortedDictionary<string, Exception> Failures { get; private init; } =
        ImmutableSortedDictionary.Create<string, Exception>(StringComparer.Ordinal);

    /// <summary>The cluster that has sent the latest list or enrolment.</summary>
    private string? Cluster { get; init; }

    /// <summary>A machine that has saved a list needs no enrolment to follow its peers.</summary>
    public static MachineStage Started(MachineState? saved)
    {
        var state = (saved ?? new()) with { IsCurrent = false, Failure = null, Status = MachineStatus.Joining };
        return state.Cursor is null ? new(state) : new MachineStage(state).WithNode();
    }

    /// <summary>Returns true when the machine's own record says that an enrolment in this network would be rejected.</summary>
    public bool IsSuspendedIn(NetworkId? network) => State.Networks.Any(own => own.Network == network && own.IsSuspended);

    /// <summary>Adopts a host's response. A new join key can lead to another network, which a route may name.</summary>
    public MachineStage Enrolled(EnrolmentResponse response, string cluster, long sentAt)
    {
        if (IsLoggedOut) return this;
        var state = State with { Enrolment = response.Body, Node = response.Node ?? State.Node, EnrolledIn = response.Network };
        var hasMoved = (State.EnrolledIn ?? State.Networks.FirstOrDefault()?.Network ?? response.Network) != response.Network;
        var next = Adopt(state, cluster) with { JoinKey = JoinKeyStep.Presented, RenewedAt = sentAt, Moves = hasMoved ? Moves + 1 : Moves };
        return (HasNode ? next : next.With(Following, failure: null)).With(Renewing, failure: null);
    }

    /// <summary>
    /// Records a rejected enrolment. If the machine is suspended or awaits approval, a custom route's steps have not run, so the join key stays due.
    /// </summary>
    public MachineStage Denied(MembershipRequestException denial)
    {
        if (HasNode) return this;
        var status = denial.Code switch
        {
            Code.ApprovalPending => MachineStatus.AwaitingApproval,
            Code.Suspended => MachineStatus.Suspended,
            _ => MachineStatus.Joining,
        };
        var state = State with { Status = status, Node = denial.NamedNode ?? State.Node };
        return this with { State = state, JoinKey = status is MachineStatus.Joining ? JoinKeyStep.Presented : JoinKeyStep.Due };
    }

    /// <summary>Adopts what cannot wait for the end of a list: lost peers, and the lease that the machine must renew meanwhile.</summary>
    public MachineStage Listing(PeerPages list, JsonElement page, string cluster)
    {
        var state = PeerPages.Revoke(State, page);
        var next = HasNode ? this with { State = state } : Adopt(state with { Node = list.State.Node }, cluster);
        return next.With(Following, failure: null) with { Lifetime = list.Lifetime };
    }

    /// <summary>Adopts a whole list. A new cluster id means a restore, which can bring back former values, and even a former node id.</summary>
    public MachineStage Listed(PeerPages list, string cluster)
    {
        var listed = list.State;
        var state = State with
        {
            Peers = listed.Peers, Self = listed.Self, Machine = listed.Machine, Node = listed.Node, Cursor = listed.Cursor,
            IsCurrent = !list.IsCatchingUp,
        };
        var next = Adopt(state, cluster).Confirmed() with { Lifetime = list.Lifetime };
        if (IsRestoredAs(cluster)) next = next with { JoinKey = JoinKeyStep.Due };
        if (state.Networks == State.Networks && State.IsCurrent) return next.With(Following, failure: null);

        // A renewal allocates missing addresses, but only a limited number at once.
        if (!next.Unaddressed.IsEmpty && !next.Unaddressed.SequenceEqual(Unaddressed)) next = next with { RenewedAt = null };
        return next.With(Addresses, AddressProblems.Find(state.Networks)).With(Following, failure: null);
    }

    /// <summary>Returns the stage after a failed stream, or after the registry has rejected the signing key.</summary>
    public MachineStage Rejected(Exception failure) => failure switch
    {
        MembershipRequestException { Code: Code.WrongCluster } => JoinKey is JoinKeyStep.Due ? this with { JoinKey = JoinKeyStep.Unconfirmed } : this,
        _ when failure.Means(Meaning.EndsAccess) => Lost(failure),
        MembershipRequestException { Field: var name } when name == Field.Cursor.Name => this with { State = State with { Cursor = null } },

        // Without a cursor, a host cannot tell a machine that has lost its access from one that never had any.
        HttpRequestException { StatusCode: HttpStatusCode.Forbidden } when State is { Cursor: null, Peers.IsEmpty: false } => Lost(failure),

        // Whatever has responded in place of the host may also have swallowed a published value.
        _ when failure.Means(Meaning.FalseSuccess) => this with { Generation = Generation + 1 },

        // The route's authorization policy may require something that a new join key grants, so present the key.
        _ => failure.Means(Meaning.Lasting) ? Confirmed() : this,
    };

    /// <summary>Drops the peers at once, so that the machine is logged out even while no host responds.</summary>
    public MachineStage Leaving() =>
        IsLoggedOut ? this : WithoutNode(new() { Status = MachineStatus.Leaving }) with { RejectedLogout = null, CursorOfLogout = State.Cursor };

    /// <summary>Ends a logout: with <see cref="MachineStatus.Left"/>, or with <see cref="MachineStatus.Joining"/> if the machine is to be a member.</summary>
    public MachineStage LogoutEnded(MachineStatus status, Exception? rejection = null) =>
        WithoutNode(new() { Status = status }) with { RejectedLogout = rejection };

    /// <summary>Records the result of a task's latest attempt.</summary>
    public MachineStage With(string task, Exception? failure)
    {
        if (failure is null && !Failures.ContainsKey(task)) return this;
        var failures = failure is null ? Failures.Remove(task) : Failures.SetItem(task, failure);
        var shown = failures.GetValueOrDefault(Following) ?? failures.Values.FirstOrDefault();
        return this with { Failures = failures, State = State with { Failure = shown, IsCurrent = State.IsCurrent && !failures.ContainsKey(Following) } };
    }

    private static MachineStatus StatusOf(ImmutableArray<MachineNetwork> networks)
    {
        if (networks.IsEmpty || networks.Any(static own => !own.IsSuspended)) return MachineStatus.Member;
        return networks.Any(static own => own.AwaitsApproval) ? MachineStatus.AwaitingApproval : MachineStatus.Suspended;
    }

    private bool IsRestoredAs(string cluster) => (Cluster ?? cluster) != cluster;

    private MachineStage Adopt(MachineState state, string cluster)
    {
        var mayLackValues = !HasNode || IsRestoredAs(cluster) || (State.Node ?? state.Node) != state.Node;
        return (this with { State = state, Cluster = cluster, Generation = mayLackValues ? Generation + 1 : Generation }).WithNode();
    }

    private MachineStage WithNode() => this with { HasNode = true, State = State with { Status = StatusOf(State.Networks) } };

    private MachineStage Confirmed() => JoinKey is JoinKeyStep.Unconfirmed ? this with { JoinKey = JoinKeyStep.Due } : this;

    // The lease may have lapsed, so the machine enrols again. The registry rejects that if an admin has removed it.
    private MachineStage Lost(Exception failure)
    {
        var status = HasNode ? MachineStatus.Joining : State.Status;
        var next = WithoutNode(new() { Enrolment = State.Enrolment, Node = State.Node, EnrolledIn = State.EnrolledIn, Status = status });
        return next.With(Following, HasNode ? failure : State.Failure);
    }

    private MachineStage WithoutNode(MachineState state) =>
        this with { State = state, Period = new(), HasNode = false, Lifetime = null, RenewedAt = null, Failures = Failures.Clear() };
}

/// <summary>Whether a member has to present its join key again, so that a new key takes effect, or a custom route's steps run after an approval.</summary>
internal enum JoinKeyStep
{
    /// <summary>It has to, once a host has shown that the saved peers are from its registry. An enrolment at another registry would replace them.</summary>
    Unconfirmed,

    /// <summary>It has to, as soon as it is not suspended in the key's network.</summary>
    Due,

    Presented,
}

/// <summary>One call of <see cref="MachineClient.Publish"/>. It equals no other, so each call is sent.</summary>
internal sealed class Publication(string json)
{
    public string Json => json;
}
