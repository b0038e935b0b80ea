namespace Membership.Harness;

/// <summary>One start of a replica, as <see cref="ProcessCluster.Launcher"/> receives it.</summary>
/// <param name="Id">The replica.</param>
/// <param name="Arguments">Its command line, without the program.</param>
/// <param name="LogFile">The file for the output of all its runs.</param>
/// <param name="Variables">Additional environment variables.</param>
public sealed record Launch(string Id, string[] Arguments, string LogFile, IReadOnlyDictionary<string, string>? Variables)
{
    /// <summary>Starts a process whose command line has these words before the arguments: a program, or a wrapper and a program.</summary>
    public ChildProcess Run(params string[] command) => ChildProcess.Start([.. command, .. Arguments], Variables, LogFile);
}

/// <summary>One run of a replica. Disposing it stops the replica in an orderly way.</summary>
public interface IRunningReplica : IAsyncDisposable
{
    /// <summary>The output so far.</summary>
    string Log { get; }

    /// <summary>Completes with the exit code, when <see cref="Log"/> is complete.</summary>
    Task<int> Exit { get; }
}
