using FsCheck;
using Membership.Events;
using Membership.State;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;
using Xunit;

namespace Membership.Tests.Properties;

[Trait("Category", "Extended")]
public sealed class ValueProperties(ITestOutputHelper output) : HistoryProperties(output)
{
    [SeededProperty(70)]
    public Property A_unique_content_belongs_to_one_value_and_is_refused_only_while_that_value_has_it() => AfterEveryPart(
        Histories.OfValues,
        step =>
        {
            var admin = step.After.AsAdmin();
            var unique = admin.ListValueDeclarations().Answer!.Where(declaration => declaration.Unique).Select(declaration => declaration.Name);
            foreach (var value in step.After.Values().IntersectBy(unique, value => value.Name).SelectMany(first => Named(step.After, first.Name)))
                Assert.Equal(value, admin.FindValue(value.Name, value.Content, CircleOf(value.Scope)).Answer);

            foreach (var (set, _) in step.Sent<SetValue>().Where(sent => sent.Outcome.Code == Code.ValueTaken))
                Assert.Contains(Rivals(step.Before, set), other => CircleOf(other.Scope) == CircleOf(set.Scope));
        },
        ("a content is refused for a member", step => step.Had<SetValue>(Code.ValueTaken, set => CircleOf(set.Scope) is not null)),
        ("a content is refused for another scope", step => step.Had<SetValue>(Code.ValueTaken, set => CircleOf(set.Scope) is null)),
        ("a content is refused in a transaction", step => step.Had<RunTransaction>(Code.ValueTaken)),
        ("a content exists in another network", step => step.Had<SetValue>(Code.Ok, set => set.Name == "host" && Rivals(step.Before, set).Any())),
        ("a name with values is to become unique, or to end being unique", step => step.Had<DeclareValue>(Code.ValueNameInUse)));

    [SeededProperty(60)]
    public Property A_value_stays_until_a_request_changes_it_or_its_scope_ends() => AfterEveryPart(
        Histories.OfValues,
        step =>
        {
            // The state machine gives addresses by itself. MachineProperties checks that they stay.
            var address = step.After.Tables.Machines.Plan?.ValueName;
            var expected = step.Before.Values().Where(value => Exists(step.After, value.Scope)).ToDictionary(value => (value.Scope, value.Name));
            foreach (var (remove, _) in step.Sent<RemoveValue>().Where(sent => sent.Outcome.IsOk)) expected.Remove((remove.Scope, remove.Name));
            foreach (var ((scope, name, content), outcome) in step.Sent<SetValue>().Where(sent => sent.Outcome.IsOk))
            {
                if (expected.GetValueOrDefault((scope, name))?.Content != content) expected[(scope, name)] = new(scope, name, content, outcome.Revision);
            }

            foreach (var (allocate, outcome) in step.Sent<AllocateValue>().Where(sent => sent.Outcome is { IsOk: true, Results.Flag: false }))
                expected.Add((allocate.Scope, allocate.Name), new(allocate.Scope, allocate.Name, $"{outcome.Results.Number}", outcome.Revision));

            var all = expected.Values.Where(value => value.Name != address).Concat(step.After.Values().Where(value => value.Name == address)).ToHashSet();
            Assert.Equal(all, step.After.Values().ToHashSet());
            Assert.Equal(all.Count, step.After.Counts.Values);
            Assert.Equal(all.Sum(value => value.Name.Length + value.Content.Bytes.Length + 128), step.After.Counts.ValueBytes);
            if (!step.Sent<RemoveValue>().Any()) Assert.All(step.Emitted<ValueRemoved>(), removed => Assert.Equal(address, removed.Name));
        },
        ("a member with a value leaves", step => step.Had<LeaveNetwork>(Code.Ok) && LosesValues(step)),
        ("a member with a value is kicked", step => step.Had<KickMember>(Code.Ok) && LosesValues(step)),
        ("a node with a value is deregistered", step => step.Had<DeregisterNode>(Code.Ok) && LosesValues(step)),
        ("a network with values is deleted", step => step.Had<DeleteNetwork>(Code.Ok) && LosesValues(step)),
        ("a scope with a value ends in a transaction", step => step.Had<RunTransaction>(Code.Ok) && LosesValues(step)));

    private static IEnumerable<StoredValue> Named(MembershipState state, string name) => state.Values().Where(value => value.Name == name);

    private static IEnumerable<StoredValue> Rivals(MembershipState state, SetValue set) =>
        Named(state, set.Name).Where(other => other.Scope != set.Scope && other.Content.Bytes.Span.SequenceEqual(set.Content.Bytes.Span));

    /// <summary>Returns the network within which a value is compared; null for the values of nodes, networks and the cluster.</summary>
    private static NetworkId? CircleOf(Scope scope) => scope.Node is null ? null : scope.Network;

    private static bool LosesValues(Step step) => step.Before.Values().Any(value => !Exists(step.After, value.Scope));

    private static bool Exists(MembershipState state, Scope scope) => scope switch
    {
        ({ } network, { } node) => state.Member(network, node) is not null,
        ({ } network, null) => state.AsAdmin().GetNetwork(network).IsOk,
        (null, { } node) => state.AsAdmin().GetNode(node).IsOk,
        _ => true,
    };
}
