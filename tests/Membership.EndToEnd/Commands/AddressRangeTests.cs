using System.Text.RegularExpressions;
using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary><c>membership address-range</c>, and the checks of <c>membership health</c> about addresses.</summary>
public sealed partial class AddressRangeTests
{
    [Fact]
    [RunsCommand("address-range get")]
    [RunsCommand("address-range set")]
    public async Task A_new_range_first_shows_which_machines_would_move()
    {
        await using var server = await MachineServer.StartAsync("10.8.0.0/24");
        var key = await server.CreateAsync("ops");
        await server.EnrolAsync(key, "laptop", seed: 1);
        await server.EnrolAsync(key, "db", seed: 2);
        (await server.RunAsync("value set address.number 10.8.0.200 --network ops --of db")).Succeeded();
        var stored = await server.RunAsync("address-range get");
        Assert.Equal(("10.8.0.0/24", "2", "254"), (stored.Value("range"), stored.Value("used"), stored.Value("capacity")));

        Assert.Equal("0", (await server.RunAsync("address-range set 10.8.0.0/16")).Value("moved"));
        var preview = (await server.RunAsync("address-range set 10.8.0.0/29 --dry-run")).Succeeded().Output;
        Assert.Contains("node 2 (db) in ops moves from 10.8.0.200 to a free address", preview, StringComparison.Ordinal);
        Assert.DoesNotContain("laptop", preview, StringComparison.Ordinal);

        var unconfirmed = await server.RunAsync("address-range set 10.9.0.0/24");
        Assert.Equal(ExitCode.NotConfirmed, unconfirmed.ExitCode);
        Assert.Contains("note: node 1 (laptop) in ops moves from 10.8.0.1 to 10.9.0.1", unconfirmed.Error, StringComparison.Ordinal);
        Assert.Equal("10.8.0.0/16", (await server.RunAsync("address-range get -o json")).Document().GetProperty("range").GetString());

        var moved = await server.RunAsync("address-range set 10.9.0.0/24 --yes -o json");
        Assert.Equal(2, (moved with { Error = "" }).Document().GetProperty("moved").GetInt32());
        Assert.Equal(["ip_address", "10.9.0.1", "10.9.0.200"], (await server.RunAsync("member list ops")).Succeeded().Rows().Select(row => row[2]));

        Assert.Contains("to no address", (await server.RunAsync("address-range set none --yes")).Error, StringComparison.Ordinal);
        Assert.Equal(["ip_address", "-", "-"], (await server.RunAsync("member list ops")).Succeeded().Rows().Select(row => row[2]));
    }

    [Fact]
    public async Task An_unusable_range_or_address_is_rejected_with_its_reason()
    {
        await using var server = await MachineServer.StartAsync("10.8.0.0/24");
        var key = await server.CreateAsync("ops");
        for (byte seed = 1; seed <= 3; seed++) await server.EnrolAsync(key, $"m{seed}", seed);

        foreach (var range in new[] { "10.8/16", "10.8.0.1/24", "10.8.0.0/31", "10.8.0.0" })
            (await server.RunAsync($"address-range set {range} --yes")).Failed(ExitCode.WrongArgument, "wrong_argument");
        (await server.RunAsync("address-range set 10.8.0.0/30 --yes")).Failed(ExitCode.Refused, "range_full");
        (await server.RunAsync("address-range set 10.8.0.0/24 --value overlay --yes")).Failed(ExitCode.Refused, "value_name_in_use");

        var outside = (await server.RunAsync("value set address.number 10.9.0.1 --network ops --of m1")).Failed(ExitCode.Refused, "value_invalid");
        Assert.Contains("from 10.8.0.1 to 10.8.0.254", outside.Error, StringComparison.Ordinal);
        var taken = (await server.RunAsync("value set address.number 10.8.0.2 --network ops --of m1")).Failed(ExitCode.Refused, "value_taken");
        Assert.Contains("node 2 has 10.8.0.2", taken.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Health_advises_of_a_full_range_a_conflict_and_a_differing_option()
    {
        await using var server = await MachineServer.StartAsync("10.8.0.0/30");
        var (ops, lab) = (await server.CreateAsync("ops"), await server.CreateAsync("lab"));
        await server.EnrolAsync(ops, "a", seed: 1);
        Assert.Empty(await AdviceAsync(server));

        // The third machine shares the address of the first, and the second machine then joins both their networks.
        await server.EnrolAsync(ops, "b", seed: 2);
        await server.EnrolAsync(lab, "c", seed: 3);
        Assert.Equal(["addresses_free"], (await AdviceAsync(server)).Keys);
        await server.EnrolAsync(lab, "b", seed: 2);
        var conflict = (await AdviceAsync(server))["addresses_unique"];
        Assert.StartsWith("node 2 does not get its peer 3, because it has 10.8.0.1 for another node", conflict, StringComparison.Ordinal);
        Assert.Equal(conflict, (await server.RunAsync("address-range get -o json")).Document().GetProperty("conflicts")[0].GetString());

        (await server.RunAsync("address-range set 10.8.0.0/24")).Succeeded();
        (await server.RunAsync($"{Remedy().Match(conflict).Groups[1]} --yes")).Succeeded();
        var (check, advice) = Assert.Single(await AdviceAsync(server));
        Assert.Equal("same_address_range", check);
        Assert.Contains("set to 10.8.0.0/30, but it serves the stored 10.8.0.0/24", advice, StringComparison.Ordinal);
    }

    // Advice leaves the cluster healthy.
    private static async Task<Dictionary<string, string>> AdviceAsync(MachineServer server)
    {
        var checks = (await Tool.RunUntilOkAsync(() => server.RunAsync("health -o json"))).Document().GetProperty("checks").EnumerateArray();
        return checks.Select(check => (Name: check.GetProperty("check").GetString()!, Problem: check.GetProperty("problem").GetString()))
            .Where(check => check.Problem is not null && check.Name.Contains("address", StringComparison.Ordinal))
            .ToDictionary(check => check.Name, check => check.Problem!);
    }

    [GeneratedRegex("'membership ([^']+)'")]
    private static partial Regex Remedy();
}
