namespace Membership.Benchmarks.Connected;

/// <summary>The three servers of a connected fleet.</summary>
internal interface IConnectedServers : IAsyncDisposable
{
    int[] ClientPorts { get; }

    int[] ProcessIds { get; }

    /// <summary>Returns the index of the leader.</summary>
    Task<int> LeaderAsync();

    /// <summary>Prepares the next group of clients, and returns its join key, if it needs one.</summary>
    Task<string> AddGroupAsync();

    /// <summary>Adds a member without a client to a group, and returns the call that removes it.</summary>
    Task<Func<Task>> AddMemberAsync(int group);

    Task CrashAsync(int server);

    /// <summary>Starts a server without waiting until it serves.</summary>
    Task StartAsync(int server);
}
