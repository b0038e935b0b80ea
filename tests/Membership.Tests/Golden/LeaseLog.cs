using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using Membership.Queries;
using Membership.State;

namespace Membership.Tests.Golden;

/// <summary>A random log of state version 12 with renewals, outages, clock corrections and mass expiry. Its sweep is usually far behind.</summary>
/// <remarks>Release 0.8.0 recorded the golden file with this class, so it uses only that release's public API, and its logs must not change.</remarks>
internal sealed class LeaseLog(int seed)
{
    private const int Networks = 5;
    private const int Nodes = 40;
    private const int Entries = 150;

    private readonly Random _random = new(seed);
    private long _clock = 1_700_000_000_000;
    private ulong _sequence;
    private uint _lastNode;

    public MembershipStore Store { get; } = new(MembershipState.Founded(
        "leases", new() { ExpiredMax = 1 + (seed % 3), DeletedMembersMax = 1, RenewalWaitMaxMs = 90_000, HoldGapMinMs = 60_000 }));

    public IEnumerable<NodeId> RecentNodes => Enumerable.Range(0, Nodes).Select(age => new NodeId(_lastNode - (uint)age));

    /// <summary>Applies the log, and returns a hash of the digest, the size and the counts after each entry.</summary>
    public byte[] Run(Action<AppliedEntry>? afterEntry = null)
    {
        var version = new ArrayBufferWriter<byte>();
        EntryFormat.WriteStateVersion(version, 12);
        Store.Apply(1, term: 1, new(version.WrittenMemory));
        Apply(0, [.. Enumerable.Range(0, Nodes).Select(_ => Register())]);
        Apply(0, [.. RecentNodes.Take(Networks).Select(owner => Permissive.Network(owner, $"net-{owner}", enterprise: true))]);
        foreach (var node in RecentNodes) Apply(_random.Next(2), Lease(node));

        var seen = new StringBuilder();
        for (var i = 0; i < Entries; i++)
        {
            var applied = Apply(DrawStep(), [.. Enumerable.Range(0, _random.Next(4)).SelectMany(_ => Draw())]);
            var admin = new Viewer(Store.Current, Actor.Admin()).At(_clock + _random.Next(5_000));
            var members = Enumerable.Range(1, Networks).Select(id => admin.GetNetwork(new((ushort)id)).Answer?.Members);
            seen.AppendJoin(' ', Store.Summary.Digest, Store.Summary.Bytes, Store.Counts.Nodes, Store.Counts.Members, string.Join(',', members));
            afterEntry?.Invoke(applied);
            if (i % 30 != 29) continue;
            for (var added = 0; added < Nodes / 2; added++) Apply(_random.Next(2), [Register(), .. Lease(new(_lastNode))]);
        }

        return SHA256.HashData(Encoding.ASCII.GetBytes(seen.ToString()))[..16];
    }

    private long DrawStep() => _random.Next(60) switch
    {
        0 => 70_000,
        1 => 600_000,
        2 => -400_000,
        < 30 => _random.Next(5_000, 12_000),
        _ => _random.Next(3),
    };

    private Mutation[] Draw()
    {
        var (node, network) = (new NodeId(_lastNode - (uint)_random.Next(Nodes)), DrawNetwork());
        return _random.Next(200) switch
        {
            0 => [new DeleteNetwork(network)],
            < 5 => [new DeregisterNode(node)],
            < 10 => [new SetNodeEphemeral(node, 0)],
            < 20 => [new SetNetworkPolicy { Network = network, MaxMembers = (uint)_random.Next(40) }],
            < 30 => [new SetNodeExpiry(node, DrawLifetime())],
            < 40 => [new TransferOwnership(network, node)],
            < 50 => [new RunTransaction([new(new RenewNode(node)), new(new LeaveNetwork(node, network))])],
            < 80 => [new LeaveNetwork(node, network)],
            < 110 => [Register(), new JoinNetwork(new(_lastNode), network)],
            < 130 => Lease(node),
            _ => [new RenewNode(node)],
        };
    }

    private Mutation[] Lease(NodeId node) =>
    [
        new JoinNetwork(node, DrawNetwork()), new SetNodeEphemeral(node, 30), new JoinNetwork(node, DrawNetwork()), new JoinNetwork(node, DrawNetwork()),
        new SetMemberExpiry(DrawNetwork(), node, DrawLifetime()),
    ];

    private RegisterNode Register() => new(new([.. BitConverter.GetBytes(++_lastNode), .. new byte[28]]));

    private NetworkId DrawNetwork() => new((ushort)_random.Next(1, Networks + 1));

    private TimeSpan DrawLifetime() => TimeSpan.FromSeconds(_random.Next(20, 120));

    private AppliedEntry Apply(long stepMs, Mutation[] mutations)
    {
        var entry = new ArrayBufferWriter<byte>();
        var proposals = mutations.Select(mutation => new Proposal(new(1, ++_sequence), default, Actor.Admin(), mutation) { Settled = _sequence - 1 });
        EntryFormat.Write(entry, _clock += stepMs, [.. proposals.Select(proposal => (ReadOnlyMemory<byte>)proposal.Encode())]);
        return Store.Apply(Store.AppliedIndex + 1, term: 1, new(entry.WrittenMemory));
    }
}
