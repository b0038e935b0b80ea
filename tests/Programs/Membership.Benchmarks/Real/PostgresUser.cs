using Npgsql;

namespace Membership.Benchmarks.Real;

/// <summary>A node that joins and leaves a network in turns, through an application that has a pool of connections to the primary of PostgreSQL.</summary>
internal sealed class PostgresUser(NpgsqlDataSource pool, int index) : IRealClient
{
    private const string Tags = "select (select tags from members where network = $1 and node = $2) from networks where id = $1";

    private bool _isMember;

    /// <summary>Creates a user. The node may be a member already, because earlier clients have used the same database.</summary>
    public static async Task<PostgresUser> CreateAsync(NpgsqlDataSource pool, int index)
    {
        var user = new PostgresUser(pool, index);
        user._isMember = await user.AskAsync(Tags) is string[];
        return user;
    }

    public async ValueTask<string?> ChangeAsync() =>
        await AskAsync((_isMember = !_isMember) ? "select join_network($1, $2)" : "select leave_network($1, $2)") is var code and not "ok" ? $"{code}" : null;

    public async ValueTask<string?> ReadAsync() => await AskAsync(Tags) is null ? "network_not_found" : null;

    public Task WatchAsync(int client, Action onChange) => throw new NotSupportedException("PostgreSQL has no watch that resumes.");

    public ValueTask DisposeAsync() => default;

    private async Task<object?> AskAsync(string statement)
    {
        await using var command = pool.CreateCommand(statement);
        command.Parameters.Add(new NpgsqlParameter<int> { TypedValue = NodeClient.NetworkOf(index).Value });
        command.Parameters.Add(new NpgsqlParameter<long> { TypedValue = index + 1 });
        return await command.ExecuteScalarAsync();
    }
}
