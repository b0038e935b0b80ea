namespace Membership.State;

/// <summary>Tracks the published states of a draft that readers can still see. The draft must not change their map nodes.</summary>
/// <param name="generation">The first generation of the draft's own nodes.</param>
internal sealed class VisibleStates(long generation)
{
    // The oldest first, each with the newest generation of its nodes.
    private readonly List<(MembershipState State, long Generation)> _borrowed = [];

    // The newest generation in a state that a reader may keep forever.
    private long _kept = generation - 1;

    /// <summary>True while a state waits for the end of its readers.</summary>
    public bool HasBorrowed => _borrowed.Count > 0;

    /// <summary>Adds the latest state.</summary>
    public void Add(MembershipState state, long newestGeneration) => _borrowed.Add((state, newestGeneration));

    /// <summary>Forgets the states whose readers have ended, and those that a reader keeps.</summary>
    public void Reclaim()
    {
        for (var i = _borrowed.Count - 1; i >= 0; i--)
        {
            var (state, newest) = _borrowed[i];
            if (state.IsShared) _kept = Math.Max(_kept, newest);
            else if (!state.TryReclaimAtOnce()) continue;
            _borrowed.RemoveAt(i);
        }
    }

    /// <summary>Returns the oldest generation that no reader can see.</summary>
    public long FindOldestUnseen() => Math.Max(_kept, HasBorrowed ? _borrowed[^1].Generation : 0) + 1;
}
