using System.Globalization;
using FsCheck;
using FsCheck.Fluent;
using Membership.State;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;
using Xunit;

namespace Membership.Tests.Properties;

/// <summary>The histories have fewer than 16 different numbers, so a pool remembers each one that was released.</summary>
public sealed class NumberProperties(ITestOutputHelper output) : HistoryProperties(output)
{
    private const string Name = "host";

    private static readonly Arbitrary<History> OfNumbers = Histories.Of(new(35, Generators.Mix(
    [
        (2, Generators.Any), (24, ValueGenerators.Allocate), (3, ValueGenerators.Set), (7, ValueGenerators.Remove), (2, ValueGenerators.EndScope),
        (3, MemberGenerators.Join), (1, NodeGenerators.Register), (4, TransactionGenerator.Transaction),
    ])));

    private static readonly History TwoNodes =
        History.Of(History.Empty.State.Limits, [new Upgrade(MembershipState.NewestVersion), .. Themes.Nodes(2), Request.Declare(Name, unique: true)]);

    [SeededProperty(40)]
    public Property No_number_has_two_holders_and_a_free_one_is_always_found() => AfterEveryPart(
        OfNumbers,
        step =>
        {
            if (!IsUnique(step.After)) return;
            Assert.Distinct(Held(step.After));
            foreach (var (request, outcome) in step.Sent<AllocateValue>().Where(sent => sent.Mutation.Name == Name))
            {
                if (outcome.Code == Code.RangeFull) Assert.Empty(Free(step.Before, request));
                if (!outcome.IsOk) continue;
                Assert.Equal(step.Before.AsAdmin().GetValue(request.Scope, Name).IsOk, outcome.Results.Flag);
                Assert.Equal($"{outcome.Results.Number}", step.After.AsAdmin().GetValue(request.Scope, Name).Answer!.Content.ToString());
                if (!outcome.Results.Flag) Assert.Contains(outcome.Results.Number, Free(step.Before, request));
            }
        },
        ("a range is full", step => step.Had<AllocateValue>(Code.RangeFull)),
        ("the last free number is found", step => New(step).Any(sent => Free(step.Before, sent.Mutation).Count == 1)),
        ("the greatest number is allocated", step => New(step).Any(sent => sent.Outcome.Results.Number == uint.MaxValue)));

    [SeededProperty(40)]
    public Property A_released_number_is_reused_only_after_the_other_free_ones() => ReusesLast(OfNumbers);

    // The general histories seldom go around a range, so their counterexamples are long.
    [SeededProperty(40)]
    public Property The_same_holds_while_two_nodes_keep_changing_their_numbers() =>
        ReusesLast(Arb.From(new Subject(25, _ => Gen.Elements([.. ChangesOf("n1"), .. ChangesOf("n2")])).After(TwoNodes), Shrink.Smaller));

    private static IEnumerable<Command> ChangesOf(string node) =>
    [
        Request.Allocate(new(Node: node), Name, 0, 2), Request.Allocate(new(Node: node), Name, 1, 3), Request.RemoveValue(new(Node: node), Name),
    ];

    private Property ReusesLast(Arbitrary<History> histories) => ForEvery(
        histories,
        history =>
        {
            var used = new HashSet<NetworkId?>();
            var releasedAt = new Dictionary<(NetworkId? Pool, uint Number), int>();
            foreach (var (index, step) in history.Steps.SelectMany(step => step.Parts()).Index().Where(part => IsUnique(part.Item.Before)))
            {
                foreach (var held in Held(step.Before).Except(Held(step.After)).Where(held => used.Contains(held.Pool))) releasedAt[held] = index;
                foreach (var (request, outcome) in New(step))
                {
                    var pool = request.Scope.Network;
                    var earliest = Free(step.Before, request).Min(number => releasedAt.GetValueOrDefault((pool, number)));
                    Assert.Equal(earliest, releasedAt.GetValueOrDefault((pool, outcome.Results.Number)));
                    releasedAt.Remove((pool, outcome.Results.Number));
                    used.Add(pool);
                }
            }
        },
        ("a number is released", step => Held(step.Before).Except(Held(step.After)).Any()),
        ("a number is allocated again", step => New(step).Any(sent =>
            step.Earlier.Steps.Exists(earlier => Held(earlier.After).Contains((sent.Mutation.Scope.Network, sent.Outcome.Results.Number))))));

    private static IEnumerable<(AllocateValue Mutation, Outcome Outcome)> New(Step step) =>
        step.Sent<AllocateValue>().Where(sent => sent is { Mutation.Name: Name, Outcome: { IsOk: true, Results.Flag: false } });

    private static bool IsUnique(MembershipState state) => state.AsAdmin().ListValueDeclarations().Answer!.Any(rules => rules is { Name: Name, Unique: true });

    /// <summary>Returns the numbers with the network within which they are unique; null for those of nodes, networks and the cluster.</summary>
    private static List<(NetworkId? Pool, uint Number)> Held(MembershipState state) =>
    [
        .. from value in state.Values()
           where value.Name == Name
           select (value.Scope.Node is null ? null : value.Scope.Network, uint.Parse(value.Content.ToString(), CultureInfo.InvariantCulture)),
    ];

    private static List<uint> Free(MembershipState state, AllocateValue request) =>
    [
        .. Enumerable.Range(0, (int)(request.Last - request.First + 1)).Select(offset => request.First + (uint)offset)
            .Except(Held(state).Where(held => held.Pool == request.Scope.Network).Select(held => held.Number)),
    ];
}
