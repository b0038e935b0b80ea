using Membership.Collections;

namespace Membership.State;

internal sealed partial class Draft
{
    /// <summary>Remembers the present records. Later edits copy the map nodes that they change, so the remembered maps stay intact.</summary>
    /// <remarks>A savepoint covers neither sessions nor the two trails. They change only after a mutation has its outcome.</remarks>
    public Savepoint Save()
    {
        // The sessions belong to earlier mutations.
        var edits = Edits;
        IndexUsedSessions();
        Edits = edits;
        var saved = new Savepoint(Tables, Header, _recordSum, _networkVersions.Count, _mark);
        _mark = new();
        return saved;
    }

    /// <summary>Keeps all edits since the savepoint, which must not be used afterwards. Later edits change its map nodes in place again.</summary>
    public void Release(Savepoint saved) => _mark = new(saved.Mark.Oldest);

    /// <summary>Undoes all edits since the savepoint.</summary>
    public void RollBack(Savepoint saved)
    {
        (Tables, Header, _recordSum, _mark) = (saved.Tables, saved.Header, saved.RecordSum, saved.Mark);
        _networkVersions.RemoveRange(saved.NetworkVersions, _networkVersions.Count - saved.NetworkVersions);
    }

    /// <summary>The draft at one moment.</summary>
    internal sealed record Savepoint(Tables Tables, StateHeader Header, UInt128 RecordSum, int NetworkVersions, EditMark Mark);
}
