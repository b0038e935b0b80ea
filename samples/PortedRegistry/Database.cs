using System.Text.Json;
using Membership;
using Microsoft.Data.Sqlite;

namespace PortedRegistry;

/// <summary>The registry's own tables, which all replicas share. They hold no copy of keys or members, so they cannot contradict the library.</summary>
internal sealed class Database(string source)
{
    private const string Schema = """
        CREATE TABLE IF NOT EXISTS nodes (id INTEGER PRIMARY KEY, listen_addr TEXT NOT NULL);
        CREATE TABLE IF NOT EXISTS audit (id TEXT PRIMARY KEY, time INTEGER NOT NULL, action TEXT NOT NULL, attributes TEXT NOT NULL);
        """;

    private volatile bool _hasTables;

    public Task SetAddressAsync(NodeId node, string address, CancellationToken cancel) =>
        RunAsync("INSERT INTO nodes VALUES (@p0, @p1) ON CONFLICT DO UPDATE SET listen_addr = @p1", [node.Value, address], cancel);

    public async Task<string?> FindAddressAsync(NodeId node, CancellationToken cancel) =>
        (string?)(await RunAsync("SELECT listen_addr FROM nodes WHERE id = @p0", [node.Value], cancel)).SingleOrDefault();

    public async Task<IEnumerable<NodeId>> ListNodesAsync(CancellationToken cancel) =>
        (await RunAsync("SELECT id FROM nodes", [], cancel)).Select(id => new NodeId((uint)(long)id));

    public Task RemoveAsync(NodeId node, CancellationToken cancel) => RunAsync("DELETE FROM nodes WHERE id = @p0", [node.Value], cancel);

    // An event that comes again after a failover has the same id.
    public Task AuditAsync(Delivery delivery, CancellationToken cancel) => RunAsync(
        "INSERT INTO audit VALUES (@p0, @p1, @p2, @p3) ON CONFLICT DO NOTHING",
        [delivery.Id, delivery.Applied.Time, delivery.Event.Action, JsonSerializer.Serialize(delivery.Event.ReadAttributes())],
        cancel);

    // Returns the first column of the result.
    private async Task<List<object>> RunAsync(string sql, object[] values, CancellationToken cancel)
    {
        await using var connection = new SqliteConnection(source);
        await connection.OpenAsync(cancel);
        await using var command = new SqliteCommand(_hasTables ? sql : Schema + sql, connection);
        foreach (var (i, value) in values.Index()) command.Parameters.AddWithValue($"@p{i}", value);
        await using var reader = await command.ExecuteReaderAsync(cancel);
        _hasTables = true;

        List<object> column = [];
        while (await reader.ReadAsync(cancel)) column.Add(reader[0]);
        return column;
    }
}
