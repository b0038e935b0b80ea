using Membership.Benchmarks.Etcd;
using Membership.Benchmarks.Infrastructure;

namespace Membership.Benchmarks.Connected;

/// <summary>Members of etcd that notify each watch every 10 s, as a peer stream does.</summary>
internal sealed class EtcdServers(EtcdGroup members) : IConnectedServers
{
    private static readonly string Notifications =
        $"--{(Version.Parse(EtcdGroup.Version["etcd ".Length..]) < new Version(3, 6) ? "experimental-" : "")}watch-progress-notify-interval=10s";

    public int[] ClientPorts => members.ClientPorts;

    public int[] ProcessIds => members.ProcessIds;

    public static async Task<EtcdServers> StartAsync(Options options, CertificateFolder tls)
    {
        var members = new EtcdGroup(options.Voters, options.MakeFolder(), new(tls)) { Prefix = Cores.OfServers };
        await members.StartMembersAsync(Notifications);
        return new(members);
    }

    public async Task<int> LeaderAsync() => Array.IndexOf(ClientPorts, await members.LeaderPortAsync());

    public Task<string> AddGroupAsync() => Task.FromResult("");

    public async Task<Func<Task>> AddMemberAsync(int group)
    {
        var key = $"{ConnectedEtcdClient.PrefixOf(group)}guest";
        var admin = await members.ConnectAsync();
        await admin.CreateAsync(key);
        return async () =>
        {
            using (admin) await admin.DeleteAsync(key);
        };
    }

    public Task CrashAsync(int server) => members.StopAsync(members.Ids[server]);

    public Task StartAsync(int server) => members.StartMemberAsync(server, Notifications);

    public ValueTask DisposeAsync() => members.DisposeAsync();
}
