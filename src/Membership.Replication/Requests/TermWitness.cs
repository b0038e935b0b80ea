namespace Membership.Replication.Requests;

/// <summary>
/// Confirms that this replica still leads, by asking other voters for their terms. This is faster than a replication round of the Raft package, which waits
/// until the followers have written earlier entries to their disks.
/// </summary>
/// <remarks>
/// This replica and the confirming voters are a majority. A newer leader would need the vote of one of them, and each replica knows the newest term in which it
/// voted. So if none of them knows a newer term, there is no newer leader. All terms are read after the read request has arrived. Not thread-safe.
/// </remarks>
/// <param name="leadership">Returns the term of this replica's leadership; null while this replica does not lead.</param>
/// <param name="present">Returns this replica's present term.</param>
/// <param name="voters">Returns the present voters without this replica. Former voters are not asked, because they do not learn of newer terms.</param>
/// <param name="ask">Asks a replica for its term. Returns null when that replica does not answer.</param>
internal sealed class TermWitness(
    Func<long?> leadership, Func<long> present, Func<IEnumerable<string>> voters, Func<string, CancellationToken, ValueTask<long?>> ask)
{
    private List<string> _last = [];

    /// <summary>Returns true when this replica and one other voter are a majority, and both have the term of this leadership. Thread-safe.</summary>
    /// <param name="voter">The other replica.</param>
    /// <param name="term">A term that the other replica had after the read request arrived.</param>
    public bool IsConfirmedBy(string voter, long term) =>
        leadership() == term && present() == term && voters().ToList() is { Count: <= 2 } others && others.Contains(voter);

    /// <summary>Returns false when the other voters did not confirm the leadership. A replication round of the Raft package can still confirm it.</summary>
    public async ValueTask<bool> TryConfirmAsync(CancellationToken token)
    {
        if (leadership() is not { } term || present() != term) return false;

        // The voters that gave the latest confirmation are asked first, because the others may be down.
        var unasked = new Queue<string>(voters().OrderBy(voter => !_last.Contains(voter)));
        var needed = (unasked.Count + 1) / 2;
        var confirmed = new List<string>(needed);
        while (needed - confirmed.Count is > 0 and var missing && missing <= unasked.Count)
        {
            var questions = new (string Voter, Task<long?> Answer)[missing];
            for (var i = 0; i < missing; i++) questions[i] = (unasked.Peek(), ask(unasked.Dequeue(), token).AsTask());
            await Task.WhenAll(questions.Select(question => question.Answer)).ConfigureAwait(false);
            confirmed.AddRange(questions.Where(question => question.Answer.Result == term).Select(question => question.Voter));
        }

        if (needed == 0 || confirmed.Count < needed) return false;
        _last = confirmed;
        return true;
    }
}
