using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

[Collection(RunningCluster.Name)]
public sealed class ValueTests(RunningCluster cluster)
{
    [Fact]
    [RunsCommand("value set")]
    [RunsCommand("value get")]
    [RunsCommand("value list")]
    [RunsCommand("value remove")]
    public async Task A_value_is_set_shown_and_removed()
    {
        var (network, owner) = await cluster.CreateAsync();
        (await cluster.RunAsync($"value set ports [80,443] --kind json --network {network} --of {owner.Id}")).Succeeded();
        (await cluster.RunAsync($"value set key AP8= --kind bytes --network {network}")).Succeeded();
        (await cluster.RunAsync($"value set key [80 --kind json --network {network}")).Failed(ExitCode.WrongArgument, "wrong_argument");

        var ports = (await cluster.RunAsync($"value get ports --network {network} --of {owner.Id} -o json")).Document();
        Assert.Equal(443, ports.GetProperty("content")[1].GetInt32());
        var rows = (await cluster.RunAsync($"value list --network {network} --nested")).Succeeded().Rows();
        Assert.Equal(["key bytes AP8=", "ports json [80,443]"], rows.Skip(1).Select(row => string.Join(' ', row[2..5])));

        (await cluster.RunAsync($"value remove key --network {network}")).Failed(ExitCode.NotConfirmed, "not_confirmed");
        Assert.Equal("yes", (await cluster.RunAsync($"value remove key --network {network} --yes")).Value("existing"));
        (await cluster.RunAsync($"value get key --network {network}")).Failed(ExitCode.Refused, "value_not_found");
    }

    [Fact]
    [RunsCommand("value allocate")]
    public async Task A_member_gets_a_number_once()
    {
        var (network, owner) = await cluster.CreateAsync();
        var member = await cluster.JoinAsync(network);
        (await cluster.RunAsync("value declare slot --unique")).Succeeded();
        var allocate = $"value allocate slot 7 7 --network {network}";

        Assert.Equal("7", (await cluster.RunAsync($"{allocate} --of {owner.Id}")).Value("number"));
        Assert.True((await cluster.RunAsync($"{allocate} --of {owner.Id} -o json")).Document().GetProperty("existing").GetBoolean());
        (await cluster.RunAsync($"{allocate} --of {member.Id}")).Failed(ExitCode.Refused, "range_full");
        Assert.Equal(ExitCode.WrongArgument, (await cluster.RunAsync(allocate)).ExitCode);
        (await cluster.RunAsync($"value allocate slot 8 7 --of {member.Id}")).Failed(ExitCode.WrongArgument, "wrong_argument");
    }

    [Fact]
    [RunsCommand("value declare")]
    [RunsCommand("value declarations")]
    [RunsCommand("value find")]
    public async Task A_unique_value_is_found_by_its_content()
    {
        var (network, first) = await cluster.CreateAsync();
        var second = await cluster.JoinAsync(network);
        (await cluster.RunAsync("value declare hostname --unique --writers holder --scopes node")).Succeeded();
        Assert.Contains(["hostname", "yes", "admins", "holder", "0", "no", "node"], (await cluster.RunAsync("value declarations")).Succeeded().Rows());

        (await cluster.RunAsync(first, $"value set hostname gate --of {first.Id}")).Succeeded();
        (await cluster.RunAsync(second, $"value set hostname gate --of {second.Id}")).Failed(ExitCode.Refused, "value_taken");
        Assert.Equal($"{first.Id}", (await cluster.RunAsync("value find hostname gate")).Value("node_id"));
    }
}
