using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Real;
using Membership.Benchmarks.Replicas;
using Npgsql;

namespace Membership.Benchmarks.Postgres;

/// <summary>A primary of PostgreSQL and two standbys on loopback, with TLS. A commit waits until the primary and one standby have flushed it.</summary>
internal sealed class PostgresGroup : IAsyncDisposable
{
    private const string User = "bench";

    // PostgreSQL refuses to run as root.
    private const string Nobody = "65534";

    private static readonly string[] Account = Environment.IsPrivilegedProcess
        ? ["setpriv", $"--reuid={Nobody}", $"--regid={Nobody}", "--clear-groups", "env", "HOME=/nonexistent"]
        : [];

    private readonly string _folder;
    private readonly int[] _ports = [.. LoopbackPorts.Take(3).Select(address => address.Port)];
    private readonly List<ChildProcess> _servers = [];

    private PostgresGroup(string folder) => _folder = folder;

    public int PrimaryPort => _ports[0];

    /// <summary>The main process of each server.</summary>
    public List<int> ProcessIds { get; } = [];

    /// <summary>The version of the server.</summary>
    public string Version { get; private set; } = "";

    /// <summary>Starts the servers with the data of a fleet. The programs of PostgreSQL must be on the path.</summary>
    public static async Task<PostgresGroup> StartAsync(Options options, CertificateFolder tls, Fleet fleet)
    {
        var group = new PostgresGroup(options.MakeFolder().FullName);
        try
        {
            await group.FoundAsync(tls, fleet);
            return group;
        }
        catch
        {
            await group.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns a pool whose connections prepare each statement once.</summary>
    public static NpgsqlDataSource Connect(int port, CertificateFolder tls, int poolSize) => NpgsqlDataSource.Create(new NpgsqlConnectionStringBuilder
    {
        Host = "127.0.0.1",
        Port = port,
        Username = User,
        Database = "postgres",
        SslMode = SslMode.VerifyCA,
        RootCertificate = tls.Authority,
        GssEncryptionMode = GssEncryptionMode.Disable,
        MaxPoolSize = poolSize,
        MaxAutoPrepare = 8,
        AutoPrepareMinUsages = 1,
        NoResetOnClose = true,
        Timeout = 60,
    });

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers) await server.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private static Task<string> RunAsync(params string[] command) => ChildProcess.RunAsync([.. Account, .. command]);

    private async Task FoundAsync(CertificateFolder tls, Fleet fleet)
    {
        File.Copy(tls.CertificateOf(ReplicaPlan.IdOf(0)), $"{_folder}/server.pem");
        File.Copy(tls.KeyOf(ReplicaPlan.IdOf(0)), $"{_folder}/server.key");
        if (Account.Length > 0) await ChildProcess.RunAsync("chown", "-R", Nobody, _folder);
        await RunAsync("initdb", "-D", $"{_folder}/0", "-U", User, "--auth=trust", "--no-sync", "--locale=C");
        await File.AppendAllTextAsync($"{_folder}/0/postgresql.conf", $"""
            listen_addresses = '127.0.0.1'
            unix_socket_directories = ''
            max_connections = 300
            shared_buffers = 1GB
            max_wal_size = 8GB
            ssl = on
            ssl_cert_file = '{_folder}/server.pem'
            ssl_key_file = '{_folder}/server.key'
            synchronous_commit = on
            synchronous_standby_names = 'ANY 1 (*)'

            """);
        await StartServerAsync(0);
        for (var standby = 1; standby < _ports.Length; standby++)
        {
            var primary = $"host=127.0.0.1 port={PrimaryPort} user={User} sslmode=require";
            await RunAsync("pg_basebackup", "-d", primary, "-D", $"{_folder}/{standby}", "--write-recovery-conf", "--checkpoint=fast");
            await StartServerAsync(standby);
        }

        await using var pool = Connect(PrimaryPort, tls, poolSize: 1);
        await using var connection = await pool.OpenConnectionAsync();
        await FillAsync(fleet);
        await Wait.ForAsync(
            async () =>
            {
                await using var standbys = new NpgsqlCommand("select count(*) from pg_stat_replication where sync_state = 'quorum'", connection);
                return (long)(await standbys.ExecuteScalarAsync())!;
            },
            count => count == _ports.Length - 1,
            "both standbys to count for commits");
        Version = $"PostgreSQL {connection.PostgreSqlVersion}";
    }

    // The rows are those of Fleet. The checkpoint keeps the writing of the first pages out of the turns.
    private async Task FillAsync(Fleet fleet)
    {
        using var schema = new StreamReader(typeof(PostgresGroup).Assembly.GetManifestResourceStream("schema.sql")!);
        await File.WriteAllTextAsync($"{_folder}/schema.sql", await schema.ReadToEndAsync() + $"""
            set session_replication_role = replica;
            insert into nodes values (1, null);
            insert into nodes select n + 1, now() + lease, lease
            from generate_series(1, {fleet.Nodes}) n, make_interval(secs => {Fleet.Lease.TotalSeconds}) lease;
            insert into networks select generate_series(1, {fleet.Networks}), 'open', true, 0;
            insert into members (network, node, role) select id, 1, 'owner' from networks;
            insert into members (network, node, role) select 1 + (n + i * {fleet.Stride}) % {fleet.Networks}, n + 1, 'member'
              from generate_series(1, {fleet.Nodes}) n, generate_series(0, {Fleet.NetworksOfNode - 1}) i order by n, i;
            vacuum (freeze, analyze);
            checkpoint;
            """);
        await ChildProcess.RunAsync(
            "psql", "-X", "-v", "ON_ERROR_STOP=1", "-h", "127.0.0.1", "-p", $"{PrimaryPort}", "-f", $"{_folder}/schema.sql", "postgres", User);
    }

    private async Task StartServerAsync(int index)
    {
        _servers.Add(BoundProgram.Start([.. Account, "postgres", "-D", $"{_folder}/{index}", "-p", $"{_ports[index]}"], signal: "QUIT"));
        ProcessIds.Add(await BoundProgram.ReadIdAsync(_servers[^1]));
        await Wait.ForAsync(
            async () =>
            {
                await using var probe = ChildProcess.Start(["pg_isready", "-h", "127.0.0.1", "-p", $"{_ports[index]}"]);
                return await probe.Exit;
            },
            exitCode => exitCode == 0,
            "PostgreSQL to accept connections");
    }
}
