using Membership.Replication.Transport;
using Membership.Simulator.World;

namespace Membership.Simulator.Cluster;

/// <summary>Adds the traffic of a connection to the trace, and reports the Raft requests and answers on it.</summary>
/// <param name="life">The replica at this end.</param>
/// <param name="to">The machine whose Raft address the replica has called; null for all other connections.</param>
internal sealed class RaftTap(Life life, Machine? to) : ITap
{
    private readonly SimulatedCluster _cluster = life.Machine.Cluster;
    private RaftRequest? _request;
    private string? _folder;
    private int _writes;

    public void OnSent(ReadOnlySpan<byte> bytes)
    {
        _cluster.Trace.AddToHash(life.Machine.RaftPort + (bytes.Length << 16));

        // The preamble comes first, and each request is one write. TLS hides them.
        if (to is null || life.Options.Tls is not null || ++_writes == 1) return;
        var reader = new RaftReader(new MemoryStream(bytes.ToArray()));
        _request = reader.WaitAsync(CancellationToken.None).AsTask().Result ? reader.ReadAsync(CancellationToken.None).AsTask().Result : null;
        _folder = to.Life?.Folder;
        _cluster.OnRequest(life.Machine, to, _request!);
    }

    public void OnReceived(ReadOnlySpan<byte> bytes)
    {
        if (_request is { } request && !bytes.IsEmpty) _cluster.OnAnswer(life.Machine, to!, _folder, request, RaftFormat.ReadAnswer(request.Kind, bytes));
    }
}
