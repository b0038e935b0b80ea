using System.Collections.Concurrent;
using Membership.Client;
using Membership.Testing;

namespace Membership.Registry.Tests.Client;

/// <summary>A call depends neither on the context of its caller, nor on what other callers do with their threads.</summary>
public sealed class CallerThreadTests
{
    [Fact]
    public async Task A_remote_client_never_uses_the_context_of_its_caller()
    {
        await using var replica = ScriptedReplica.Start(r => r.Ok("\"network_id\":7"));
        await using var client = Clients.Admin(replica);
        var context = new CountingContext();
        (await context.Start(() => client.DeleteNetworkAsync(Clients.Ops))).Require();
        (await client.DeleteNetworkAsync(Clients.Ops)).Require();
        Assert.Empty(context.Posts);
    }

    [Fact]
    public async Task Embedded_calls_never_use_the_context_of_their_caller()
    {
        var context = new CountingContext();
        await using var cluster = await context.Start(() => MembershipTestCluster.StartAsync());
        foreach (var replica in cluster.Replicas)
        {
            var revision = (await context.Start(() => replica.Replica.ReadAsync())).Revision;
            await using var watch = replica.Client.WatchAsync(revision + 1).GetAsyncEnumerator();
            var next = context.Start(() => watch.MoveNextAsync().AsTask());
            (await context.Start(() => replica.Client.SetValueAsync(Scope.Cluster, "x", replica.Id))).Require();
            (await context.Start(() => replica.Client.GetValueAsync(Scope.Cluster, "x"))).Require();
            Assert.True(await next);
        }

        Assert.Empty(context.Posts);
    }

    [Fact]
    public async Task Callers_that_block_do_not_hold_back_answers_that_arrived_with_theirs()
    {
        const int Count = 4;
        var awaited = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var answered = 0;
        await using var replica = ScriptedReplica.Start(async request =>
        {
            await awaited.Task;
            return (++answered < Count ? ScriptedReplica.WithNext : "") + request.Ok("\"network_id\":7");
        });
        await using var client = Clients.Admin(replica);
        using var continued = new CountdownEvent(Count);
        var callers = Enumerable.Range(0, Count).Select(_ => CallAndBlockAsync(client, continued)).ToArray();
        awaited.SetResult();
        Assert.All(await Task.WhenAll(callers), Assert.True);
    }

    // The first writes of a client wait for their turn, and their answers can arrive before they are awaited. That happens in about one round of fifty.
    [Fact]
    public async Task Callers_that_block_do_not_hold_back_the_writes_that_they_have_waited_for()
    {
        const int Count = 4;
        for (var round = 0; round < 200; round++)
        {
            var answered = 0;
            await using var replica = ScriptedReplica.Start(
                request => Task.FromResult((++answered < Count ? ScriptedReplica.WithNext : "") + request.Ok("\"network_id\":7")));
            await using var client = Clients.Admin(replica);
            using var continued = new CountdownEvent(Count);
            Assert.All(await Task.WhenAll(Enumerable.Range(0, Count).Select(_ => CallAndBlockAsync(client, continued))), Assert.True);
        }
    }

    private static async Task<bool> CallAndBlockAsync(MembershipClient client, CountdownEvent continued)
    {
        (await client.DeleteNetworkAsync(Clients.Ops).ConfigureAwait(false)).Require();
        continued.Signal();
        return continued.Wait(Wait.Limit);
    }

    private sealed class CountingContext : SynchronizationContext
    {
        public ConcurrentQueue<string> Posts { get; } = [];

        public override void Post(SendOrPostCallback d, object? state)
        {
            Posts.Enqueue($"{(state as Delegate)?.Target}");
            base.Post(d, state);
        }

        public T Start<T>(Func<T> call)
        {
            var before = Current;
            SetSynchronizationContext(this);
            try
            {
                return call();
            }
            finally
            {
                SetSynchronizationContext(before);
            }
        }
    }
}
