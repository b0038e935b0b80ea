namespace Membership.Replication.Storage;

/// <summary>
/// Writes frames to the disk in the order of their creation. Frames that are appended during a write are written together afterwards. A dedicated thread does
/// the writing, because a write blocks its thread until the disk has responded.
/// </summary>
/// <remarks>Thread-safe, but the caller must ensure that only one append runs at a time.</remarks>
internal sealed class LogWriter : IDisposable
{
    private const long NotWriting = long.MinValue;

    private readonly Lock _sync = new();
    private readonly object _workSignal = new();
    private readonly string _folder;
    private readonly int _segmentBytes;
    private readonly NextSegment _nextSegment;
    private readonly TimeProvider _time;
    private readonly Action? _beforeWrite;
    private readonly Action<TimeSpan>? _onWrite;
    private readonly Action<Exception>? _onFailure;
    private readonly ILogScheduler? _scheduler;
    private readonly Thread? _thread;
    private readonly List<LogSegment> _segments;
    private readonly Queue<LogSegment> _unwritten = [];
    private readonly TaskCompletionSource _failed = NewSource();

    // The frames of the write in progress. Only the writing thread uses them.
    private readonly List<(LogSegment Segment, int From, int To)> _group = [];
    private long _groupBegun;
    private LogSegment _active;
    private TaskCompletionSource _current = NewSource();
    private TaskCompletionSource _next = NewSource();
    private LogPosition _writing;
    private LogPosition _durable;
    private long _writeStarted = NotWriting;
    private long _lastWriteTicks;
    private bool _hasWork;
    private bool _isStopping;

    /// <param name="folder">The folder of the log.</param>
    /// <param name="segments">All segments. Writing continues at the end of the last one.</param>
    /// <param name="segmentBytes">The usual size of a segment file.</param>
    /// <param name="time">The clock for measurements.</param>
    /// <param name="beforeWrite">Called before each write. Tests use it to simulate a disk that fails or hangs.</param>
    /// <param name="onWrite">Called with the duration of each write.</param>
    /// <param name="scheduler">Runs the writes instead of a thread; null outside the simulator.</param>
    /// <param name="onFailure">See <see cref="LogCallbacks.WriteFailed"/>.</param>
    public LogWriter(
        string folder, IReadOnlyList<LogSegment> segments, int segmentBytes, TimeProvider time, Action? beforeWrite, Action<TimeSpan>? onWrite,
        ILogScheduler? scheduler = null, Action<Exception>? onFailure = null)
    {
        _folder = folder;
        _segments = [.. segments];
        _segmentBytes = segmentBytes;
        _time = time;
        Flushes = new(time.Running());
        _beforeWrite = beforeWrite;
        _onWrite = onWrite;
        _onFailure = onFailure;
        _active = _segments[^1];
        _active.Open();
        _unwritten.Enqueue(_active);
        _writing = _durable = _active.Position;
        _nextSegment = new(folder, segmentBytes, () => BeginStep(), onFailure);
        _scheduler = scheduler;
        if (scheduler is not null) return;
        _nextSegment.Start(_active.Number + 1);
        _thread = new(Run) { IsBackground = true, Name = "Membership log" };
        _thread.Start();
    }

    /// <summary>
    /// Identifies the write in progress; null when there is none. While the value stays the same, the disk has not responded. The creation of a file consists
    /// of many writes, so the value changes while a file is being created.
    /// </summary>
    public long? WriteInProgress => Interlocked.Read(ref _writeStarted) is var started and not NotWriting ? started : null;

    /// <summary>The duration of the last write.</summary>
    public TimeSpan LastWrite => TimeSpan.FromTicks(Interlocked.Read(ref _lastWriteTicks));

    /// <summary>The times of the recent writes.</summary>
    public FlushTimes Flushes { get; }

    /// <summary>The position before which everything is on the disk.</summary>
    public LogPosition Durable
    {
        get
        {
            lock (_sync) return _durable;
        }
    }

    /// <summary>Faults when a write fails. Nothing is written after that.</summary>
    public Task Failed => _failed.Task;

    /// <summary>Creates a frame of entries and queues it for writing.</summary>
    /// <returns>The frame and the position after it.</returns>
    /// <exception cref="LogFailedException">An earlier write failed.</exception>
    public (LogFrame Frame, LogPosition End) Append(long firstIndex, ReadOnlySpan<NewEntry> entries, long commitIndex)
    {
        lock (_sync)
        {
            var segment = Reserve(LogFrame.SizeOf(entries));
            var frame = LogFrame.Write(segment.Memory[segment.End..], segment.Position, firstIndex, entries, commitIndex, _durable);
            segment.LastIndex = long.Max(segment.LastIndex, firstIndex + entries.Length - 1);
            return (frame, Enqueue(segment, frame));
        }
    }

    /// <summary>Creates a frame that makes all earlier entries void, and queues this frame for writing.</summary>
    /// <inheritdoc cref="Append" path="/returns|/exception"/>
    public (LogFrame Frame, LogPosition End) AppendBeginning(EntryId snapshot)
    {
        lock (_sync)
        {
            var segment = Reserve(LogFrame.BeginningBytes);
            var frame = LogFrame.WriteBeginning(segment.Memory[segment.End..], segment.Position, snapshot, _durable);
            return (frame, Enqueue(segment, frame));
        }
    }

    /// <summary>Completes when everything before a position is on the disk.</summary>
    /// <exception cref="LogFailedException">A write failed.</exception>
    public Task WaitAsync(LogPosition position)
    {
        lock (_sync)
        {
            if (position <= _durable) return Task.CompletedTask;
            if (_failed.Task.IsFaulted) return _failed.Task;
            return position <= _writing ? _current.Task : _next.Task;
        }
    }

    /// <summary>Allows the deletion of all segments before a frame that has made their entries void. The frame must be on the disk.</summary>
    public void VoidBefore(LogPosition end)
    {
        lock (_sync)
        {
            foreach (var segment in _segments)
            {
                if (segment.Number < end.Segment) segment.LastIndex = 0;
            }
        }
    }

    /// <summary>
    /// Deletes the oldest segments if a snapshot includes all their entries. The current segment stays. The segment before it stays until the current segment
    /// has a frame on the disk. So a starting replica can distinguish an empty log from a log that has lost a file.
    /// </summary>
    /// <remarks>Only one thread at a time may call it. It holds no lock while it waits for the disk.</remarks>
    public void DeleteThrough(long index)
    {
        while (FindDeletable(index) is { } oldest && TryDelete(oldest))
        {
            lock (_sync) _segments.RemoveAt(0);
        }
    }

    /// <summary>Writes the remaining frames and stops. Waits for the disk, even if it does not respond.</summary>
    public void Dispose()
    {
        lock (_workSignal)
        {
            _isStopping = true;
            Monitor.Pulse(_workSignal);
        }

        if (_thread is null) Run();
        else _thread.Join();
        _nextSegment.WaitUntilIdle();
        if (Failed.Exception?.InnerException!.GetBaseException() is IOException failure) _onFailure?.Invoke(failure);
        foreach (var segment in _segments) segment.Dispose();
    }

    private static TaskCompletionSource NewSource() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private LogSegment Reserve(int bytes)
    {
        if (_failed.Task.IsFaulted) throw new LogFailedException("A write has failed.", _failed.Task.Exception!.InnerException!);
        if (_active.End + bytes <= _active.Memory.Length) return _active;
        _active = LogSegment.Create(_folder, _active.Number + 1, LogSegment.SizeFor(bytes, _segmentBytes));
        _segments.Add(_active);
        _unwritten.Enqueue(_active);
        return _active;
    }

    private LogPosition Enqueue(LogSegment segment, in LogFrame frame)
    {
        segment.End += frame.PaddedBytes;
        if (_scheduler is not null) Schedule(_scheduler);
        lock (_workSignal)
        {
            if (!_hasWork) Monitor.Pulse(_workSignal);
            _hasWork = true;
        }

        return segment.Position;
    }

    private void Run()
    {
        try
        {
            while (WaitForWork()) WriteAll();
            WriteAll();
        }
        catch (Exception e)
        {
            Fail(e);
        }
    }

    private LogSegment? FindDeletable(long index)
    {
        lock (_sync)
        {
            var hasSuccessor = _segments.Count > 1 && _durable > new LogPosition(_segments[0].Number + 1, LogSegment.HeaderBytes);
            return hasSuccessor && _segments[0].LastIndex <= index ? _segments[0] : null;
        }
    }

    // The next compaction tries again.
    private bool TryDelete(LogSegment segment)
    {
        try
        {
            segment.Delete();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _onFailure?.Invoke(e);
            return false;
        }
    }

    // Wait without spinning, because the threads that create the frames need the processor.
    private bool WaitForWork()
    {
        lock (_workSignal)
        {
            while (!_hasWork && !_isStopping) Monitor.Wait(_workSignal);
            _hasWork = false;
            return !_isStopping;
        }
    }

    private void Schedule(ILogScheduler scheduler)
    {
        if (_group.Count > 0 || !TakeGroup()) return;
        scheduler.Schedule(() =>
        {
            // The end of the log may have written the group already.
            if (_group.Count > 0) WriteGroup();
            Schedule(scheduler);
        });
    }

    private void WriteAll()
    {
        while (_group.Count > 0 || TakeGroup()) WriteGroup();
    }

    // Begins a write of all frames that are not written yet. Returns false when there are none. The segments in the group are consecutive.
    private bool TakeGroup()
    {
        lock (_sync)
        {
            if (_durable == _active.Position) return false;
            foreach (var segment in _unwritten)
            {
                var from = segment.Number == _durable.Segment ? _durable.Offset : LogSegment.HeaderBytes;
                _group.Add((segment, from, segment.End));
            }

            _writing = _active.Position;
            (_current, _next) = (_next, NewSource());
        }

        _groupBegun = Flushes.Begin();
        BeginStep();
        return true;
    }

    private void WriteGroup()
    {
        var (took, started) = (TimeSpan.Zero, BeginStep());
        _beforeWrite?.Invoke();
        foreach (var (segment, from, to) in _group)
        {
            if (segment.Number > _durable.Segment)
            {
                // The reported time covers only writes. It excludes the wait for a new file, because a busy disk creates files slowly.
                took += _time.GetElapsedTime(started);
                SwitchTo(segment);
                started = BeginStep();
            }

            if (to > from) segment.Write(from, to);
        }

        // The write to an open file succeeds after its folder was deleted, but the next start would not find it.
        if (_group[^1].Segment is { File: var file } last && !last.IsInPlace())
            throw new FileNotFoundException($"'{file}' has vanished: the data folder was deleted, moved or replaced while the replica ran.", file);
        _group.Clear();
        Flushes.EndLogWrite(_groupBegun);
        Interlocked.Exchange(ref _writeStarted, NotWriting);
        took += _time.GetElapsedTime(started);
        Interlocked.Exchange(ref _lastWriteTicks, took.Ticks);
        _onWrite?.Invoke(took);
        Finish();
    }

    private long BeginStep()
    {
        var now = _time.GetTimestamp();
        Interlocked.Exchange(ref _writeStarted, now);
        return now;
    }

    // First creates the new file, then marks the previous segment as closed, so that a closed segment always has a successor.
    private void SwitchTo(LogSegment segment)
    {
        BeginStep();
        _nextSegment.WaitFor(segment);
        segment.Open();
        LogSegment before;
        lock (_sync) before = _segments.Find(other => other.Number == segment.Number - 1)!;
        BeginStep();
        before.Close();
        if (_thread is not null) _nextSegment.Start(segment.Number + 1);
    }

    private void Finish()
    {
        TaskCompletionSource done;
        lock (_sync)
        {
            _durable = _writing;
            while (_unwritten.Peek() != _active && _unwritten.Peek().Number < _durable.Segment) _unwritten.Dequeue();
            done = _current;
        }

        done.SetResult();
    }

    private void Fail(Exception cause)
    {
        var failure = new LogFailedException($"A write has failed: {cause.Message}", cause);
        lock (_sync)
        {
            foreach (var source in new[] { _failed, _current, _next })
            {
                if (source.TrySetException(failure)) _ = source.Task.Exception;
            }
        }

        Interlocked.Exchange(ref _writeStarted, NotWriting);
    }
}

/// <summary>
/// The log has failed permanently, because an entry could not be written or applied. The replica must stop. Entries that were not acknowledged may or may not
/// be on the disk.
/// </summary>
internal sealed class LogFailedException(string message, Exception cause) : IOException(message, cause);
