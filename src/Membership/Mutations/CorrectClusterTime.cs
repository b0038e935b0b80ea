using System.ComponentModel;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary>
/// <c>correct_cluster_time</c>: sets cluster time back to the leader's clock. The command is necessary only if signed requests were admitted while cluster time
/// was ahead. Otherwise cluster time goes back by itself. After the command, the signatures of these requests can become valid again when the clock reaches the
/// time of their admission.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CorrectClusterTime : Mutation
{
    /// <summary>True to confirm that cluster time is right after a long gap. The sweep then removes the expired records that it holds.</summary>
    public bool Confirms { get; init; }

    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.CorrectClusterTime;

    internal override MutationSubject Subject => default;

    internal override uint FieldsSinceVersion => Confirms ? StateVersions.Dates : 0;

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(Confirms ? 1 : 0);
        if (Confirms) w.Write(true);
    }

    internal static CorrectClusterTime Read(ref FieldReader r) => new() { Confirms = r.ReadArrayHeaderOfOneMore(0, since: StateVersions.Dates) && r.ReadBoolean() };

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Outcome;

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.Admin(c) is var code and not Code.Ok) return code;

        if (!ClusterClock.IsAhead(c.State.Header, c.State.LeaderTime, c.Limits))
        {
            if (Confirms) c.State.Header.Hold = default;
            return Code.Ok;
        }

        if (!c.State.Header.Hold.IsActive)
        {
            InviteRemoval.Expired(c);
            JoinKeyRemoval.Expired(c, int.MaxValue);
            JoinRequestRemoval.Expired(c, int.MaxValue);
        }

        c.Results = new() { SetBackS = (uint)Math.Min((c.Now - c.State.LeaderTime) / 1000, uint.MaxValue) };
        TimeCorrection.SetBack(c);
        return Code.Ok;
    }
}
