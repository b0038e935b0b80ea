namespace Membership.Replication.Storage;

/// <summary>Checks whether the data folder is writable, by writing a few bytes. The health checks use this class. Thread-safe.</summary>
internal sealed class DiskProbe(string file, TimeProvider time)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(2);

    private readonly Lock _sync = new();
    private Task _writing = Task.CompletedTask;

    /// <summary>Returns the problem; null when the folder is writable. Takes at most two seconds.</summary>
    public async Task<string?> FindProblemAsync(CancellationToken token)
    {
        try
        {
            await Begin().MayBeAbandoned().WaitAsync(Limit, time, token).ConfigureAwait(false);
            return null;
        }
        catch (TimeoutException)
        {
            return $"A few bytes could not be written to '{file}' within {Limit.TotalSeconds:0} s.";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"'{file}' cannot be written: {e.Message}";
        }
    }

    // Concurrent checks share one write, so a disk that hangs blocks only one thread.
    private Task Begin()
    {
        lock (_sync)
        {
            if (_writing.IsCompleted) _writing = Task.Run(Write);
            return _writing;
        }
    }

    private void Write()
    {
        File.WriteAllBytes(file, [1]);
        File.Delete(file);
    }
}
