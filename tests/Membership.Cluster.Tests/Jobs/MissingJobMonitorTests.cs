using System.Buffers;
using Membership.Replication.Jobs;
using Membership.Replication.Transport;
using MessagePack;
using SerializerFoundation;
using Xunit;

namespace Membership.Cluster.Tests.Jobs;

/// <summary>The sequences of leaders that do and do not raise the alarm for a job.</summary>
public sealed class MissingJobMonitorTests
{
    private const int Grace = MissingJobMonitor.GraceChecks;

    private readonly TestLog _log = new(null);
    private readonly MissingJobMonitor _monitor;

    public MissingJobMonitorTests() => _monitor = new("billing", _log.For("a").CreateLogger("jobs"));

    [Fact]
    public void Short_rollouts_and_long_elections_raise_no_alarm()
    {
        for (var rollout = 0; rollout < 3; rollout++)
        {
            Check(10 * Grace, leader: null);
            Check(Grace, Leader("b", "other"));
            Check(10 * Grace, leader: null);
            Check(1, Leader("c", "other", "billing"));
        }

        Assert.Null(_monitor.Problem);
        Assert.Empty(_log.Events);
    }

    [Fact]
    public void A_leader_of_an_earlier_release_raises_no_alarm_and_ends_one()
    {
        // Up to 1.0.0-rc.1, the status has no member for jobs.
        var earlier = Read(MessagePackSerializer.ConvertFromJson("""{ "ReplicaId": "b", "IsLeader": true }"""));
        Check(10 * Grace, earlier);
        Assert.Empty(_log.Events);

        Check(Grace + 1, Leader("s"));
        Assert.NotNull(_monitor.Problem);
        Check(1, earlier);
        Assert.Null(_monitor.Problem);
    }

    [Fact]
    public void Elections_among_servers_do_not_hide_the_job_and_each_leader_is_logged_once()
    {
        Check(Grace, Leader("s"));
        foreach (var id in new[] { "t", "t", "s" })
        {
            Check(1, leader: null);
            Assert.Null(_monitor.Problem);
            Check(2, Leader(id));
            Assert.Contains($"'{id}'", _monitor.Problem, StringComparison.Ordinal);
        }

        Assert.Equal(["t", "s"], _log.Events.Select(logged => logged.Message.Split('\'')[1]));
    }

    // Uses the format of the periodic report, which omits default values but must keep an empty list.
    private static PeerStatus Leader(string id, params string[] jobs)
    {
        var bytes = new ArrayBufferWriter<byte>();
        var writer = new BufferWriterWriteBuffer(bytes);
        PeerStatus.ShortFormat.Write(ref writer, new() { ReplicaId = id, Incarnation = 1, IsLeader = true, Jobs = jobs });
        writer.Flush();
        return Read(bytes.WrittenMemory);
    }

    private static PeerStatus Read(ReadOnlyMemory<byte> bytes)
    {
        var reader = new ReadOnlySpanReadBuffer(bytes.Span);
        return PeerStatus.ShortFormat.Read(ref reader);
    }

    private void Check(int times, PeerStatus? leader)
    {
        for (var i = 0; i < times; i++) _monitor.Check(leader);
    }
}
