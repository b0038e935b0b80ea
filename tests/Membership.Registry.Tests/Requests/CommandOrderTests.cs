using Membership.Protocol.Commands;
using Membership.Protocol.Requests;

namespace Membership.Registry.Tests.Requests;

/// <summary>Lists the mutations that must not be pipelined. The list was written independently of the tables in <c>Membership.Protocol</c>.</summary>
public sealed class CommandOrderTests
{
    [Fact]
    public void Only_these_mutations_are_not_pipelined()
    {
        var exceptions = AllCommands.Rows.OfType<MutationDefinition>().Where(row => row.Order != CommandOrder.Pipelined).Select(row => $"{row.Name} {row.Order}");
        Assert.Equal(
            [
                "rotate_node_key ChangesCredential",
                "set_join_rule ChangesCredential",
                "set_network_admin_token ChangesCredential",
                "join_network ChecksJoinToken",
                "join_with_key ChecksJoinToken", "enrol_node ChecksJoinToken", "run_transaction ChecksJoinToken",
                "dry_run ChangesCredential",
            ],
            exceptions);
    }

    [Fact]
    public void Every_mutation_has_a_command_except_those_of_the_machine_routes() => Assert.Equal(
        Enum.GetValues<MutationKind>().Except([MutationKind.ClaimHostName, MutationKind.FinishEnrolment, MutationKind.ServeMachines])
            .Select(kind => kind.ToText()).Append("dry_run").Order(StringComparer.Ordinal),
        AllCommands.Rows.OfType<MutationDefinition>().Select(row => row.Name).Order(StringComparer.Ordinal));
}
