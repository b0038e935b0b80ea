using Membership.Replication.Storage;
using Membership.Replication.Transport;
using Xunit;

namespace Membership.Cluster.Tests.Transport;

/// <summary>Calls that ask a peer for its term.</summary>
public sealed class PeerTermTests
{
    private static readonly TimeSpan Long = Wait.Limit;

    [Fact]
    public async Task A_peer_returns_its_current_term()
    {
        await using var peers = new PeerPair();
        await using var term = Open(peers.Address);
        Assert.Equal(7, await AskUntilAnsweredAsync(term));
        peers.Service.OnTerm = () => 8;
        Assert.Equal(8, await term.GetAsync(Long, CancellationToken.None));
    }

    [Fact]
    public async Task A_silent_peer_does_not_delay_the_caller_and_its_late_answer_is_ignored()
    {
        await using var peers = new PeerPair();
        await using var term = Open(peers.Address);
        Assert.Equal(7, await AskUntilAnsweredAsync(term));
        using var free = new ManualResetEventSlim();
        peers.Service.OnTerm = () =>
        {
            free.Wait(Long);
            return 7;
        };
        Assert.Null(await term.GetAsync(TimeSpan.FromMilliseconds(20), CancellationToken.None));
        peers.Service.OnTerm = () => 8;
        free.Set();
        Assert.Equal(8, await AskUntilAnsweredAsync(term));
    }

    [Fact]
    public async Task An_older_peer_returns_no_term()
    {
        await using var older = new OlderPeer();
        await using var term = Open(older.Address);
        Assert.Null(await term.GetAsync(Long, CancellationToken.None));
        await Assert.ThrowsAsync<PreambleException>(() => older.Running.WaitAsync(Long));
        Assert.Null(await term.GetAsync(Long, CancellationToken.None));
    }

    private static TermClient Open(PeerAddress peer) => new(peer, PeerPair.ClientIdentity, tls: null, new(), TimeProvider.System);

    private static async Task<long> AskUntilAnsweredAsync(TermClient term)
    {
        using var limit = new CancellationTokenSource(Long);
        while (true)
        {
            if (await term.GetAsync(Long, limit.Token) is { } answer) return answer;
            await Task.Delay(TimeSpan.FromMilliseconds(5), limit.Token);
        }
    }
}
