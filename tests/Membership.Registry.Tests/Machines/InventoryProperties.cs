using System.Collections.Concurrent;
using System.Net;
using Membership.Client;
using Membership.Replication.Offline;
using Membership.Web;

namespace Membership.Registry.Tests.Machines;

/// <summary>Random histories of a fleet on three hosts whose options differ. The ranges are small, so that addresses run out and are shared.</summary>
public sealed class InventoryProperties(ITestOutputHelper output)
{
    private const string FormerRange = "10.8.0.0/24";
    private const int Steps = 60;

    public enum Origin
    {
        NewRegistry,
        FormerReleaseWithOneRange,
        FormerReleaseWithThreeRanges,
    }

    [Theory]
    [InlineData(Origin.NewRegistry)]
    [InlineData(Origin.FormerReleaseWithOneRange)]
    [InlineData(Origin.FormerReleaseWithThreeRanges)]
    public async Task An_address_means_one_machine_and_a_name_one_member(Origin origin)
    {
        output.WriteLine(Seed.Repeat(typeof(InventoryProperties)));
        for (var run = 0; run < (Seed.Cases ?? 1); run++)
        {
            await using var world = new InventoryWorld(HostsOf(origin));
            await new History(world, new(Seed.Value + (run * 1000) + (int)origin), output).RunAsync(origin);
        }
    }

    private static MachineRouteOptions[] HostsOf(Origin origin) => origin switch
    {
        Origin.NewRegistry => [InventoryWorld.Serving("10.1.0.0/29"), InventoryWorld.Serving("fd00::/125"), new() { AddressValue = "other.number" }],
        Origin.FormerReleaseWithOneRange => [.. Enumerable.Repeat(FormerRange, 3).Select(InventoryWorld.Serving)],
        _ => [InventoryWorld.Serving(FormerRange), InventoryWorld.Serving("10.9.0.0/24"), new()],
    };

    private sealed class History(InventoryWorld world, Random random, ITestOutputHelper output)
    {
        private const int Machines = 9;

        private static readonly string?[] HostNames = ["web", "WEB.example.com", "web-7", "42", "wéb", "-", new('x', 200), null];
        private static readonly string[] Names = ["web", "db", "web-7", "machine-42"];
        private static readonly string[] Ranges = ["10.1.0.0/29", "10.1.0.0/28", "10.2.0.0/29", "10.1.0.0/30", "fd00::/125"];

        private readonly ConcurrentQueue<string> _duplicates = [];
        private readonly List<NetworkId> _networks = [];
        private Dictionary<(NetworkId Network, NodeId Node), MemberInfo> _known = [];
        private (Backup File, Dictionary<(NetworkId, NodeId), MemberInfo> Known)? _backup;
        private int _calls;

        // The number of calls depends on how often a wait polls, so they must not draw from the seeded sequence.
        private IMembership Admin => world.AdminAt(_calls++ % 3);

        public async Task RunAsync(Origin origin)
        {
            await (origin is Origin.NewRegistry ? BeginAsync() : UpgradeAsync(origin));
            Func<Task>[] onFleet = [EnrolAsync, EnrolAsync, EnrolAsync, EnrolAsync, ChangeRangeAsync, BackUpOrRestoreAsync];
            Func<MemberInfo, Task>[] onMember = [ApproveAsync, ApproveAsync, AddAsync, AddAsync, AddAsync, KickAsync, RenameAsync, SetAsync, RemoveAsync];
            for (var step = 0; step < Steps; step++)
            {
                var choice = random.Next(onFleet.Length + (_known.Count == 0 ? 0 : onMember.Length));
                output.WriteLine($"{step}: {(choice < onFleet.Length ? onFleet[choice].Method : onMember[choice - onFleet.Length].Method).Name}");
                await (choice < onFleet.Length ? onFleet[choice]() : onMember[choice - onFleet.Length](Pick([.. _known.Values])));
                await CheckAsync();
            }
        }

        private static IEnumerable<(string Address, NodeId Node)> AddressesIn(MachineState state)
        {
            var peers = state.Peers.SelectMany(static peer => peer.Value.GetProperty("networks").EnumerateArray().Select(json => (peer.Key, json)));
            foreach (var (node, json) in peers)
            {
                if (json.TryGetProperty("address", out var address)) yield return (address.GetString()!, node);
            }

            foreach (var own in state.Networks.Where(static own => own.Address is not null)) yield return ($"{own.Address}", state.Node!.Value);
        }

        private T Pick<T>(IReadOnlyList<T> items) => items[random.Next(items.Count)];

        private async Task BeginAsync()
        {
            await world.StartAsync();
            foreach (var name in new[] { "red", "blue", "green" }) _networks.Add(await world.AddNetworkAsync(name));
        }

        private async Task UpgradeAsync(Origin origin)
        {
            await world.StartAsync(InventoryWorld.FormerFleet);
            _networks.AddRange(await Admin.EnumerateNetworksAsync().Select(static one => one.Network).Where(static id => !id.IsBackbone).ToListAsync());
            for (var machine = 0; machine < 6; machine++) await RunAsync(machine, joinKey: null);
            for (var machine = 0; machine < 6; machine++) await world.SeeAsync(machine, static state => state.IsCurrent);
            if (origin is Origin.FormerReleaseWithThreeRanges) Assert.Equal(0u, (await Admin.SetAddressRangeAsync(IPNetwork.Parse(FormerRange))).Require());
            await Wait.ForAsync(() => Admin.GetAddressRangeAsync(), static range => range.Require().IsStored, "the stored range");

            await CheckAsync();
            string?[] served = ["10.8.0.1", "10.8.0.2", "10.8.0.3", "10.8.0.1", "10.8.0.2", "10.8.0.3", null];
            Assert.Equal(served, _known.Values.Select(static member => member.IpAddress));
        }

        private async Task RunAsync(int machine, string? joinKey)
        {
            var client = await world.RunAsync(machine, joinKey, Pick(HostNames), host: random.Next(3));
            _ = Task.Run(async () =>
            {
                await foreach (var state in client.ReadChangesAsync())
                {
                    if (AddressesIn(state).Distinct().CountBy(static one => one.Address).Any(static one => one.Value > 1)) _duplicates.Enqueue(state.ToJson());
                }
            });
        }

        private async Task EnrolAsync()
        {
            var (machine, network) = (random.Next(Machines), Pick(_networks));
            _ = await Admin.LiftRemovalAsync(network, InventoryWorld.KeyOf(machine));
            await RunAsync(machine, await world.CreateKeyAsync(network, new() { RequiresApproval = random.Next(3) == 0 }));
            await world.SeeAsync(machine, state => state.IsCurrent && state.Networks.Any(own => own.Network == network));
        }

        private async Task ApproveAsync(MemberInfo any)
        {
            var member = _known.Values.FirstOrDefault(static one => one.AwaitsApproval) ?? any;
            (await Admin.ApproveMemberAsync(member.Address.Network, member.Node)).Require();
        }

        private async Task AddAsync(MemberInfo member) => (await Admin.SetMemberAsync(Pick(_networks), member.Node, Role.Member)).Require();

        // The agent restarts without its join key, which may not have been presented yet.
        private async Task KickAsync(MemberInfo member)
        {
            await RunAsync(await MachineOfAsync(member.Node), joinKey: null);
            (await Admin.KickMemberAsync(member.Address.Network, member.Node)).Require();
        }

        private async Task RenameAsync(MemberInfo member)
        {
            var name = Pick(Names);
            if ((await Admin.RenameMemberAsync(member.Address.Network, member.Node, name)).IsDone) Expect(member with { Name = name });
        }

        private async Task SetAsync(MemberInfo member)
        {
            var valueName = (await Admin.GetAddressRangeAsync()).Require().ValueName;
            if (Pick([.. _known.Values]).IpAddress is not { } address) return;
            var outcome = await Admin.SetValueAsync(Scope.Of(member.Address.Network, member.Node), valueName, address);
            if (outcome.IsDone) Expect(member with { IpAddress = address });
        }

        private async Task RemoveAsync(MemberInfo member)
        {
            _ = await Admin.RemoveValueAsync(Scope.Of(member.Address.Network, member.Node), (await Admin.GetAddressRangeAsync()).Require().ValueName);
            Expect(member with { IpAddress = null });
        }

        private async Task ChangeRangeAsync()
        {
            var range = IPNetwork.Parse(Pick(Ranges));
            if (!(await Admin.SetAddressRangeAsync(range)).IsDone) return;
            foreach (var member in _known.Values.Where(member => member.IpAddress is { } address && !IsUsable(IPAddress.Parse(address))).ToList())
                Expect(member with { IpAddress = null });

            // The last address of a range is not.
            bool IsUsable(IPAddress address) =>
                range.Contains(address) && (address.GetAddressBytes()[^1] + 1) % (1 << (BitsOf(address) - range.PrefixLength)) != 0;

            static int BitsOf(IPAddress address) => address.GetAddressBytes().Length * 8;
        }

        private async Task BackUpOrRestoreAsync()
        {
            if (_backup is not var (file, known))
            {
                _backup = (await world.BackUpAsync(), new(_known));
                return;
            }

            await world.StartAsync(file);
            (_known, _backup) = (known, null);
            foreach (var machine in world.Machines.ToList()) await RunAsync(machine, joinKey: null);
        }

        private void Expect(MemberInfo member) => _known[(member.Address.Network, member.Node)] = member;

        private async Task<int> MachineOfAsync(NodeId node)
        {
            var key = (await Admin.GetNodeAsync(node)).Require().PublicKey;
            return world.Machines.Single(machine => InventoryWorld.KeyOf(machine) == key);
        }

        private async Task CheckAsync()
        {
            await Wait.ForAsync(FindLaggardAsync, static laggard => laggard is null, "the machines to agree with the registry", () => world.Log.Text);
            Assert.Empty(_duplicates);

            var members = await ReadMembersAsync();
            foreach (var (key, member) in members.Where(member => _known.ContainsKey(member.Key)))
            {
                Assert.Equal(_known[key].IpAddress ?? member.IpAddress, member.IpAddress);
                Assert.Equal(_known[key].Name ?? member.Name, member.Name);
            }

            var named = members.Values.Where(static member => member.Name is not null).ToList();
            Assert.Distinct(named.Select(static member => (member.Address.Network, member.Name)));
            Assert.All(named, static member => Assert.Matches("^(?![0-9]+$)[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$", member.Name));

            var ranges = await Task.WhenAll(Enumerable.Range(0, 3).Select(async host => (await world.AdminAt(host).GetAddressRangeAsync()).Require()));
            Assert.Single(ranges.Select(static range => (range.Range, range.ValueName)).Distinct());
            _known = members;
        }

        private async Task<Dictionary<(NetworkId Network, NodeId Node), MemberInfo>> ReadMembersAsync()
        {
            List<MemberInfo> members = [];
            foreach (var network in _networks) members.AddRange(await world.MembersAsync(network));
            return members.ToDictionary(static member => (member.Address.Network, member.Node));
        }

        // A machine has exactly its own addresses, also where it waits, and those of its peers, except any that it would see twice.
        private async Task<string?> FindLaggardAsync()
        {
            var all = (await ReadMembersAsync()).Values;
            var members = all.Where(static member => member.Status is MemberStatus.Active).ToList();
            foreach (var own in members.GroupBy(static member => member.Node))
            {
                var state = world[await MachineOfAsync(own.Key)].Current;
                var peers = members.Where(peer => own.Any(one => one.Address.Network == peer.Address.Network));
                var visible = peers.Concat(all.Where(member => member.Node == own.Key)).Where(static member => member.IpAddress is not null);
                var expected = visible.Select(static peer => (peer.IpAddress!, peer.Node)).ToHashSet();
                var sent = state.IsCurrent ? AddressesIn(state).ToHashSet() : null;
                var hasOwn = own.All(one => one.IpAddress is null || sent?.Contains((one.IpAddress, own.Key)) is true);
                var hasAll = sent?.Select(static one => one.Address).ToHashSet().SetEquals(expected.Select(static one => one.Item1)) is true;
                if (!hasOwn || !hasAll || !sent!.IsSubsetOf(expected)) return $"{string.Join(", ", expected)} at {state.Failure?.Message} {state.ToJson()}";
            }

            return null;
        }
    }
}
