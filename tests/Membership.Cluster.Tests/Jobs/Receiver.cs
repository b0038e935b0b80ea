using System.Text.Json;
using Membership.Events;
using Membership.Replication;
using Xunit;

namespace Membership.Cluster.Tests.Jobs;

/// <summary>The system outside the cluster that receives the deliveries of all replicas.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class Receiver
{
    private readonly Lock _gate = new();
    private readonly List<(string Replica, Delivery Delivery)> _deliveries = [];
    private readonly List<DeliveryGap> _gaps = [];

    /// <summary>Runs before a delivery is recorded. It can wait or throw.</summary>
    public Func<Delivery, CancellationToken, Task> Before { get; set; } = (_, _) => Task.CompletedTask;

    /// <summary>All deliveries in the order of their arrival, including repeats.</summary>
    public IReadOnlyList<(string Replica, Delivery Delivery)> Deliveries
    {
        get
        {
            lock (_gate) return [.. _deliveries];
        }
    }

    public IReadOnlyList<DeliveryGap> Gaps
    {
        get
        {
            lock (_gate) return [.. _gaps];
        }
    }

    /// <summary>The events without repeats.</summary>
    public IEnumerable<AppliedEvent> Events => Deliveries.Select(one => one.Delivery).DistinctBy(delivery => delivery.Id).Select(delivery => delivery.Applied);

    /// <summary>Returns when an event of this revision has arrived.</summary>
    public Task WaitForAsync(ulong revision) =>
        Wait.UntilAsync(() => Deliveries.Any(one => one.Delivery.Applied.Revision == revision), $"the delivery of revision {revision}");

    /// <summary>Asserts that the events of the replica have arrived in order without a gap, and that each id stands for one event.</summary>
    public void AssertHasAllOf(MembershipReplica replica)
    {
        var page = replica.ReadEvents(1, int.MaxValue, _ => true);
        Assert.Null(page.OldestRevision);
        Assert.Empty(Gaps);
        Assert.Equal(page.Events.Select(TextOf), Events.Select(TextOf));
        foreach (var same in Deliveries.GroupBy(one => one.Delivery.Id, one => TextOf(one.Delivery.Applied))) Assert.Single(same.Distinct());
    }

    private static string TextOf(AppliedEvent applied) =>
        $"{applied.Revision} {applied.Time} {applied.Actor.Kind} {applied.Actor.Id} {applied.ActorRole} {applied.RequestId} {applied.Event.Action} "
        + JsonSerializer.Serialize(applied.Event.ReadAttributes());

    /// <summary>The subscriber of each replica.</summary>
    internal sealed class Subscriber(Receiver receiver, MembershipReplica replica) : ISubscriber
    {
        private readonly string _id = replica.Status.ReplicaId;

        public async Task HandleAsync(Delivery delivery, CancellationToken cancel)
        {
            await receiver.Before(delivery, cancel);
            lock (receiver._gate) receiver._deliveries.Add((_id, delivery));
        }

        public Task HandleGapAsync(DeliveryGap gap, CancellationToken cancel)
        {
            lock (receiver._gate) receiver._gaps.Add(gap);
            return Task.CompletedTask;
        }
    }
}
