using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Telemetry;

/// <summary>Keeps the first fault of a replica and ignores all later ones. Thread-safe.</summary>
internal sealed class FaultSignal(ILogger logger)
{
    // The error numbers of a failing disk on Unix.
    private const int IoError = 5;
    private const int ReadOnlyFileSystem = 30;

    private readonly TaskCompletionSource<ReplicaFault> _raised = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the replica must stop.</summary>
    public Task<ReplicaFault> Raised => _raised.Task;

    /// <summary>The fault; null when there is none.</summary>
    public ReplicaFault? Current => _raised.Task.IsCompletedSuccessfully ? _raised.Task.Result : null;

    /// <summary>Reports a fault that must stop the replica.</summary>
    public void Raise(ReplicaFault fault)
    {
        if (_raised.TrySetResult(fault)) logger.Stops(fault.Exception, fault.Code, fault.Message);
    }

    /// <summary>Runs a part of the replica that must not fail. An exception from this part raises a fault.</summary>
    public async Task GuardAsync(Func<Task> part, CancellationToken stop)
    {
        try
        {
            await part().ConfigureAwait(false);
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            // The replica is stopping. This part may have failed because other parts that it uses were closed.
        }
        catch (UnreachableException e)
        {
            // The Raft package could not store a term or a vote, or could not read the log.
            Raise(new(DiskFull.KindOf(e, ReplicaFaultKind.LogFailed), $"The replica can no longer take part in elections: {e.Message}", e));
        }
        catch (IOException e) when (DiskFull.Is(e) || e.HResult is IoError or ReadOnlyFileSystem)
        {
            Raise(new(DiskFull.KindOf(e, ReplicaFaultKind.LogFailed), e.Message, e));
        }
        catch (Exception e)
        {
            Raise(new(ReplicaFaultKind.Internal, e.Message, e));
        }
    }
}

/// <summary>Recognizes errors of a full disk.</summary>
internal static class DiskFull
{
    // The error numbers for a full disk, a file that is too large, and an exceeded quota. .NET stores them in the low half of HResult.
    private static readonly int[] Numbers =
        OperatingSystem.IsWindows() ? [39, 112, 1295] : OperatingSystem.IsMacOS() ? [27, 28, 69] : [27, 28, 122];

    /// <summary>Returns whether a failure was caused by a lack of disk space.</summary>
    public static bool Is(Exception exception)
    {
        for (var cause = exception; cause is not null; cause = cause.InnerException)
        {
            if (cause is IOException && Numbers.Contains(cause.HResult & 0xffff)) return true;
        }

        return false;
    }

    /// <summary>Returns <see cref="ReplicaFaultKind.DiskFull"/> for a lack of disk space, else the given kind.</summary>
    public static ReplicaFaultKind KindOf(Exception exception, ReplicaFaultKind otherwise) => Is(exception) ? ReplicaFaultKind.DiskFull : otherwise;
}
