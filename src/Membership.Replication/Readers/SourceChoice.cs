using Membership.Replication.Storage;

namespace Membership.Replication.Readers;

/// <summary>Chooses the replica from which a reader copies the log: a preferred source, or else any voter.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class SourceChoice(MembershipReplicaOptions options, ReplicaDirectory directory)
{
    // Each reader begins with another voter, so that the voters share the readers.
    private readonly int _firstVoter = options.ReplicaId.Sum(letter => letter);
    private volatile string? _current;

    /// <summary>The source for the next request.</summary>
    public string Current
    {
        get => _current ??= All[0];
        set => _current = value;
    }

    /// <summary>The preferred sources that are better than <see cref="Current"/>, the best first.</summary>
    public IEnumerable<string> Better => options.ReaderSources.TakeWhile(source => source != Current);

    // The replicas of the options come last. They help a new reader, and one that has missed the replacement of all voters.
    private List<string> All
    {
        get
        {
            var voters = directory.Voters.Order(StringComparer.Ordinal).ToArray();
            var first = voters.Length == 0 ? 0 : _firstVoter % voters.Length;
            string[] all = [.. options.ReaderSources, .. voters[first..], .. voters[..first], .. options.Replicas.Select(replica => replica.Id)];
            return [.. all.Distinct().Where(id => id != options.ReplicaId)];
        }
    }

    /// <summary>Returns true when the reader knows voters, and the condition holds for all of them.</summary>
    public bool AreAllVoters(Func<string, bool> condition) => directory.Voters.ToArray() is { Length: > 0 } voters && voters.All(condition);

    /// <summary>Moves on from a source that has failed.</summary>
    public void Leave(string source)
    {
        var all = All;
        if (source == Current) Current = all[(all.IndexOf(source) + 1) % all.Count];
    }

    /// <summary>Moves to this reader's own voter. A new reader begins with a replica of its options, which many readers have in common.</summary>
    public void OnFirstVoters()
    {
        if (!options.ReaderSources.Contains(Current)) Current = All.First(id => !options.ReaderSources.Contains(id));
    }
}
