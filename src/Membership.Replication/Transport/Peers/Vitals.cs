using static Membership.Replication.Transport.PeerValues;

namespace Membership.Replication.Transport;

/// <summary>The measurements of a voter about itself. This release uses the times of writes, and the releases 0.5 and 0.6 use all members.</summary>
/// <param name="IsFit">Whether the voter could serve as the leader.</param>
/// <param name="CommitIndex">The last index that it knows to be committed.</param>
/// <param name="AppliedIndex">The last index that it has applied.</param>
/// <param name="FlushMs">The usual time of its recent writes.</param>
/// <param name="WritingMs">The time for which its write in progress has run; 0 when there is none.</param>
/// <param name="IdleMs">The time since its last write.</param>
/// <param name="Term">Its current term.</param>
/// <param name="LastIndex">The last index of its log.</param>
internal sealed record Vitals(bool IsFit, long CommitIndex, long AppliedIndex, long FlushMs, long WritingMs, long IdleMs, long Term, long LastIndex)
{
    /// <summary>The wire format.</summary>
    public static readonly PeerValue<Vitals> Format = new PeerRecord<Vitals>(new(false, 0, 0, 0, 0, 0, 0, 0))
        .With("IsFit", Flag, v => v.IsFit, (v, value) => v with { IsFit = value })
        .With("CommitIndex", I64, v => v.CommitIndex, (v, value) => v with { CommitIndex = value })
        .With("AppliedIndex", I64, v => v.AppliedIndex, (v, value) => v with { AppliedIndex = value })
        .With("FlushMs", I64, v => v.FlushMs, (v, value) => v with { FlushMs = value })
        .With("WritingMs", I64, v => v.WritingMs, (v, value) => v with { WritingMs = value })
        .With("IdleMs", I64, v => v.IdleMs, (v, value) => v with { IdleMs = value })
        .With("Term", I64, v => v.Term, (v, value) => v with { Term = value })
        .With("LastIndex", I64, v => v.LastIndex, (v, value) => v with { LastIndex = value })
        .Build();
}
