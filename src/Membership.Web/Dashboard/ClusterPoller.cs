using Membership.Replication;
using Microsoft.Extensions.Logging;

namespace Membership.Web.Dashboard;

/// <summary>Asks every replica for its status, once a second while any page is open. All pages share the result.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed partial class ClusterPoller(Lazy<MembershipReplica> replica, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReadLimit = TimeSpan.FromSeconds(2);

    // After a pause without open pages, the last result is discarded. Otherwise the next page would show old health as live.
    private static readonly TimeSpan ForgottenAfter = TimeSpan.FromSeconds(2);

    private volatile ClusterView? _latest;
    private long _lastPoll;
    private long _lastResult;
    private int _isPolling;

    /// <summary>The last result; null before the first result. A read starts a new request when the result is older than a second.</summary>
    public ClusterView? Latest
    {
        get
        {
            var age = TimeProvider.System.GetElapsedTime(Interlocked.Read(ref _lastPoll));
            if (age >= Period && Interlocked.Exchange(ref _isPolling, 1) == 0)
            {
                if (TimeProvider.System.GetElapsedTime(Interlocked.Read(ref _lastResult)) >= ForgottenAfter) _latest = null;
                _ = PollAsync();
            }

            return _latest;
        }
    }

    private async Task PollAsync()
    {
        try
        {
            Interlocked.Exchange(ref _lastPoll, TimeProvider.System.GetTimestamp());
            var reading = MeasureReadAsync();
            var reports = await replica.Value.ClusterStatusAsync();
            var view = ClusterView.Of(replica.Value, reports, DigestComparison.Compare(reports), time.GetUtcNow().ToUnixTimeMilliseconds());
            _latest = view with { ReadMs = await reading };
        }
        catch (Exception e)
        {
            // The replica is stopping, or its disk fails. The dashboard then shows that it does not know the state.
            _latest = null;
            LogPollFailed(logger, e);
        }
        finally
        {
            Interlocked.Exchange(ref _lastResult, TimeProvider.System.GetTimestamp());
            Interlocked.Exchange(ref _isPolling, 0);
        }
    }

    // A linearizable read needs a leader and a majority, so it shows whether the cluster serves.
    private async Task<double?> MeasureReadAsync()
    {
        using var limit = new CancellationTokenSource(ReadLimit, TimeProvider.System);
        var begun = TimeProvider.System.GetTimestamp();
        try
        {
            await replica.Value.ReadAsync(limit.Token);
            return TimeProvider.System.GetElapsedTime(begun).TotalMilliseconds;
        }
        catch (Exception e) when (e is OperationCanceledException or ReplicaUnavailableException)
        {
            return null;
        }
    }

    [LoggerMessage(LogLevel.Debug, "The dashboard could not get the status of the replicas.")]
    private static partial void LogPollFailed(ILogger logger, Exception problem);
}
