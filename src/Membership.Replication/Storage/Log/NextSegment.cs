namespace Membership.Replication.Storage;

/// <summary>Creates the log's next segment file in the background, before it is needed.</summary>
/// <param name="folder">The folder of the log.</param>
/// <param name="segmentBytes">The usual size of a segment file.</param>
/// <param name="onProgress">Called whenever the disk has written a part of a file, but only while frames wait for this file.</param>
/// <param name="onFailure">Called when the creation in the background fails.</param>
/// <remarks>Not thread-safe: only the writing thread may use it.</remarks>
internal sealed class NextSegment(string folder, int segmentBytes, Action onProgress, Action<Exception>? onFailure = null)
{
    private Task _creation = Task.CompletedTask;
    private volatile bool _isAwaited;

    /// <summary>Starts to create the file of a segment. The work has its own thread, because it waits for the disk.</summary>
    public void Start(int number) => _creation = Task.Factory.StartNew(
        () => Prepare(number), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Returns when the file of a segment exists.</summary>
    /// <exception cref="IOException">The disk is full or has failed.</exception>
    public void WaitFor(LogSegment segment)
    {
        _isAwaited = true;
        WaitUntilIdle();

        // Has an effect only if the first attempt failed or the segment needs a larger file.
        LogSegment.CreateFile(folder, segment.Number, segment.Bytes, OnProgress);
        _isAwaited = false;
    }

    /// <summary>Returns when no file is being created.</summary>
    public void WaitUntilIdle() => _creation.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();

    private void Prepare(int number)
    {
        try
        {
            LogSegment.CreateFile(folder, number, segmentBytes, OnProgress);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            onFailure?.Invoke(e);
        }
    }

    private void OnProgress()
    {
        if (_isAwaited) onProgress();
    }
}
