namespace Membership.TestSupport.Catalogue;

/// <summary>The entries of all commands. The pages of the commands and the lists in the client's XML documentation are made from them.</summary>
internal static class CommandCatalogue
{
    /// <summary>The entries by subject, in the order of the index.</summary>
    public static IReadOnlyList<(string Title, CommandEntry[] Entries)> Subjects { get; } =
    [
        ("Nodes", NodeCatalogue.Entries),
        ("Networks", NetworkCatalogue.Entries),
        ("Members", MemberCatalogue.Entries),
        ("Tags", TagCatalogue.Entries),
        ("Suspension", SuspensionCatalogue.Entries),
        ("Invites", InviteCatalogue.Entries),
        ("Expiry", ExpiryCatalogue.Entries),
        ("Join keys and removals", JoinKeyCatalogue.Entries),
        ("Machines", MachineCatalogue.Entries),
        ("Join requests", JoinRequestCatalogue.Entries),
        ("Values", ValueCatalogue.Entries),
        ("Transactions", TransactionCatalogue.Entries),
        ("Peers", PeerCatalogue.Entries),
        ("Certificates", CertificateCatalogue.Entries),
        ("Events and the audit trail", HistoryCatalogue.Entries),
        ("Cluster", ClusterCatalogue.Entries),
    ];

    public static IEnumerable<CommandEntry> All => Subjects.SelectMany(subject => subject.Entries);

    public static CommandEntry Of(string command) => All.Concat(MachineCatalogue.OfHosts).SingleOrDefault(entry => entry.Name == command)
        ?? throw new InvalidOperationException($"{command} has no entry in tests/Shared/Catalogue.");
}
