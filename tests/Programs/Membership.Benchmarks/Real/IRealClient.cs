namespace Membership.Benchmarks.Real;

/// <summary>A caller that acts for its <see cref="FleetShare"/>. Each operation returns null for a success, or an error message.</summary>
internal interface IRealClient : IAsyncDisposable
{
    /// <summary>Makes one durable change.</summary>
    ValueTask<string?> ChangeAsync();

    /// <summary>Renews the lease of one node durably.</summary>
    ValueTask<string?> RenewAsync();

    /// <summary>Reads one membership with linearizable consistency.</summary>
    ValueTask<string?> ReadAsync();

    /// <summary>Reports each later change of a node until this client is disposed. Returns when the watch has begun.</summary>
    Task WatchAsync(int node, Action onChange);
}
