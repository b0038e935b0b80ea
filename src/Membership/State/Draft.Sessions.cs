using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Membership.Collections;

namespace Membership.State;

internal sealed partial class Draft
{
    // The sessions that the current entry has used. Their indexes and the digest are usually updated only at the end of the entry, even when the entry has many
    // mutations of one client.
    private readonly List<(SessionKey Key, Session Session)> _usedSessions = [];

    public bool TryGetSession(in SessionKey key, out Session session) => Tables.Sessions.TryGetValue(key, out session!);

    public Session GetSession(in SessionKey key) => Tables.Sessions.Get(key);

    /// <summary>Marks a session as used. The caller can change the returned session until the entry is complete.</summary>
    /// <param name="key">The key of the session.</param>
    /// <param name="session">The existing session; null to create one.</param>
    public Session UseSession(in SessionKey key, Session? session)
    {
        var used = session;
        if (used is null || !used.IsOwnedBy(_mark))
        {
            used = used is null ? new(_mark) : new(_mark, used) { IndexEntry = used.IndexEntry };
            Tables.Sessions = Tables.Sessions.Set(key, used, _mark);
        }

        if (used.IsInUse) return used;
        used.IsInUse = true;
        _usedSessions.Add((key, used));
        return used;
    }

    /// <summary>Adds or replaces a session without its outcomes, which are separate records.</summary>
    public Session PutSession(in SessionKey key, Session session)
    {
        if (TryGetSession(key, out var old)) RemoveSession(key, old);
        var put = UseSession(key, new(owner: null, session)
        {
            Outcomes = default, Signatures = [], Weight = 0, CountedWeight = 0, Bytes = RecordBytes.Session, CountedBytes = 0,
        });
        PutSignatures(put, session.Signatures);
        return put;
    }

    /// <summary>Replaces the signatures of a session that <see cref="UseSession"/> returned.</summary>
    public void PutSignatures(Session session, ImmutableArray<UsedSignature> signatures)
    {
        var growth = (signatures.Length - session.Signatures.Length) * RecordBytes.Signature;
        session.Signatures = signatures;
        session.Bytes += growth;
        Tables.RecordBytes += growth;
    }

    /// <summary>Adds an outcome to a session that <see cref="UseSession"/> returned.</summary>
    public void AddOutcome(in SessionKey key, Session session, ulong sequence, in StoredOutcome outcome)
    {
        var held = outcome with { Hash = _hasher.Hash(key, sequence, outcome) };
        Add(new RecordMeasure(held.Hash, RecordBytes.Of(held)));
        session.Outcomes.Set(sequence, held, _mark);
        session.Weight += held.Weight;
        session.Bytes += RecordBytes.Of(held);
    }

    /// <summary>Updates the share of the session's actor. Most requests add one outcome and settle another one, which changes nothing here.</summary>
    public void CountOutcomes(in SessionKey key, Session session)
    {
        Tables.Shares.CountInSessions(key, session.Weight - session.CountedWeight, session.Bytes - session.CountedBytes, _mark);
        (session.CountedWeight, session.CountedBytes) = (session.Weight, session.Bytes);
    }

    /// <summary>Raises the lowest unsettled sequence of a session that <see cref="UseSession"/> returned. Drops the outcomes with lower sequences.</summary>
    public void RaiseFloor(Session session, ulong minSequence)
    {
        if (minSequence <= session.MinSequence) return;
        session.MinSequence = minSequence;
        while (session.Outcomes.TryGetFirst(out var first) && first.Key < minSequence) RemoveOutcome(session, first.Key, first.Value);
    }

    /// <summary>Drops the lowest sequences of a session that <see cref="UseSession"/> returned, up to the first outcome that has not expired.</summary>
    public void RemoveExpiredOutcomes(Session session)
    {
        while (session.Outcomes.TryGetFirst(out var first) && first.Value.ExpiresAfter is > 0 and var last && last < SessionNow)
        {
            RemoveOutcome(session, first.Key, first.Value);
            session.ExpiredBelow = first.Key + 1;
        }
    }

    public void RemoveSession(in SessionKey key, Session session)
    {
        IndexUsedSessions();
        foreach (var (_, outcome) in session.Outcomes) Subtract(new RecordMeasure(outcome.Hash, RecordBytes.Of(outcome)));
        Tables.RecordBytes -= session.Signatures.Length * RecordBytes.Signature;
        RemoveFromIndexes(session);
        Tables.Sessions = Tables.Sessions.Remove(key, _mark);
        Tables.Shares.CountInSessions(key, -session.CountedWeight, -session.CountedBytes, _mark);
    }

    /// <summary>Adds or replaces the outcome of an idempotency key.</summary>
    public void PutKeyedOutcome(in SessionKey key, in KeyedOutcome keyed)
    {
        if (Tables.KeyedOutcomes.TryGetValue(key, out var old)) RemoveKeyedOutcome(key, old);
        Add(_hasher.Hash(key, keyed));
        Tables.KeyedOutcomes = Tables.KeyedOutcomes.Set(key, keyed, _mark);
        Tables.KeyedByUse = Tables.KeyedByUse.Set(keyed.LastUseRevision, key, _mark);
        Tables.KeyedWeight += keyed.Weight;
        Tables.Shares.AddKey(key, keyed, _mark);
    }

    public void RemoveKeyedOutcome(in SessionKey key, in KeyedOutcome keyed)
    {
        Subtract(_hasher.Hash(key, keyed));
        Tables.KeyedOutcomes = Tables.KeyedOutcomes.Remove(key, _mark);
        Tables.KeyedByUse = Tables.KeyedByUse.Remove(keyed.LastUseRevision, _mark);
        Tables.KeyedWeight -= keyed.Weight;
        Tables.Shares.RemoveKey(key, keyed, _mark);
    }

    /// <summary>Adds or replaces the latest renewal of a node.</summary>
    public void PutRenewal(NodeId node, in LatestRenewal renewal)
    {
        if (Tables.Renewals.TryGetValue(node, out var old)) Subtract(_hasher.Hash(node, old));
        Add(_hasher.Hash(node, renewal));
        Tables.Renewals = Tables.Renewals.Set(node, renewal, _mark);
    }

    /// <summary>Updates the indexes and the digest for all used sessions. Must be called before anything reads the session indexes.</summary>
    public void IndexUsedSessions()
    {
        var used = CollectionsMarshal.AsSpan(_usedSessions);
        for (var i = 0; i < used.Length; i++)
        {
            if (i % Prefetch.KeysMax == 0 && used.Length - i > 1) FetchIndexEntries(used[i..Math.Min(used.Length, i + Prefetch.KeysMax)]);
            var (key, session) = used[i];
            RemoveFromIndexes(session);
            CountOutcomes(key, session);
            var entry = new SessionIndexEntry(
                new(session.ExpiresAfter(_limits), session.LastUseRevision), _hasher.Hash(key, session));
            Add(entry.Hash);
            Tables.SessionsByUse = Tables.SessionsByUse.Set(entry.Key.LastUseRevision, key, _mark);
            Tables.SessionsByExpiry = Tables.SessionsByExpiry.Set(entry.Key, default, _mark);
            session.IndexEntry = entry;
            session.IsInUse = false;
        }

        _usedSessions.Clear();
    }

    private void FetchIndexEntries(ReadOnlySpan<(SessionKey Key, Session Session)> used)
    {
        Span<ulong> byUse = stackalloc ulong[used.Length];
        Span<ExpiryKey> byExpiry = stackalloc ExpiryKey[used.Length];
        for (var i = 0; i < used.Length; i++)
        {
            byExpiry[i] = used[i].Session.IndexEntry?.Key ?? default;
            byUse[i] = byExpiry[i].LastUseRevision;
        }

        Tables.SessionsByUse.PrefetchMany(byUse);
        Tables.SessionsByExpiry.PrefetchMany(byExpiry);
    }

    private void RemoveOutcome(Session session, ulong sequence, in StoredOutcome outcome)
    {
        Subtract(new RecordMeasure(outcome.Hash, RecordBytes.Of(outcome)));
        session.Outcomes.RemoveFirst(sequence, _mark);
        session.Weight -= outcome.Weight;
        session.Bytes -= RecordBytes.Of(outcome);
    }

    private void RemoveRenewalOf(NodeId node)
    {
        if (!Tables.Renewals.TryGetValue(node, out var old)) return;
        Subtract(_hasher.Hash(node, old));
        Tables.Renewals = Tables.Renewals.Remove(node, _mark);
    }

    private void RemoveFromIndexes(Session session)
    {
        if (session.IndexEntry is not { } entry) return;
        Subtract(entry.Hash);
        Tables.SessionsByUse = Tables.SessionsByUse.Remove(entry.Key.LastUseRevision, _mark);
        Tables.SessionsByExpiry = Tables.SessionsByExpiry.Remove(entry.Key, _mark);
    }
}
