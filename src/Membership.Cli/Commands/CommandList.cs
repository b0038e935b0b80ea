using Membership.Cli.Infrastructure;

namespace Membership.Cli.Commands;

/// <summary>All commands of the tool.</summary>
internal static class CommandList
{
    public static IReadOnlyList<ToolCommand> All { get; } =
    [
        .. StatusCommands.All,
        .. ClusterCommands.All,
        .. NetworkCommands.All,
        PeerRulesCommand.Create(),
        .. MachineCommands.All,
        .. MemberCommands.All,
        .. AddressRangeCommands.All,
        .. InviteCommands.All,
        .. JoinKeyCommands.All,
        .. RemovalCommands.All,
        .. JoinRequestCommands.All,
        .. NodeCommands.All,
        .. ExpiryCommands.All,
        .. SuspensionCommands.All,
        .. CertificateCommands.All,
        .. SecretCommands.All,
        .. PeerCommands.All,
        .. PlanCommands.All,
        .. ValueCommands.All,
        TransactionCommand.Create(),
        .. AuditCommands.All,
        .. SnapshotCommands.All,
        .. LogCommands.All,
        RecoverCommand.Create(),
        ImportCommand.Create(),
        WatchCommand.Create(),
        CompletionCommand.Create(),
    ];
}
