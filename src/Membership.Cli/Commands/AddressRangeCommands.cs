using System.CommandLine;
using System.Net;
using Membership.Cli.Connections;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Client;
using Membership.Queries;

namespace Membership.Cli.Commands;

/// <summary><c>membership address-range …</c></summary>
internal static class AddressRangeCommands
{
    private const int MovesShown = 20;

    private static readonly Argument<string> NewRange = new("CIDR") { Description = "an IPv4 or IPv6 range such as 10.8.0.0/16, or none" };

    private static readonly Option<string> ValueName = new("--value")
    {
        Description = "the member value with the machines' offsets, if the hosts have used different ones",
        HelpName = "NAME",
    };

    public static IEnumerable<ToolCommand> All =>
    [
        new RegistryCommand(
            "address-range get", "Shows the range of the machines' IP addresses, and any conflicts among them. Registry admins only.",
            [ConnectionOptions.Consistency],
            (context, registry) => context.ShowAsync(registry.Client.GetAddressRangeAsync(registry.ReadOptions, context.Cancel), info => new()
            {
                { "stored", info.IsStored },
                { "range", info.Range },
                { "value_name", info.ValueName },
                { "used", info.Used },
                { "capacity", info.Capacity },
                { "conflicts", info.Conflicts.Select(conflict => Describe(conflict, info)).ToList() },
            })),

        new ChangeCommand(
            "address-range set", "Sets the range of the machines' IP addresses, after showing which machines would move. Registry admins only.",
            [NewRange, ValueName, CommonOptions.Yes], SetAsync),
    ];

    /// <summary>Returns a conflict with its remedy.</summary>
    public static string Describe(AddressConflict conflict, AddressRangeInfo info) =>
        $"node {conflict.Machine} does not get its peer {conflict.Peer}, because it has {conflict.IpAddress} for another node: "
        + $"'membership value remove {info.ValueName} --network {conflict.Network} --of {conflict.Peer}' gives the peer a new address";

    private static async Task SetAsync(CommandContext context, RegistryConnection registry)
    {
        var (text, valueName) = (context.Get(NewRange), context.Get(ValueName));
        if (!AddressRanges.TryParse(text, out var range, out var problem)) throw ToolException.WrongArgument($"'{text}' {problem}");

        var trial = (await registry.Client.DryRunAsync(new Transaction().SetAddressRange(range, valueName), context.Cancel)).Require();
        var moved = (uint)trial.Steps[0];
        var former = (await registry.Client.GetAddressRangeAsync(cancel: context.Cancel)).Require();
        var lines = former.IsStored ? await ListMovesAsync(context, registry, former, range, moved) : await ListHostsAsync(context, registry);
        if (context.Get(CommonOptions.DryRun)) context.Appendix.Add("preview", lines);
        else lines.ForEach(line => context.Terminal.WriteError($"note: {line}"));

        if (lines is not [] && !former.IsStored) context.Confirm("the machines of each host that serves another range will move");
        else if (moved > 0) context.Confirm($"the address of {moved} {(moved == 1 ? "member" : "members")} will change");
        await context.ShowAsync(
            registry.Client.SetAddressRangeAsync(range, valueName, context.Cancel),
            count => new() { { "range", AddressRanges.ToText(range) }, { "moved", count } });
    }

    // Without a stored range, only the hosts know the present addresses.
    private static async Task<List<string>> ListHostsAsync(CommandContext context, RegistryConnection registry)
    {
        var replicas = (await registry.Client.GetClusterStatusAsync(context.Cancel)).Require();
        return [.. replicas.Where(static replica => replica.AddressAdvice is not null).Select(static host => $"{host.Replica}: {host.AddressAdvice}")];
    }

    private static async Task<List<string>> ListMovesAsync(
        CommandContext context, RegistryConnection registry, AddressRangeInfo former, IPNetwork? range, uint moved)
    {
        if (moved == 0 || former.Range is null) return [];
        var (present, next) = (new AddressPlan(IPNetwork.Parse(former.Range), former.ValueName), AddressPlan.Of(range, former.ValueName));
        var moves = from network in registry.Client.EnumerateNetworksAsync(cancel: context.Cancel)
                    where !network.Network.IsBackbone
                    from member in registry.Client.EnumerateNodesAsync(network.Network, cancel: context.Cancel)
                    where member.IpAddress is not null && DestinationOf(member.IpAddress) != member.IpAddress
                    select $"node {member.Node}{(member.Name is null ? "" : $" ({member.Name})")} in {network.Name} moves from {member.IpAddress} "
                        + $"to {DestinationOf(member.IpAddress!)}";
        var lines = await moves.Take((int)Math.Min(moved, MovesShown)).ToListAsync(context.Cancel);
        if (moved > lines.Count) lines.Add($"and {moved - lines.Count} more");
        return lines;

        string DestinationOf(string address) => (next, present.NumberOf(address)) switch
        {
            (null, _) => "no address",
            (_, { } number) when next.Contains(number) => next.AddressOf(number),
            _ => "a free address",
        };
    }
}
