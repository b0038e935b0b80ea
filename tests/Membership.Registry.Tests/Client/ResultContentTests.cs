using System.Collections.Immutable;
using System.Net;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Membership.Client;
using Membership.Events;
using Membership.Queries;
using Membership.Testing;
using MemberInfo = Membership.Client.MemberInfo;

namespace Membership.Registry.Tests.Client;

/// <summary>Every result type compares by content and prints it. The types are found by reflection, so new ones are covered automatically.</summary>
public sealed class ResultContentTests
{
    private static readonly Type[] Exported = [.. new[] { typeof(NodeId), typeof(NodeInfo), typeof(IMembership) }.SelectMany(t => t.Assembly.ExportedTypes)];
    private static readonly Type[] ResultTypes = FindResultTypes();

    [Fact]
    public void The_search_finds_outcomes_pages_and_events() => Assert.Superset(
        new HashSet<Type> { typeof(Done<ImmutableArray<Peer>>), typeof(Rejected<NodeInfo>), typeof(ListPage<MemberInfo>), typeof(MemberKicked) },
        ResultTypes.ToHashSet());

    [Fact]
    public void Results_with_the_same_content_are_equal() => Assert.All(ResultTypes, type =>
    {
        var (first, second) = (Example(type, 1)!, Example(type, 1)!);
        Assert.True(first.Equals(second));
        Assert.Equal(first.GetHashCode(), second.GetHashCode());
        Assert.False(first.Equals(null));
    });

    [Fact]
    public void Results_that_differ_in_one_field_are_unequal() => Assert.All(ResultTypes.Where(type => !type.IsValueType), type =>
    {
        foreach (var field in FieldsOf(type).Where(IsCompared))
        {
            var changed = Example(type, 1)!;
            field.SetValue(changed, Example(field.FieldType, 2));
            Assert.False(changed.Equals(Example(type, 1)), field.Name);
        }
    });

    [Fact]
    public void Results_print_contents_instead_of_type_names() =>
        Assert.All(ResultTypes, type => Assert.DoesNotMatch(@"System\.|Membership\.|`", Example(type, 1)!.ToString()));

    [Fact]
    public void Printing_keeps_the_record_format_and_truncates_long_lists()
    {
        Assert.Equal(
            "MemberTagsChanged { Action = member_tags.changed, Network = 1, Target = 2, Tags = [db, web], OldTags =  }",
            new MemberTagsChanged(new(1), new(2), ["db", "web"]).ToString());
        Assert.EndsWith("31, 32, ... 68 more], Next =  }", new ListPage<int>([.. Enumerable.Range(1, 100)], null).ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Lists_do_not_print_join_keys_or_the_contents_of_values()
    {
        var value = new StoredValue(new NodeId(1), "password", "hunter2", 1);
        var peer = new Peer(new(1), default, [], [value]);
        object[] results =
        [
            peer, new PeerUpdate(1, true, [peer], [], ""), new ListPage<StoredValue>([value], null), new PresentState(1, 1, [], []) { Values = [value] },
            ClientOutcome.Done(ImmutableArray.Create(peer)), new TransactionResult([new CreatedJoinKey(new(1), 1, "hunter2")]),
        ];
        Assert.All(results, result => Assert.DoesNotContain("hunter2", result.ToString(), StringComparison.Ordinal));
    }

    [Fact]
    public void An_uninitialized_list_does_not_throw()
    {
        var tags = new MemberTags(new(1), new(2), default);
        Assert.Equal(2, new HashSet<MemberTags> { tags, tags with { }, tags with { Tags = ["db"] } }.Count);
        Assert.Equal("MemberTags { Network = 1, Target = 2, Tags = [] }", tags.ToString());
    }

    [Fact]
    public void A_dry_run_is_not_equal_to_a_transaction() => Assert.False(new TransactionResult([]).Equals(new DryRunResult([], [])));

    [Fact]
    public async Task Replicas_return_equal_results_and_separate_writes_stay_unequal()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(3);
        var (leader, follower, node) = (cluster.Leader.Client, cluster.Followers[0].Client, (await cluster.AddNodeAsync()).Id);
        var network = (await leader.CreateNetworkAsync(new() { Creator = node, Name = "ops", JoinRule = JoinRule.Open })).Require().Network;
        var tagged = await leader.SetMemberTagsAsync(network, node, ["web"]);

        Assert.Equal(await leader.GetNodeAsync(node), await follower.GetNodeAsync(node));
        Assert.Equal(await leader.ListNodesAsync(network), await follower.ListNodesAsync(network));
        Assert.Equal(await leader.WatchAsync(tagged.Revision).FirstAsync(), await follower.WatchAsync(tagged.Revision).FirstAsync());
        Assert.NotEqual(await leader.JoinNetworkAsync(node, network), await leader.JoinNetworkAsync(node, network));
    }

    [Fact]
    public void A_member_has_its_node_without_a_new_JSON_property()
    {
        var member = new MemberInfo(new(new(1), new(7)), Role.Member, [], false, default);
        Assert.Equal(new(7), member.Node);
        Assert.False(JsonSerializer.SerializeToElement(member).TryGetProperty("Node", out _));
    }

    private static Type[] FindResultTypes()
    {
        var found = new HashSet<Type>();
        foreach (var method in typeof(IMembership).GetMethods().Where(method => !method.IsGenericMethod)) Visit(method.ReturnType);
        Visit(typeof(PeerChanges));
        Visit(typeof(MemberCertificate));
        return [.. found.Where(type => !type.IsAbstract && !type.IsEnum)];

        void Visit(Type type)
        {
            foreach (var argument in type.GenericTypeArguments) Visit(argument);
            if (type.IsInterface || !Exported.Contains(DefinitionOf(type))) return;
            if (!found.Add(type)) return;
            foreach (var property in type.GetProperties(BindingFlags.Instance | BindingFlags.Public)) Visit(property.PropertyType);
            foreach (var derived in Exported.Where(other => DefinitionOf(other.BaseType) == DefinitionOf(type)))
                Visit(derived.IsGenericType ? derived.MakeGenericType(type.GenericTypeArguments) : derived);
        }
    }

    private static Type? DefinitionOf(Type? type) => type is { IsGenericType: true } ? type.GetGenericTypeDefinition() : type;

    private static IEnumerable<FieldInfo> FieldsOf(Type? type) => type is null
        ? []
        : type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly).Concat(FieldsOf(type.BaseType));

    // An outcome ignores its age, and only a real write has a request id. Explicit fields hold caches and properties that are documented as ignored.
    // An event stays equal whichever network's watch delivers it. A NotAList property is always null.
    // The internal properties of a shared network only carry a peer to the JSON of the machine routes.
    private static bool IsCompared(FieldInfo field) => field.IsDefined(typeof(CompilerGeneratedAttribute))
        && !(field.DeclaringType == typeof(SharedNetwork) && field.Name.Split('<', '>')[1] is "Name" or "Number" or "Plan")
        && DefinitionOf(field.DeclaringType) != typeof(ClientOutcome<>)
        && field.FieldType != typeof(PeerRules.NotAList)
        && field.FieldType.Name != "WatchedNetwork";

    // Fills every field from the seed. Two examples never share a collection, so comparing references fails.
    private static object? Example(Type type, byte seed)
    {
        if (Nullable.GetUnderlyingType(type) is { } underlying) return Example(underlying, seed);
        if (type.IsEnum) return Enum.GetValues(type).GetValue(seed - 1);
        if (type == typeof(bool)) return seed == 1;
        if (type.IsPrimitive) return Convert.ChangeType(seed, type, null);
        if (type == typeof(string) || type == typeof(object)) return $"text{seed}";
        if (type == typeof(DateTimeOffset)) return DateTimeOffset.FromUnixTimeSeconds(seed);
        if (type == typeof(IPNetwork)) return IPNetwork.Parse($"10.{seed}.0.0/16");
        if (type == typeof(Lock)) return Activator.CreateInstance(type);
        if (type == typeof(ReadOnlyMemory<byte>)) return new ReadOnlyMemory<byte>([seed]);
        if (type == typeof(PeerRules)) return new PeerRules([new($"tag{seed}", "db")]);
        if (type == typeof(IReadOnlyDictionary<string, object>)) return new Dictionary<string, object> { ["tags"] = new List<object> { $"tag{seed}" } };
        if (type == typeof(ImmutableSortedDictionary<NodeId, Peer>))
            return ImmutableSortedDictionary<NodeId, Peer>.Empty.Add(new(1), (Peer)Example(typeof(Peer), seed)!);
        if (DefinitionOf(type) == typeof(SentMutation<>)) return null;
        if (DefinitionOf(type) == typeof(IReadOnlyList<>)) return Example(type.GenericTypeArguments[0].MakeArrayType(), seed);
        if (type.GetElementType() is { } element)
        {
            var array = Array.CreateInstance(element, 1);
            array.SetValue(Example(element, seed), 0);
            return array;
        }

        var example = RuntimeHelpers.GetUninitializedObject(type);
        foreach (var field in FieldsOf(type)) field.SetValue(example, Example(field.FieldType, seed));
        return example;
    }
}
