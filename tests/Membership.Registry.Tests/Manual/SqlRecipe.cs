using System.Data.Common;
using System.Reflection;
using Membership.Queries;
using Membership.Replication;
using Membership.State;

namespace Membership.Registry.Tests.Manual;

/// <summary>The subscriber of the manual's page about a SQL table. <c>Examples.targets</c> compiles it from the page.</summary>
internal static class SqlRecipe
{
    public const string Subscription = "members";

    private const string RowText = "network || ' ' || node || ' ' || role || ' ' || tags || CASE WHEN suspended THEN '!' ELSE '' END";

    private static readonly Type Recipe = typeof(SqlRecipe).Assembly.GetType("Examples.Of_sql.Program+MemberTable", throwOnError: true)!;
    private static readonly MethodInfo Copy = Recipe.GetMethod("CopyAsync", BindingFlags.NonPublic | BindingFlags.Instance)!;
    private static readonly MethodInfo MembersOf = Recipe.GetMethod("MembersOf", BindingFlags.NonPublic | BindingFlags.Static)!;

    public static ISubscriber Create(MembershipReplica replica, DbConnection database) => (ISubscriber)Activator.CreateInstance(Recipe, replica, database)!;

    /// <summary>Runs the subscriber on a state that is not that of a replica.</summary>
    public static Task CopyAsync(DbConnection database, MembershipState state, IReadOnlyList<Scope> changed)
    {
        var read = MembersOf.CreateDelegate<Func<Scope, IEnumerable<MemberAnswer>>>(new Viewer(state, Actor.Admin()));
        return (Task)Copy.Invoke(Create(null!, database), [read, changed, "history", 1L, CancellationToken.None])!;
    }

    /// <summary>Returns the rows that the table must have.</summary>
    public static SortedSet<string> RowsOf(MembershipState state)
    {
        var viewer = new Viewer(state, Actor.Admin());
        var rows = from network in viewer.ListNetworks().Items
                   where !network.Id.IsBackbone
                   from member in viewer.ListNodes(network.Id).Answer!.Items
                   select $"{network.Id} {member.Address.Node} {member.Role} {string.Join(' ', member.Tags)}{(member.IsSuspended ? "!" : "")}";
        return new(rows, StringComparer.Ordinal);
    }

    public static async Task<SortedSet<string>> ReadRowsAsync(DbConnection database) =>
        new(await database.QueryAsync($"SELECT {RowText} FROM members"), StringComparer.Ordinal);

    /// <summary>Runs statements on an open connection, and returns the first column of their result.</summary>
    public static async Task<List<string>> QueryAsync(this DbConnection database, string sql)
    {
        await using var command = database.CreateCommand();
        command.CommandText = sql;
        await using var reader = await command.ExecuteReaderAsync();
        List<string> column = [];
        while (await reader.ReadAsync()) column.Add($"{reader[0]}");
        return column;
    }
}
