using Membership.Collections;

namespace Membership.State;

/// <summary>The outcomes of a session by sequence. Most sessions have one, so the highest is stored inline, and only the others need a map.</summary>
internal struct SessionOutcomes
{
    private OrderedMap<ulong, StoredOutcome> _lower;
    private KeyValuePair<ulong, StoredOutcome> _highest;
    private bool _hasAny;

    public readonly int Count => _hasAny ? _lower.Count + 1 : 0;

    public readonly int CountLess(ulong sequence) => sequence > _highest.Key ? Count : _lower.CountLess(sequence);

    public readonly bool ContainsKey(ulong sequence) => TryGetValue(sequence, out _);

    public readonly bool TryGetValue(ulong sequence, out StoredOutcome outcome)
    {
        if (sequence != _highest.Key) return _lower.TryGetValue(sequence, out outcome);
        outcome = _highest.Value;
        return _hasAny;
    }

    public readonly bool TryGetFirst(out KeyValuePair<ulong, StoredOutcome> first)
    {
        if (!_lower.TryGetFirst(out first)) first = _highest;
        return _hasAny;
    }

    public readonly Enumerator GetEnumerator() => new(this);

    public void Set(ulong sequence, in StoredOutcome outcome, EditMark mark)
    {
        if (sequence < _highest.Key)
        {
            _lower = _lower.Set(sequence, outcome, mark);
            return;
        }

        if (_hasAny && sequence > _highest.Key) _lower = _lower.Set(_highest.Key, _highest.Value, mark);
        (_highest, _hasAny) = (new(sequence, outcome), true);
    }

    /// <summary>Removes the outcome with the lowest sequence.</summary>
    public void RemoveFirst(ulong sequence, EditMark mark)
    {
        if (_lower.IsEmpty) this = default;
        else _lower = _lower.Remove(sequence, mark);
    }

    /// <summary>Enumerates in ascending order. It is a struct, because a snapshot enumerates every session.</summary>
    public struct Enumerator(in SessionOutcomes outcomes)
    {
        private OrderedMap<ulong, StoredOutcome>.Enumerator _lower = outcomes._lower.GetEnumerator();
        private readonly KeyValuePair<ulong, StoredOutcome> _highest = outcomes._highest;
        private int _left = outcomes.Count;

        public readonly KeyValuePair<ulong, StoredOutcome> Current => _left == 0 ? _highest : _lower.Current;

        public bool MoveNext() => --_left > 0 ? _lower.MoveNext() : _left == 0;
    }
}
