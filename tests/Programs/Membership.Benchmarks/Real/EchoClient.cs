using Membership.Benchmarks.MachineLimits;

namespace Membership.Benchmarks.Real;

/// <summary>A client whose changes and reads are only round trips.</summary>
internal sealed class EchoClient(Echo echo) : IRealClient
{
    public ValueTask<string?> ChangeAsync() => echo.CallAsync();

    public ValueTask<string?> ReadAsync() => echo.CallAsync();

    public Task WatchAsync(int client, Action onChange) => throw new NotSupportedException();

    public ValueTask DisposeAsync() => echo.DisposeAsync();
}
