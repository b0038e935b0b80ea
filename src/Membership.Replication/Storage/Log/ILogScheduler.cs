namespace Membership.Replication.Storage;

/// <summary>Decides when a log writes and applies its entries. The simulator uses it in place of the log's own threads.</summary>
internal interface ILogScheduler
{
    /// <summary>Runs a write of the log later. The write is in progress until then.</summary>
    void Schedule(Action write);

    /// <summary>Completes when the vote file may be written. The write is in progress until then.</summary>
    Task BeforeVoteAsync();

    /// <summary>Completes when the next entry may be applied.</summary>
    Task BeforeApplyAsync(CancellationToken token);
}
