using ThreeNodeCluster;

namespace Membership.EndToEnd.Infrastructure;

/// <summary>A run of the program <c>RegistryReplica</c>. Disposing it stops the replica as SIGTERM does.</summary>
internal interface IRunningReplica : IAsyncDisposable
{
    /// <summary>The log so far.</summary>
    string Log { get; }

    /// <summary>Completes with the exit code.</summary>
    Task<int> Exit { get; }
}

/// <summary>A replica in a process of its own.</summary>
internal sealed class SeparateReplica(ReplicaProcess process) : IRunningReplica
{
    public string Log => process.Log;

    public Task<int> Exit => process.Exit;

    public Task KillAsync() => process.KillAsync();

    public ValueTask DisposeAsync() => process.DisposeAsync();
}
