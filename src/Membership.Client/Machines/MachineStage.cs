using System.Collections.Immutable;
using System.Net;
using System.Text.Json;
using Membership.Protocol.Commands;

namespace Membership.Client;

/// <summary>Everything that the tasks of a <see cref="MachineClient"/> share, with the rules by which it changes.</summary>
/// <param name="State">The part that the application sees.</param>
internal sealed record MachineStage(MachineState State)
{
    /// <summary>The name of the task that enrols and follows the peers. Its failure takes precedence.</summary>
    public const string Following = "Following the peers";

    public const string Renewing = "Renewing the lease";

    /// <summary>Stands for one period of access; null while the machine must enrol. A response from an earlier period is ignored.</summary>
    public object? Access { get; private init; }

    /// <summary>True after a host has shown that the peers are from its registry. An enrolment at another registry would replace them.</summary>
    public bool IsOwnRegistry { get; private init; }

    /// <summary>False while a member must present its join key again.</summary>
    /// <remarks>
    /// After a start, that lets a new key take effect, and after a restore, it reveals the node id. After the last peer has gone, it reveals a kick, which a
    /// stream for all networks shows only as an empty list.
    /// </remarks>
    public bool HasPresentedKey { get; init; }

    /// <summary>Increases whenever the registry may have lost the published values.</summary>
    public int Generation { get; init; }

    /// <summary>Increases whenever the stream must move to another host.</summary>
    public int Moves { get; init; }

    /// <summary>The lease's TTL: zero for a permanent node, and null if the host has not told it.</summary>
    public TimeSpan? Lifetime { get; private init; }

    /// <summary>The timestamp at which the last successful renewal or enrolment was sent; null for none.</summary>
    public long? RenewedAt { get; init; }

    /// <summary>The JSON to publish, by route.</summary>
    public ImmutableDictionary<string, string> Values { get; init; } = [];

    public bool IsDisposed { get; init; }

    private string? Cluster { get; init; }

    private ImmutableSortedDictionary<string, Exception> Failures { get; init; } = ImmutableSortedDictionary.Create<string, Exception>(StringComparer.Ordinal);

    /// <summary>A machine that has saved a list needs no enrolment to follow its peers.</summary>
    public static MachineStage Of(MachineState? saved) =>
        new((saved ?? new()) with { IsCurrent = false, Failure = null }) { Access = saved?.Cursor is null ? null : new() };

    /// <summary>A machine keeps its peers unless a new join key has led it to another network.</summary>
    public MachineStage Enrolled(JsonElement response, string cluster, long sentAt)
    {
        var (former, network) = (HostJson.FindId(State.Enrolment, "network"), HostJson.FindId(response, "network"));
        var next = (former ?? network) == (network ?? former) ? this : WithoutAccess();
        next = next with { State = next.State with { Enrolment = response }, Access = next.Access ?? new() };
        next = next with { HasPresentedKey = true, Generation = Generation + 1, RenewedAt = sentAt, Cluster = cluster };
        return next.With(Following, failure: null).With(Renewing, failure: null);
    }

    /// <summary>Adopts a whole list. A new cluster id means a restore, which can bring back former values, and even a former node id.</summary>
    public MachineStage Listed(PeerPages list, string cluster)
    {
        var next = (Cluster ?? cluster) == cluster ? this : this with { HasPresentedKey = false, Generation = Generation + 1 };
        if (list.Peers.IsEmpty && !State.Peers.IsEmpty) next = next with { HasPresentedKey = false };
        var state = State with { Peers = list.Peers, Self = list.Self, Cursor = list.Cursor, IsCurrent = true };
        return (next with { State = state, IsOwnRegistry = true, Lifetime = list.Lifetime, Cluster = cluster }).With(Following, failure: null);
    }

    /// <summary>Draws the consequences from a failed stream or enrolment, or from a rejected signer.</summary>
    public MachineStage Rejected(Exception failure) => failure switch
    {
        MembershipRequestException { Code: Code.WrongCluster } => this with { IsOwnRegistry = false },
        MembershipRequestException { Code: var code } when code is Code.Suspended || PeerSource.EndsAccess(code) => WithoutAccess().With(Following, failure),
        MembershipRequestException { Field: var name } when name == Field.Cursor.Name => this with { State = State with { Cursor = null } },

        // Without a cursor, a host cannot tell a machine that has lost its access from one that never had any.
        MembershipRequestException { Code: Code.JoinTokenInvalid } or HttpRequestException { StatusCode: HttpStatusCode.Forbidden }
            when State is { Cursor: null, Peers.IsEmpty: false } => WithoutAccess().With(Following, failure),

        // Whatever has responded in place of the host may also have swallowed a published value.
        _ when HostRoutes.IsFalseSuccess(failure) => this with { Generation = Generation + 1 },

        // A saved enrolment may lack a property that a new route needs.
        JsonException => this with { IsOwnRegistry = true },
        _ => HostRoutes.IsLasting(failure) ? this with { IsOwnRegistry = true } : this,
    };

    /// <summary>Records the result of a task's latest attempt.</summary>
    public MachineStage With(string task, Exception? failure)
    {
        var failures = failure is null ? Failures.Remove(task) : Failures.SetItem(task, failure);
        var shown = failures.GetValueOrDefault(Following) ?? failures.Values.FirstOrDefault();
        return this with { Failures = failures, State = State with { Failure = shown, IsCurrent = State.IsCurrent && !failures.ContainsKey(Following) } };
    }

    // The lease may have lapsed, so the machine enrols again. The registry rejects that if an admin has removed it.
    private MachineStage WithoutAccess() =>
        this with { State = new() { Enrolment = State.Enrolment }, Access = null, Lifetime = null, Failures = Failures.Clear() };
}
