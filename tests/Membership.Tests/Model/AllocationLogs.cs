using FsCheck;
using FsCheck.Fluent;
using Membership.State;
using Membership.Testing.FsCheck;
using static Membership.Testing.FsCheck.Request;

namespace Membership.Tests.Model;

/// <summary>Logs in which nodes compete for a few numbers. The general logs rarely allocate under a unique name, so they miss these limits.</summary>
internal static class AllocationLogs
{
    private static readonly string[] Nodes = ["n1", "n2", "n3", "n4"];
    private static readonly string[] ValueNames = ["host", "port", "slot"];
    private static readonly Limits Small = new() { ScopeValuesMax = 2, ValuesBytesMax = 6 * 140 };

    private static readonly Command[] Opening =
        [new Upgrade(MembershipState.NewestVersion), .. Nodes.Select(node => Register(node)), .. ValueNames.Select(name => Declare(name, unique: true))];

    private static readonly Gen<Command> Change =
        from node in Gen.Elements(Nodes)
        from name in Gen.Elements(ValueNames)
        from last in Gen.Elements(1u, 2u, 3u)
        from content in Gen.Elements("2", "text")
        let allocation = Allocate(new(Node: node), name, 1, last)
        from command in Gen.Elements<Command>(allocation, allocation, SetValue(new(Node: node), name, content), RemoveValue(new(Node: node), name))
        select command;

    public static Arbitrary<Log> All { get; } = Arb
        .From(Change.ListOf(40).Select(changes => History.Of(Small, [.. Opening, .. changes])), Shrink.Smaller)
        .Convert(history => new Log(history), log => log.History);

    public static IReadOnlyList<string> HardOutcomes { get; } = ["ok", "ok, no change", "range_full", "too_many_values", "value_invalid", "values_full"];
}
