using System.IO.Hashing;
using System.Text;

namespace Membership.Queries;

/// <summary>Finds out whether a stream resumes a list that a host has rendered differently, for example before a deployment.</summary>
/// <remarks>
/// A function cannot be compared, but its results can. The sample has three parts, each with the first peers of one remainder of the ids, and the cursor
/// has a hash of each part's JSON. No replica knows the former content of a changed peer. So a resumed stream compares the parts without a change, and
/// sends the other parts again. A full part also stands for later peers, so its hash covers the version of the rendering. Not thread-safe.
/// </remarks>
/// <param name="version">The version of the rendering.</param>
/// <param name="render">Returns the JSON of a peer.</param>
internal sealed class PeerSample(string version, Func<SharedPeer, byte[]> render)
{
    private const int Parts = 3;
    private const int PeersOfPart = 16;
    private const int HashBits = 16;

    private static readonly NodeId NotFull = new(uint.MaxValue);

    private readonly ulong _version = XxHash64.HashToUInt64(Encoding.UTF8.GetBytes(version));
    private readonly NodeId[] _lastOfPart = new NodeId[Parts];
    private List<SharedPeer>[]? _unhashed;
    private ulong _comparedBits;

    /// <summary>True after the first page of the stream.</summary>
    public bool IsTaken { get; private set; }

    /// <summary>The hashes for the cursor. Call <see cref="AgreesWith"/> first.</summary>
    public ulong Hashes { get; private set; }

    /// <summary>Brings the sample to the state of the view. Returns the nodes to send; null when the consumer needs a new list.</summary>
    /// <param name="view">The present peers.</param>
    /// <param name="shared">The shared work, at the state of the view.</param>
    /// <param name="changed">The nodes that may have changed since the cursor; null when the consumer gets a new list.</param>
    public Suspect[]? Follow(PeerView view, SharedPeers shared, Suspect[]? changed)
    {
        if (IsTaken && changed is not null && TouchedParts(view, changed) == 0) return changed;
        var parts = Take(view, shared);
        if (IsTaken || changed is null) return changed;

        var touched = TouchedParts(view, changed);
        var sent = new List<Suspect>(changed);
        var isVouchedFor = Array.TrueForAll(parts, peers => peers.Count < PeersOfPart);
        for (var part = 0; part < Parts; part++)
        {
            if ((touched & BitsOf(part)) != 0)
                sent.AddRange(parts[part].Select(static item => new Suspect(item.Peer.Node, IsOfNetwork: true) { IsKnown = true }));
            else if (parts[part].Count == PeersOfPart)
                isVouchedFor = true;
        }

        _comparedBits = ~touched;
        return isVouchedFor ? PeerSuspects.Merge(sent) : null;
    }

    /// <summary>Renders the sample if it has changed. Returns false when the cursor with which the stream has resumed is from another rendering.</summary>
    /// <remarks>The method runs the host's code, so call it outside the read of the state.</remarks>
    public bool AgreesWith(PeerCursor? cursor)
    {
        if (_unhashed is not { } parts) return true;
        Hashes = 0;
        for (var part = 0; part < Parts; part++) Hashes |= HashOf(parts[part]) & BitsOf(part);
        var differences = (Hashes ^ (cursor?.Sample ?? 0)) & _comparedBits;
        _unhashed = null;
        _comparedBits = 0;
        IsTaken = true;
        return differences == 0;
    }

    private static int PartOf(NodeId node) => (int)(node.Number % Parts);

    private static ulong BitsOf(int part) => (ulong)ushort.MaxValue << (HashBits * part);

    // Returns the bits of the parts that a changed node has entered, has left, or belongs to.
    private ulong TouchedParts(PeerView view, Suspect[] changed)
    {
        var bits = 0UL;
        foreach (var (node, _, _) in changed)
        {
            if (node <= _lastOfPart[PartOf(node)] && node != view.Selection.Node) bits |= BitsOf(PartOf(node));
        }

        return bits;
    }

    private List<SharedPeer>[] Take(PeerView view, SharedPeers shared)
    {
        List<SharedPeer>[] parts = [.. Enumerable.Range(0, Parts).Select(static _ => new List<SharedPeer>())];
        Array.Fill(_lastOfPart, NotFull);
        var missing = Parts * PeersOfPart;
        foreach (var (node, _, _) in shared.MembersAfter(view, after: default))
        {
            var peers = parts[PartOf(node)];
            if (peers.Count == PeersOfPart || shared.Find(view, node) is not { } peer) continue;
            peers.Add(peer);
            if (peers.Count == PeersOfPart) _lastOfPart[PartOf(node)] = node;
            if (--missing == 0) break;
        }

        return _unhashed = parts;
    }

    private ulong HashOf(List<SharedPeer> peers)
    {
        var hash = peers.Count == PeersOfPart ? _version : 0;
        foreach (var peer in peers) hash = XxHash64.HashToUInt64(render(peer), (long)(hash ^ peer.Peer.Node.Number));
        return hash;
    }
}
