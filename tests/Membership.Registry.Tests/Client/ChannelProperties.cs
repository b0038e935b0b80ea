using System.Collections;
using System.Net;
using System.Reflection;
using FsCheck;
using FsCheck.Fluent;
using Membership.Client;
using Membership.Registry.Tests.Handlers;

namespace Membership.Registry.Tests.Client;

/// <summary>The typed channel within a process and the channel of JSON over TCP give the same results.</summary>
[Trait("Category", "Extended")]
public sealed class ChannelProperties
{
    // The status describes one replica, and a repetition needs an outcome. The watch has its own part below.
    private static readonly MethodInfo[] Methods =
    [
        .. typeof(IMembership).GetMethods().Where(method => method.Name.EndsWith("Async", StringComparison.Ordinal))
            .Where(method => method.Name is not (nameof(IMembership.GetStatusAsync) or nameof(IMembership.RepeatAsync) or nameof(IMembership.WatchAsync)))
            .Where(method => method.Name is not nameof(IMembership.WatchPeersAsync))
            .OrderBy(method => method.ToString(), StringComparer.Ordinal),
    ];

    // These depend on the replica's clock, or on chance: sessions and the ids of join keys are random.
    private static readonly string[] Unsteady = ["RequestId", "Time", "Hash", "PreviousHash", "Token", "expires_at", "KeyId", "KeyIds", "key_id", "Key"];

    /// <summary>Each number picks a method of <see cref="IMembership"/> and its arguments, of which about every eighth is invalid.</summary>
    [Fact]
    public void Both_channels_agree_on_every_call() => Check.One(
        Config.QuickThrowOnFailure.WithMaxTest(Seed.Cases ?? 3).WithReplay((ulong)Seed.Value, 0x9E3779B97F4A7C15).WithQuietOnSuccess(true),
        Prop.ForAll(Arb.From(Gen.Choose(0, int.MaxValue).ArrayOf(600), Halves), seeds => CompareAsync(seeds).GetAwaiter().GetResult()));

    private static IEnumerable<int[]> Halves(int[] seeds) => seeds.Length < 2 ? [] : [seeds[(seeds.Length / 2)..], seeds[..(seeds.Length / 2)]];

    private static Task CompareAsync(int[] seeds) => Task.Run(async () =>
    {
        var both = await Task.WhenAll(RunAsync(Way.Remote, seeds), RunAsync(Way.Embedded, seeds));
        foreach (var (remote, embedded) in both[0].Zip(both[1])) Assert.True(remote == embedded, $"remote: {remote}\nembedded: {embedded}");
    });

    private static async Task<List<string>> RunAsync(Way way, int[] seeds)
    {
        await using var host = await ReplicaHost.StartAsync();
        await using var at = await Entrance.OpenAsync(host, way);
        await Wait.UntilAsync(() => host.Replica.Status is var status && status.StateVersion == status.NewestStateVersion, "the state version");
        var admin = at.Admin.As(ClientIdentity.AdminToken(RegistryClient.AdminToken));
        for (var i = 0; i < 5; i++) (await admin.RegisterNodeAsync(ArgumentPicker.KeyOf(i))).Require();
        foreach (var rule in new[] { JoinRule.Open, JoinRule.Invite, JoinRule.Approval })
            (await admin.CreateNetworkAsync(new() { Creator = new(1), Name = rule.ToText(), JoinRule = rule, Enterprise = true })).Require();

        var (results, keys, cursors) = (new List<string>(), new List<CreatedJoinKey>(), new List<PageCursor>());
        foreach (var seed in seeds)
        {
            var pick = new ArgumentPicker(seed, keys, cursors);
            var (method, client) = (pick.Any(Methods), pick.Any([.. Enumerable.Repeat(admin, 20), admin.As(ClientIdentity.Anonymous), admin.As(ClientIdentity.AdminToken(new('x', 257)))]));
            if (pick.Any(true, false, false, false) && pick.Text("ticket") is { } reason) client = client.WithAuditReason(reason);
            if (pick.Any([true, .. new bool[5]]) && pick.Text("zoë") is { Length: > 0 } person) client = client.OnBehalfOf(person);
            if (pick.Any([true, .. new bool[9]])) client = client.WithIdempotencyKey($"{seed}");
            results.Add($"{method.Name} with seed {seed}: {await DescribeAsync(() => CallAsync(client, method, pick))}");
        }

        await foreach (var item in admin.WatchAsync(0, new() { Max = 7 }))
        {
            results.Add(Describe(item));
            var records = (await admin.GetAuditAsync()).Require().Records;
            if (item.NextRevision > records.Last(record => record.Action != "request.recorded").Revision) break;
        }

        return results;

        async Task<object> CallAsync(IMembership client, MethodInfo method, ArgumentPicker pick)
        {
            var arguments = pick.For(method);
            dynamic running = method.Invoke(client, BindingFlags.DoNotWrapExceptions, null, arguments, null)!;
            object result = running is Task ? await running : await AsyncEnumerable.ToListAsync(running);
            var answer = result?.GetType().GetProperty("Answer")?.GetValue(result);
            if (answer is CreatedJoinKey key) keys.Add(key);
            if (answer?.GetType().GetProperty("Next")?.GetValue(answer) is PageCursor next) cursors.Add(next);
            return result!;
        }
    }

    private static async Task<string> DescribeAsync(Func<Task<object>> call)
    {
        try
        {
            return Describe(await call());
        }
        catch (MembershipRequestException e)
        {
            return e.Message;
        }
        catch (ArgumentException e)
        {
            return e.GetType().Name;
        }
    }

    private static string Describe(object? value) => value switch
    {
        null => "null",
        DateTimeOffset time => time.Ticks % TimeSpan.TicksPerSecond == 0 && time.Offset == TimeSpan.Zero ? "whole seconds" : "a fraction",
        uint number and > 1_000 and < int.MaxValue => $"a key id of {number.GetType().Name}",
        ReadOnlyMemory<byte> bytes => Convert.ToHexString(bytes.Span),
        string or Enum or TimeSpan or PageCursor or NodeId or NetworkId or PublicKey or IPNetwork or IConvertible => $"{value.GetType().Name} {value}",
        KeyValuePair<string, object> pair => $"{pair.Key}={Describe(pair.Key, pair.Value)}",
        IEnumerable<JoinKeyInfo> byRandomId => string.Join(", ", byRandomId.Select(Describe).Order(StringComparer.Ordinal)),
        IEnumerable items => $"{value.GetType().Name}[{string.Join(", ", items.Cast<object>().Select(Describe))}]",
        _ => $"{value.GetType().Name}({string.Join(", ", PropertiesOf(value).Select(part => $"{part.Name}={Describe(part.Name, part.GetValue(value))}"))})",
    };

    private static string Describe(string name, object? value) => Unsteady.Contains(name) ? value?.GetType().Name ?? "null" : Describe(value);

    // A property of the value's own type would have no end.
    private static IEnumerable<PropertyInfo> PropertiesOf(object value) =>
        value.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance).Where(part => part.PropertyType != value.GetType());
}
