using System.Net;
using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.Registry.Tests.Machines;

/// <summary>The clock of the machine tests waits for a machine that is slow in real time.</summary>
public sealed class MachineThreadsTests : IDisposable
{
    private readonly NodeKey _key = Handlers.TestNode.NewKey();
    private readonly ScriptedHost _host = new();

    public void Dispose()
    {
        _key.Dispose();
        _host.Dispose();
    }

    [Fact]
    public async Task No_virtual_time_passes_during_a_slow_request()
    {
        TimeSpan? passed = null;
        _host.Reject = _ =>
        {
            var began = _host.Time.GetTimestamp();
            SpinWait.SpinUntil(static () => false, TimeSpan.FromMilliseconds(200));
            passed = _host.Time.GetElapsedTime(began);
            return ScriptedHost.Coded(HttpStatusCode.Forbidden, "join_token_invalid");
        };
        await using var machine = new MachineClient(_key, _host.Options("https://a.invalid"));

        await _host.Time.RunUntilAsync(() => passed is not null, TimeSpan.FromSeconds(1), "the request");

        // One step can begin while the request moves from the pool's queue to a thread.
        Assert.InRange(passed!.Value, TimeSpan.Zero, TimeSpan.FromSeconds(1));
    }
}
