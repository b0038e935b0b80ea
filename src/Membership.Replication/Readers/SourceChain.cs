namespace Membership.Replication.Readers;

/// <summary>The replicas through which a reader copies the log. Thread-safe.</summary>
internal sealed class SourceChain
{
    private volatile string[] _via = [];

    /// <summary>The source of this reader, the source of that source, and so on up to a voter; empty while no source serves this replica.</summary>
    public string[] Via
    {
        get => _via;
        set => _via = value;
    }

    /// <summary>The source of this reader; null while there is none.</summary>
    public string? Nearest => _via is [var source, ..] ? source : null;
}
