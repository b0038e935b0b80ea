using Npgsql;

namespace Membership.Benchmarks.Real;

/// <summary>A caller in an application that has a pool of connections to the primary of PostgreSQL.</summary>
internal sealed class PostgresUser(Func<NpgsqlDataSource> pool, FleetShare share) : IRealClient
{
    private const string Tags = """
        select tags from members join nodes on id = node where network = $1 and node = $2 and (expires_at is null or expires_at > now())
        """;

    private const string Renewal = "update nodes set expires_at = now() + lifetime where id = $1 and expires_at > now() returning expires_at";

    /// <summary>Creates a caller. Earlier callers may have left its own node in the network that it joins first.</summary>
    public static async Task<PostgresUser> CreateAsync(Func<NpgsqlDataSource> pool, FleetShare share)
    {
        var user = new PostgresUser(pool, share);
        await user.AskAsync("select leave_network($1, $2)", share.ChangedNetworkOf(share.OwnNode), share.OwnNode);
        return user;
    }

    public async ValueTask<string?> ChangeAsync()
    {
        var (node, network, joins) = share.DrawChange();
        var code = await AskAsync(joins ? "select join_network($1, $2)" : "select leave_network($1, $2)", network, node);
        return code is "ok" ? null : $"{code}";
    }

    public async ValueTask<string?> RenewAsync() => await AskAsync(Renewal, network: null, share.DrawNode()) is null ? "node_not_found" : null;

    public async ValueTask<string?> ReadAsync()
    {
        var (node, network, _) = share.DrawMembership();
        return await AskAsync(Tags, network, node) is null ? "not_a_member" : null;
    }

    public Task WatchAsync(int node, Action onChange) => throw new NotSupportedException("PostgreSQL has no watch that resumes.");

    public ValueTask DisposeAsync() => default;

    private async Task<object?> AskAsync(string statement, NetworkId? network, int node)
    {
        await using var command = pool().CreateCommand(statement);
        if (network is { } id) command.Parameters.Add(new NpgsqlParameter<int> { TypedValue = id.Value });
        command.Parameters.Add(new NpgsqlParameter<long> { TypedValue = Fleet.IdOf(node).Value });
        return await command.ExecuteScalarAsync();
    }
}
