namespace Membership.Benchmarks.Real;

/// <summary>A node with its own credential and its own TLS connection. Each operation returns null for a success, or an error message.</summary>
internal interface IRealClient : IAsyncDisposable
{
    /// <summary>Makes one durable change.</summary>
    ValueTask<string?> ChangeAsync();

    /// <summary>Reads the subject of the last change with linearizable consistency.</summary>
    ValueTask<string?> ReadAsync();

    /// <summary>Reports each later change of another client until this client is disposed. Returns when the watch has begun.</summary>
    Task WatchAsync(int client, Action onChange);
}
