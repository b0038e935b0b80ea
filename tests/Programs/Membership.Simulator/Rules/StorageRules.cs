using Membership.Replication.Storage;
using Membership.Simulator.Cluster;
using Membership.Simulator.World;

namespace Membership.Simulator.Rules;

/// <summary>The rules for the files of one data folder. A wrong file would otherwise show only after a crash at the right moment.</summary>
internal sealed class StorageRules(string folder)
{
    // A frame's checksum covers its offset, so each part of a file is read to its own offset. All runs use one thread.
    private static readonly byte[] Segment = new byte[LogSegment.UsualBytes];

    private readonly string _log = Path.Combine(folder, "log");
    private (Life? Life, int Writes) _voteReadAt;
    private Vote _vote = new(0, null);
    private LogPosition _checked = new(1, LogSegment.HeaderBytes);

    /// <summary>Reads what a replica has written since the last call.</summary>
    /// <exception cref="ViolationException">A rule is broken.</exception>
    public void Check(Life life, DurableLog log)
    {
        if (_voteReadAt != (life, life.Disk.VoteWrites)) CheckVote(life);
        while (_checked < log.Durable) CheckFrames(life, log);
    }

    // The stored term never falls, and a stored vote stays until the term rises.
    private void CheckVote(Life life)
    {
        var stored = VoteFile.Read(_log);
        if (stored.Term < _vote.Term) throw new ViolationException($"{life.Machine} has stored term {stored.Term} after term {_vote.Term}.");
        if (stored.Term == _vote.Term && _vote.Candidate is not null && stored != _vote)
            throw new ViolationException($"{life.Machine} has changed its stored vote within term {stored.Term}.");
        _vote = stored;
        _voteReadAt = (life, life.Disk.VoteWrites);
    }

    // A stored commit index names an entry that this replica has committed. RaftRules checks each of those entries.
    private void CheckFrames(Life life, DurableLog log)
    {
        var isLast = _checked.Segment == log.Durable.Segment;
        var bytes = ReadUpTo(isLast ? log.Durable.Offset : Segment.Length);
        while (_checked.Offset < bytes.Length && LogFrame.TryRead(bytes, _checked) is { } frame)
        {
            if (frame.CommitIndex > log.LastCommittedEntryIndex)
                throw new ViolationException($"{life.Machine} has stored the commit index {frame.CommitIndex}, above {log.LastCommittedEntryIndex}.");
            _checked = new(_checked.Segment, _checked.Offset + frame.PaddedBytes);
        }

        if (!isLast) _checked = new(_checked.Segment + 1, LogSegment.HeaderBytes);
        else if (_checked < log.Durable) throw new ViolationException($"The log of {life.Machine} lacks the durable frame at {_checked}.");
    }

    private ReadOnlyMemory<byte> ReadUpTo(int end)
    {
        // A snapshot can replace a file within the step that writes its last frame.
        var path = LogSegment.FileOf(_log, _checked.Segment);
        if (!File.Exists(path)) return default;
        using var file = File.OpenHandle(path, share: FileShare.ReadWrite);
        var count = RandomAccess.Read(file, Segment.AsSpan(_checked.Offset..end), _checked.Offset);
        return Segment.AsMemory(0, _checked.Offset + count);
    }
}
