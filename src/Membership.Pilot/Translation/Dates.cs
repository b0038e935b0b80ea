using Membership.Pilot.StateFiles;

namespace Membership.Pilot.Translation;

/// <summary>
/// Decides about dates. Cluster time becomes the latest date in the file, so that an import of the same file always gives the same state. The new cluster then
/// continues with its own clock.
/// </summary>
internal sealed class Dates
{
    private readonly StateFile _file;
    private int _nodes;
    private int _networks;
    private int _members;

    public Dates(StateFile file, TimeProvider clock)
    {
        _file = file;
        var now = clock.GetUtcNow().ToUnixTimeMilliseconds();
        Time = file.LatestDate is > 0 and var latest && latest < now ? latest : now;
        FoundedAt = IsValid(file.FoundedAt) ? file.FoundedAt : Time;
    }

    /// <summary>The cluster time of the state.</summary>
    public long Time { get; }

    public long FoundedAt { get; }

    /// <summary>Returns the date of a node's registration.</summary>
    public long Registered(uint node, long keyCreated)
    {
        if (IsValid(keyCreated)) return keyCreated;
        if (_file.RegistrationDates.TryGetValue(node, out var registered) && IsValid(registered)) return registered;
        _nodes++;
        return FoundedAt;
    }

    /// <summary>Returns the date of a network's creation.</summary>
    public long Created(long created)
    {
        if (IsValid(created)) return created;
        _networks++;
        return FoundedAt;
    }

    /// <summary>Returns the date at which a member joined, which is not before the date of the previous member.</summary>
    public long Joined(uint node, ushort network, long previous)
    {
        if (_file.JoinDates.TryGetValue((node, network), out var joined) && IsValid(joined)) return Math.Max(joined, previous);
        _members++;
        return previous;
    }

    public void AddNotes(NoteList notes)
    {
        const string code = PilotImportCodes.DateReplaced;
        if (_nodes > 0)
            notes.Add(code, $"The file has no valid date of registration for {NoteList.Count(_nodes, "node")}. The bootstrap date replaces it.", _nodes);
        if (_networks > 0)
            notes.Add(code, $"The file has no valid date of creation for {NoteList.Count(_networks, "network")}. The bootstrap date replaces it.", _networks);
        if (_members > 0)
        {
            notes.Add(
                code,
                $"The file has no date of joining for {NoteList.Count(_members, "member")}. The date of the previous member, or of the network, replaces it.",
                _members);
        }
    }

    private bool IsValid(long date) => date > 0 && date <= Time;
}
