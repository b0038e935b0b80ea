using System.Net.Sockets;
using System.Threading.Channels;
using Membership.Client;

namespace Membership.Registry.Tests.Machines;

/// <summary>
/// One machine's link carries a fraction of its network's changes. The test counts bytes on real sockets, while the machine's timers stand still.
/// </summary>
public sealed class SlowLinkSimulation : IAsyncLifetime
{
    // The bound of machine-protocol.md, and this link's own buffers.
    private const int BytesBeforeLossMax = (256 + 64) << 10;
    private const int BytesPerStep = 48 << 10;
    private const int ChangesPerStep = 20;
    private const int ValueBytes = 8_000;
    private const int Members = 80;
    private const string Status = "status";

    private readonly MachineWorld _world = new();
    private readonly List<NodeId> _members = [];

    public static TheoryData<int> MoreSeeds => [.. Enumerable.Range(2, 6)];

    private IMembership Admin => _world.Admin;

    public async ValueTask InitializeAsync()
    {
        await _world.StartAsync();
        (await Admin.DeclareValueAsync(new(Status) { Readers = ValueAccess.Peers })).Require();
        for (var i = 0; i < Members; i++)
        {
            using var key = Handlers.TestNode.NewKey();
            var adding = new Transaction();
            var node = adding.RegisterNewNode(key.PublicKey);
            adding.SetMember(_world.Network, node, Role.Member).SetMemberTags(_world.Network, node, ["seen"]);
            adding.SetValue(node, Status, new string('x', ValueBytes));
            _members.Add((await Admin.RunTransactionAsync(adding)).Require().IdOf(node));
        }
    }

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Fact]
    public Task Each_loss_arrives_within_the_bound_and_each_list_completes() => PlayAsync(new(1));

    [Theory]
    [Trait("Category", "Extended")]
    [MemberData(nameof(MoreSeeds))]
    public Task The_same_holds_for_more_seeds(int seed) => PlayAsync(new(seed));

    [Fact]
    public async Task A_declaration_a_rule_and_a_second_network_send_only_the_peers_that_they_change()
    {
        using var key = Handlers.TestNode.NewKey();
        using var link = new Link();
        await using var machine = await StartAsync(key, link);
        link.Allow(int.MaxValue / 2);
        await Wait.UntilAsync(() => machine.Current.IsCurrent, "the list");
        var (before, node) = (link.Bytes, machine.Current.Node!.Value);

        var change = new Transaction().SetValue(_members[0], "late", "revealed").DeclareValue(new("late") { Readers = ValueAccess.Peers });
        change.DeclareValue(new("cursor") { Quiet = true }).SetMember(change.CreateNetwork(new() { Name = "second", Enterprise = true }), node, Role.Member);
        (await Admin.RunTransactionAsync(change.SetPeerRules(_world.Network, new(new TagPair("seen", "*"))))).Require();

        await Wait.UntilAsync(() => machine.Current is { IsCurrent: true, Networks.Length: 2, Peers.Count: Members }, "the changes");
        Assert.Contains("revealed", machine.Current.Peers[_members[0]].GetRawText(), StringComparison.Ordinal);
        Assert.InRange(link.Bytes - before, ValueBytes, 2 * ValueBytes);
    }

    private async Task<MachineClient> StartAsync(Protocol.Signing.NodeKey key, Link link) => new(key, new()
    {
        Hosts = [new(_world.Service.Address, MachineWorld.AllRoutes)],
        JoinKey = (await Admin.CreateJoinKeyAsync(_world.Network, new() { Enrols = true })).Require().Key,
        Handler = link,
        TimeProvider = new MachineTime(_world),
    });

    private async Task PlayAsync(Random random)
    {
        using var key = Handlers.TestNode.NewKey();
        using var link = new Link();
        await using var machine = await StartAsync(key, link);
        await CarryUntilAsync(() => machine.Current.Peers.Count >= Members, bytesMax: 2 * Members * ValueBytes);

        var range = 0;
        foreach (var loss in Enumerable.Range(0, 8).Select(static i => i % 4).OrderBy(_ => random.Next()))
        {
            // A new range starts a new list, which the loss must overtake.
            if (random.Next(2) == 0)
            {
                (await Admin.SetAddressRangeAsync(System.Net.IPNetwork.Parse($"10.{++range}.0.0/16"))).Require();
                await CarryUntilAsync(() => !machine.Current.IsCurrent, BytesBeforeLossMax);
            }

            var victim = _members[random.Next(_members.Count)];
            _members.Remove(victim);
            await RevokeAsync(victim, loss);
            await CarryUntilAsync(() => !machine.Current.Peers.ContainsKey(victim), BytesBeforeLossMax);
            await CarryUntilAsync(() => machine.Current.IsCurrent, bytesMax: 2 * Members * ValueBytes);
            Assert.Subset(machine.Current.Peers.Keys.ToHashSet(), _members.ToHashSet());
        }

        link.Allow(int.MaxValue / 2);
        var values = (await Admin.GetPeersAsync(new(machine.Current.Node!.Value) { Values = [Status] })).Require().Select(peer => $"{peer.ValueOf(Status)}");
        await Wait.UntilAsync(() => values.SequenceEqual(machine.Current.Peers.Values.Select(StatusIn)), "the latest values");

        async Task CarryUntilAsync(Func<bool> isDone, int bytesMax)
        {
            for (var start = link.Bytes; !isDone();)
            {
                Assert.InRange(link.Bytes - start, 0, bytesMax);
                var changes = random.GetItems([.. _members], ChangesPerStep).Select(node => (node, Text: random.GetHexString(ValueBytes))).ToList();
                await Task.WhenAll(changes.Select(async change => (await Admin.SetValueAsync(change.node, Status, change.Text)).Require()));
                link.Allow(BytesPerStep);
                await Wait.UntilAsync(() => link.IsWaiting, "the link to be used up");
            }
        }

        static string StatusIn(System.Text.Json.JsonElement peer) => peer.GetProperty("values").TryGetProperty(Status, out var text) ? $"{text}" : "";
    }

    private async Task RevokeAsync(NodeId victim, int loss)
    {
        var network = _world.Network;
        var change = loss switch
        {
            0 => new Transaction().KickMember(network, victim),
            1 => new Transaction().SetMemberSuspended(network, victim, suspended: true),
            2 => new Transaction().SetMemberTags(network, victim, []).SetPeerRules(network, new(new TagPair("seen", "*"))),
            _ => new Transaction().SetMemberExpiry(network, victim, TimeSpan.FromSeconds(1)),
        };
        (await Admin.RunTransactionAsync(change)).Require();
        _world.Clock.Advance(TimeSpan.FromSeconds(2));
    }

    /// <summary>Lets the machine read only as much of its stream as the test allows.</summary>
    private sealed class Link() : DelegatingHandler(new SocketsHttpHandler { UseProxy = false, ConnectCallback = ConnectAsync })
    {
        private readonly Channel<int> _allowances = Channel.CreateUnbounded<int>();
        private int _allowed;
        private int _bytes;
        private int _waitsAt = -1;

        public int Bytes => Volatile.Read(ref _bytes);

        public bool IsWaiting => Volatile.Read(ref _waitsAt) == Volatile.Read(ref _allowed);

        public void Allow(int bytes) => _allowances.Writer.TryWrite(Interlocked.Add(ref _allowed, bytes));

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            if (request.Method != HttpMethod.Get) return response;
            var body = new Body(this, await response.Content.ReadAsStreamAsync(cancellationToken));
            response.Content = new StreamContent(body) { Headers = { ContentType = response.Content.Headers.ContentType } };
            return response;
        }

        private static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancel)
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 32 << 10 };
            await socket.ConnectAsync(context.DnsEndPoint, cancel);
            return new NetworkStream(socket, ownsSocket: true);
        }

        private sealed class Body(Link link, Stream inner) : MemoryStream
        {
            public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
            {
                while (link.Bytes == Volatile.Read(ref link._allowed))
                {
                    Volatile.Write(ref link._waitsAt, link.Bytes);
                    await link._allowances.Reader.ReadAsync(cancellationToken);
                }

                var count = await inner.ReadAsync(buffer[..Math.Min(buffer.Length, link._allowed - link.Bytes)], cancellationToken);
                Interlocked.Add(ref link._bytes, count);
                return count;
            }

            protected override void Dispose(bool disposing)
            {
                inner.Dispose();
                base.Dispose(disposing);
            }
        }
    }
}
