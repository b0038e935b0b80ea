using System.Diagnostics;
using Membership.Client;
using Membership.Protocol.Answers;
using ThreeNodeCluster;

namespace Membership.DistantReaders;

/// <summary>A process of the real server, and a client that asks only this process.</summary>
/// <param name="Id">The id of the replica.</param>
/// <param name="Host">Its number in the <see cref="LossyNetwork"/>.</param>
/// <param name="Process">The process.</param>
/// <param name="Client">The client.</param>
internal sealed record Server(string Id, int Host, ReplicaProcess Process, MembershipClient Client) : IAsyncDisposable
{
    public const int PeerPort = 7002;
    public const int ClientPort = 7000;

    /// <summary>The processor time of the process so far.</summary>
    public TimeSpan ProcessorTime
    {
        get
        {
            using var process = System.Diagnostics.Process.GetProcessById(Process.ProcessId);
            return process.TotalProcessorTime;
        }
    }

    /// <summary>Asks for the status until it meets a condition.</summary>
    /// <exception cref="TimeoutException">The process has ended, or two minutes have passed.</exception>
    public async Task<StatusAnswer> WaitForAsync(string what, Func<StatusAnswer, bool> condition)
    {
        for (var clock = Stopwatch.StartNew(); clock.Elapsed.TotalMinutes < 2 && !Process.HasExited; await Task.Delay(100))
        {
            if (await Client.GetStatusAsync() is Done<StatusAnswer> { Answer: var status } && condition(status)) return status;
        }

        throw new TimeoutException($"{Id} does not {what}:\n{Process.Log}");
    }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await using (Process) await Process.KillAsync();
    }
}
