using System.Net;
using Membership;
using static WireGuardAgent.Command;

namespace WireGuardAgent;

/// <summary>Assigns the mesh addresses to an interface. It reads the kernel's addresses and routes each time, because they outlive the agent.</summary>
internal sealed class InterfaceAddresses(string device)
{
    // A shorter prefix acts as a default route. For example, full-tunnel VPNs install 0.0.0.0/1 and 128.0.0.0/1.
    private const int ShortestNetworkPrefix = 8;

    // The ranges from which the service allocates addresses. Change them together with the service.
    private static readonly IPNetwork[] MeshRanges = [IPNetwork.Parse("100.64.0.0/10"), IPNetwork.Parse("fd6d:656d:6272::/48")];

    private HashSet<string> _logged = [];

    public static IPAddress HostOf(string address) => IPAddress.Parse(address.Split('/')[0]);

    /// <summary>Replaces the interface's mesh addresses, and returns the IPv4 ranges that were rejected because another interface routes them.</summary>
    public IPNetwork[] Assign(NodeId node, string[] wanted)
    {
        // Two agents that start together can both find a range free. The slower one gives it up in the second pass.
        var (decisions, hasAdded) = Reconcile(wanted);
        if (hasAdded) (decisions, _) = Reconcile(wanted);

        string[] assigned = [.. decisions.Where(decision => decision.IsUsable).Select(decision => $"Node {node} has the address {decision.Address}")];
        string[] warnings = [.. decisions.Select(decision => decision.Warning).OfType<string>()];
        foreach (var line in assigned.Except(_logged)) Console.WriteLine(line);
        foreach (var line in warnings.Except(_logged)) Console.Error.WriteLine(line);
        _logged = [.. assigned, .. warnings];
        return [.. decisions.Where(decision => !decision.IsUsable && !IsIPv6(decision.Address)).Select(decision => RangeOf(decision.Address))];
    }

    private (Decision[] Decisions, bool HasAdded) Reconcile(string[] wanted)
    {
        Decision[] decisions = [.. wanted.Select(address => IsIPv6(address) ? DecideIPv6(address) : DecideIPv4(address))];
        string[] usable = [.. decisions.Where(decision => decision.IsUsable).Select(decision => Normalize(decision.Address))];
        IPNetwork[] ranges = [.. MeshRanges, .. wanted.Select(RangeOf)];

        // Linux deletes the later IPv4 addresses of a subnet together with the first one, so the list is read again after each deletion.
        var present = ReadAddresses();
        while (present.Except(usable).FirstOrDefault(IsInMesh) is { } stale)
        {
            Run("ip", ["address", "delete", stale, "dev", device]);
            present = ReadAddresses();
        }

        string[] missing = [.. usable.Except(present)];
        foreach (var address in missing) Run("ip", ["address", "replace", address, "dev", device]);
        return (decisions, missing.Length > 0);

        bool IsInMesh(string address) => ranges.Any(range => range.Contains(HostOf(address)));
    }

    private Decision DecideIPv6(string address)
    {
        // The file is missing if the kernel has no IPv6, or the interface's MTU is too small for it.
        var setting = $"/proc/sys/net/ipv6/conf/{device}/disable_ipv6";
        if (File.Exists(setting) && File.ReadAllText(setting).Trim() == "0") return new(address, IsUsable: true);
        return new(address, IsUsable: false, $"{address} is not assigned, because IPv6 is disabled on {device}.");
    }

    private Decision DecideIPv4(string address)
    {
        var range = RangeOf(address);
        var routes = ReadRoutes().Where(route => route.Range.PrefixLength >= ShortestNetworkPrefix && Overlap(route.Range, range)).ToList();
        if (routes.Find(route => route.Device != device) is not { } other) return new(address, IsUsable: true);

        // Linux uses the first of several equal routes. If that is ours, a later route must not take the working tunnels down.
        var conflict = $"{other.Device} routes {other.Range}";
        var isOurs = routes.Find(route => route.Range == range)?.Device == device;
        if (isOurs) return new(address, IsUsable: true, $"{conflict}, which overlaps {range} on {device}. Packets may reach the wrong network.");
        return new(address, IsUsable: false, $"{address} is not assigned, because {conflict}. Use IPv6, or remove that route and restart the agent.");
    }

    // A row looks like "5: wg0 inet 100.64.0.1/10 scope global". Point-to-point addresses have no prefix there, and the agent never assigns them.
    private string[] ReadAddresses() =>
        [.. ReadRows("address", "show", "dev", device).Select(row => row[3]).Where(address => address.Contains('/')).Select(Normalize)];

    // A row looks like "[TYPE] 100.64.0.0/10 dev wg0", with one "dev" per next hop. Other VPNs often have their own routing table.
    private static IEnumerable<Route> ReadRoutes() =>
        from row in ReadRows("-4", "route", "show", "table", "all")
        from destination in row.Take(2).Where(word => char.IsAsciiDigit(word[0]))
        from pair in row.Zip(row.Skip(1))
        where pair.First == "dev"
        select new Route(RangeOf(destination), pair.Second);

    private static IEnumerable<string[]> ReadRows(params string[] arguments) =>
        Run("ip", ["-o", .. arguments]).Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(row => row.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    private static bool IsIPv6(string address) => address.Contains(':');

    private static bool Overlap(IPNetwork a, IPNetwork b) => a.Contains(b.BaseAddress) || b.Contains(a.BaseAddress);

    // The service and the kernel can spell one IPv6 address differently.
    private static string Normalize(string address) => $"{HostOf(address)}/{RangeOf(address).PrefixLength}";

    private static IPNetwork RangeOf(string address)
    {
        if (address.Contains('/')) return IPNetwork.Parse(address);
        return new(HostOf(address), IsIPv6(address) ? 128 : 32);
    }

    private sealed record Route(IPNetwork Range, string Device);

    private sealed record Decision(string Address, bool IsUsable, string? Warning = null);
}
