using Membership.Queries;

namespace Membership.Registry;

/// <summary>
/// Options that determine what a replica answers, and to which clients. They are read once, when <see cref="RegistryHandlers"/> is created, and must be the
/// same on every replica.
/// </summary>
/// <remarks>Source: reference/options.md.</remarks>
public sealed class RegistryOptions
{
    /// <summary>The default of <see cref="RegistrationsPerMinute"/>.</summary>
    public const int RegistrationsPerMinuteMax = 10;

    /// <summary>
    /// Determines who may see a network that is not open. With <c>Members</c>, these are its members, its admin token and registry admins. With <c>Open</c>,
    /// every caller sees it.
    /// </summary>
    public DirectoryAccess DirectoryAccess { get; set; } = DirectoryAccess.Members;

    /// <summary>True to accept the signatures of stock clients. These signatures contain no time, so an attacker can repeat them.</summary>
    public bool LegacySignatures { get; set; }

    /// <summary>True to accept the proofs of enrolment of version 0.6. These proofs contain no time, so an attacker can repeat them.</summary>
    public bool LegacyEnrolments { get; set; } = true;

    /// <summary>
    /// Determines who may register a node. With <c>Admin</c>, only registry admins may. With <c>Proof</c>, every client may register a key that it signs with.
    /// A join key that enrols works in both modes.
    /// </summary>
    public RegistrationMode Registration { get; set; } = RegistrationMode.Admin;

    /// <summary>
    /// The number of registrations that one source may send to this replica with <see cref="RegistrationMode.Proof"/>, at once and then in each minute, 1 or
    /// more. Each replica counts separately. Clients behind the same proxy or address translation share this number. Enrolments do not count, nor do requests
    /// of admins.
    /// </summary>
    public int RegistrationsPerMinute { get; set; } = RegistrationsPerMinuteMax;

    /// <summary>
    /// True to apply the rate limits of the registry's port to each request that the host passes to <see cref="RegistryHandlers"/> with an address. Set it to
    /// false if your endpoint has its own limiter. Only the budgets of registrations and guesses then remain there. The library's port and routes keep all
    /// limits.
    /// </summary>
    public bool LimitOwnEndpoint { get; set; } = true;

    /// <summary>
    /// True to give a network's admin token the rights of the network's owner. Otherwise the token has the rights of an admin of the network.
    /// </summary>
    public bool NetworkAdminCountsAsOwner { get; set; }

    /// <summary>
    /// True to accept the commands that only clients of the Pilot registry (stock clients) send, such as <c>register</c>.
    /// </summary>
    public bool StockWords { get; set; }

    /// <summary>True to accept credentials from other machines without TLS.</summary>
    public bool InsecurePlaintext { get; set; }

    /// <summary>
    /// The admin tokens, 1 to 256 UTF-8 bytes each. Use several tokens to replace one of them without an interruption. The audit trail identifies each token
    /// by a number, see <see cref="Protocol.Tokens.ClusterSecret.AdminTokenId"/>. Without any token, requests of admins fail with
    /// <see cref="Code.AdminDisabled"/>.
    /// </summary>
    public IList<string> AdminTokens { get; } = [];

    /// <summary>A file of further admin tokens, which is read again after each change. Null for none.</summary>
    public AdminTokensFile? AdminTokensFile { get; set; }

    /// <summary>
    /// Tokens that may read all that an admin may read, and take backups. Their changes fail with <see cref="Code.ReadOnly"/>. A token in both lists may only
    /// read.
    /// </summary>
    public IList<string> ReadOnlyTokens { get; } = [];

    /// <summary>A file of further tokens that may only read, which is read again after each change. Null for none.</summary>
    public AdminTokensFile? ReadOnlyTokensFile { get; set; }

    /// <summary>
    /// The time for which a certificate of membership is valid, 10 seconds to a day. The certificate of a kicked node stays valid for this time.
    /// </summary>
    public TimeSpan MemberCertificateLifetime { get; set; } = TimeSpan.FromHours(1);

    /// <summary>The configured tokens of both kinds.</summary>
    internal IEnumerable<string> AllTokens => [.. AdminTokens, .. AdminTokensFile?.Tokens ?? [], .. ReadOnlyTokens, .. ReadOnlyTokensFile?.Tokens ?? []];

    /// <summary>Returns the time that counts for a proof of enrolment in place of its own, or null. Only a test cluster sets it.</summary>
    internal Func<string, long?>? FindTimeOfProof { get; set; }

    /// <summary>Returns the options for the membership commands of stock clients. The command specification calls them <c>--compat pilot</c>.</summary>
    public static RegistryOptions PilotCompatible()
    {
        var options = new RegistryOptions();
        options.BePilotCompatible();
        return options;
    }

    /// <summary>Sets the options for the membership commands of stock clients. The other options do not change.</summary>
    public void BePilotCompatible()
    {
        DirectoryAccess = DirectoryAccess.Open;
        LegacySignatures = true;
        Registration = RegistrationMode.Proof;
        NetworkAdminCountsAsOwner = true;
        StockWords = true;
    }
}

/// <summary>Determines who may register a node.</summary>
public enum RegistrationMode
{
    /// <summary>Only admins.</summary>
    Admin = 0,

    /// <summary>
    /// Every client that proves its key, up to <see cref="RegistryOptions.RegistrationsPerMinute"/> times a minute from one source.
    /// </summary>
    Proof = 1,
}
