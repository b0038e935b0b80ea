using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Membership.Protocol.Requests;
using Membership.Protocol.Tokens;
using Membership.Queries;
using Membership.Registry.Telemetry;
using Membership.Replication;
using Membership.Replication.Engine;
using Microsoft.Extensions.Logging;

namespace Membership.Registry.Authentication;

/// <summary>
/// Authenticates a request by its token. The token can be a configured one, or the admin token of the network that the request names.
/// </summary>
internal sealed class AdminTokens(RegistryOptions options, ClusterSecret secret, TimeProvider time, ILogger logger) : IClientCredentials
{
    private readonly ImmutableArray<string> _configured = [.. options.AdminTokens];
    private readonly ImmutableArray<string> _readOnly = [.. options.ReadOnlyTokens];
    private readonly Role _level = options.NetworkAdminCountsAsOwner ? Role.Owner : Role.Admin;
    private TokenCache? _cache;

    // The time in ms for which the number of weak tokens is reused. Other replicas often request this number, and each count reads up to 65,535 networks.
    private const int WeakCountValidMs = 10_000;
    private Deadline _weakCountedUntil;
    private int _weakNetworkTokens;

    public Identity Identify(string token, Command command, CredentialRecords records)
    {
        if (IdentifyConfigured(token, command) is { } admin) return admin;
        if (NetworkOf(command, records) is not { } network) return Identity.Refused(RefusalOf(command));
        return records.AdminToken(network) is { } present && secret.Verify(present.Verifier, token)
            ? Identity.Proven(Actor.NetworkAdmin(network, present.Version, _level))
            : Identity.RefusedByState(RefusalOf(command)) with { HasInvalidToken = true };
    }

    /// <summary>Returns the admin that a configured token identifies. Null when the configuration does not contain the token.</summary>
    public Identity? IdentifyConfigured(string token, Command command) => Find(token) switch
    {
        null => null,
        { IsReadOnly: true } when !OnlyReads(command) => Identity.Refused(Code.ReadOnly),
        var found => found.Identity,
    };

    public bool IsAdmin(string token) => Find(token) is { IsReadOnly: false };

    /// <summary>Returns true when the admin's token was removed from the configuration.</summary>
    public bool IsRemoved(Actor admin) => !ValidTokens().Any(token => token.Id == admin.Id);

    public string? FileProblem => OptionRules.ProblemsOfTokenFiles(options).FirstOrDefault();

    /// <summary>Returns the reason why a token is rejected although its file has it; null for any other token.</summary>
    public string? ExplainWithheld(string token)
    {
        if (!PaddedToken.TryCreate(token, out var given)) return null;
        AdminTokensFile?[] files = [options.AdminTokensFile, options.ReadOnlyTokensFile];
        return files.FirstOrDefault(file => file is not null && TokensOf([.. file.Withheld], isReadOnly: true).Any(one => one.Matches(given)))?.Problem;
    }

    public AcceptedCredentials Describe(CredentialRecords records)
    {
        var present = ValidTokens();
        var ids = string.Join(',', present.OrderBy(token => token.Id).Select(token => token.IsReadOnly ? $"r{token.Id}" : $"{token.Id}").Distinct());
        if (_weakCountedUntil.IsOver)
        {
            _weakNetworkTokens = records.CountTokens(ClusterSecret.IsOfWeakToken);
            _weakCountedUntil = Deadline.After(TimeSpan.FromMilliseconds(WeakCountValidMs), time);
        }

        var weak = options.AllTokens.Count(TokenStrength.IsWeak);
        return new(Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(ids)).AsSpan(0, 4)), weak + _weakNetworkTokens);
    }

    // A dry run would show whether a join token is right. A certificate is a credential.
    private static bool OnlyReads(Command command) => command switch
    {
        MutationCommand mutation => mutation is { IsDryRun: true, ShowsJoinToken: false },
        OperatorCommand => command is ClusterStatus or SnapshotRead,
        _ => command is not GetCertificate,
    };

    // The files of tokens may change at any time. Only the thread that replaces the cache logs the change.
    private ImmutableArray<Token> ValidTokens()
    {
        var cached = Volatile.Read(ref _cache);
        var (admins, readers) = (FileContent.Of(options.AdminTokensFile), FileContent.Of(options.ReadOnlyTokensFile));
        if (cached is not null && cached.Admins == admins && cached.Readers == readers) return cached.Tokens;

        // The last match counts, so a token in both lists may only read.
        var present = new TokenCache([.. TokensOf([.. _configured, .. admins.Tokens], false), .. TokensOf([.. _readOnly, .. readers.Tokens], true)], admins, readers);
        if (Interlocked.CompareExchange(ref _cache, present, cached) == cached && cached is not null)
        {
            LogChange(options.AdminTokensFile, cached.Admins, admins);
            LogChange(options.ReadOnlyTokensFile, cached.Readers, readers);
        }

        return present.Tokens;
    }

    private IEnumerable<Token> TokensOf(string[] texts, bool isReadOnly) => texts.Select(text => new Token(text, secret.AdminTokenId(text), isReadOnly));

    private void LogChange(AdminTokensFile? file, FileContent before, FileContent now)
    {
        if (now.Problem is { } problem && problem != before.Problem) logger.AdminTokensUnreadable(file!.FilePath, problem);
        if (now.Tokens != before.Tokens) logger.AdminTokensChanged(file!.FilePath, now.Tokens.Length);
    }

    // All tokens are compared, so that the time does not reveal which one is equal.
    private Token? Find(string token)
    {
        if (!PaddedToken.TryCreate(token, out var given)) return null;
        Token? found = null;
        foreach (var valid in ValidTokens())
        {
            if (valid.Matches(given)) found = valid;
        }

        return found;
    }

    // For an unknown network name, returns the backbone, because it has no token.
    private static NetworkId? NetworkOf(Command command, CredentialRecords records) => command switch
    {
        ListNetworks { Name: { } name } => records.FindNetwork(name) ?? NetworkId.Backbone,
        { Network: { IsBackbone: false } network } => network,
        _ => null,
    };

    private Code RefusalOf(Command command)
    {
        var couldBeOfNetwork = command is { Network.IsBackbone: false, Credential: not Credential.Admin } or ListNetworks { Name: not null };
        return ValidTokens().IsEmpty && !couldBeOfNetwork ? Code.AdminDisabled : Code.AdminTokenInvalid;
    }

    private sealed class Token(string text, uint id, bool isReadOnly)
    {
        private readonly PaddedToken _padded = PaddedToken.TryCreate(text, out var padded) ? padded : default;

        public uint Id { get; } = id;

        public bool IsReadOnly => isReadOnly;

        public Identity Identity { get; } = Identity.Proven(Actor.Admin(id));

        public bool Matches(in PaddedToken given) => _padded.Matches(given);
    }

    private sealed record TokenCache(ImmutableArray<Token> Tokens, FileContent Admins, FileContent Readers);

    private readonly record struct FileContent(ImmutableArray<string> Tokens, string? Problem)
    {
        public static FileContent Of(AdminTokensFile? file) => new(file?.Tokens ?? [], file?.Problem);
    }
}
