using System.Diagnostics.CodeAnalysis;

namespace Membership.Protocol.Commands;

/// <summary>The table of commands. Each public field of the classes below is one row.</summary>
/// <remarks>The parser, the answers, the client, the embedded calls and the OpenAPI document all come from these rows.</remarks>
internal static class AllCommands
{
    /// <summary>The commands of the specification.</summary>
    public static IReadOnlyList<CommandDefinition> Rows { get; } =
    [
        .. RowsOf(typeof(NodeCommands)), .. RowsOf(typeof(NetworkCommands)), .. RowsOf(typeof(MemberCommands)), .. RowsOf(typeof(InviteCommands)),
        .. RowsOf(typeof(JoinCommands)), .. RowsOf(typeof(CertificateCommands)), .. RowsOf(typeof(ValueCommands)), .. RowsOf(typeof(TransactionCommands)),
        .. RowsOf(typeof(PeerCommands)), .. RowsOf(typeof(MachineCommands)), .. RowsOf(typeof(HistoryCommands)), .. RowsOf(typeof(ClusterCommands)),
    ];

    /// <summary>The commands that only stock clients of the Pilot Protocol send.</summary>
    public static IReadOnlyList<CommandDefinition> StockRows { get; } = [.. RowsOf(typeof(StockCommands))];

    private static IEnumerable<CommandDefinition> RowsOf([DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicFields)] Type subject) =>
        subject.GetFields().Select(row => row.GetValue(null)).OfType<CommandDefinition>();
}
