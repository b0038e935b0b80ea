using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Membership.Pilot.StateFiles;
using Membership.Protocol.Json;
using Membership.Protocol.Tokens;

namespace Membership.Pilot.Translation;

/// <summary>Translates the records of networks: names, join rules, tokens and policies.</summary>
internal sealed class NetworkTranslation
{
    private readonly ClusterSecret _secret;
    private readonly Dates _dates;
    private readonly NoteList _notes;
    private readonly HashSet<string> _names = new(StringComparer.Ordinal);

    /// <param name="file">The file. Valid names stay, so that a replaced name never takes the name of another network.</param>
    /// <param name="secret">The secret of the new cluster.</param>
    /// <param name="dates">The dates.</param>
    /// <param name="notes">Receives the notes.</param>
    public NetworkTranslation(StateFile file, ClusterSecret secret, Dates dates, NoteList notes)
    {
        _secret = secret;
        _dates = dates;
        _notes = notes;
        _names.UnionWith(file.Networks.Select(network => network.Name));
    }

    /// <summary>Translates a network.</summary>
    /// <param name="stored">The network in the file.</param>
    /// <param name="isNameFree">False when a network with a lower id has the same name.</param>
    /// <param name="members">The number of members in the translated state.</param>
    public Network Translate(StoredNetwork stored, bool isNameFree, int members)
    {
        var id = new NetworkId(stored.Id);
        var (rule, token) = TranslateJoinRule(stored, members);
        return new()
        {
            Id = id,
            Name = TranslateName(stored, isNameFree),
            JoinRule = rule,
            Enterprise = stored.Enterprise,
            CreatedAt = _dates.Created(stored.CreatedAt),
            JoinToken = token is { } join ? new(0, join) : null,
            AdminToken = TranslateAdminToken(stored) is { } admin ? new(0, admin) : null,
            Policy = TranslatePolicy(stored, members),
            Rules = TranslateRules(stored),
        };
    }

    /// <summary>Returns the expression policy as its author wrote it; empty when there is none.</summary>
    public ReadOnlyMemory<byte> TranslateExprPolicy(StoredNetwork stored)
    {
        if (stored.ExprPolicy.IsEmpty) return default;
        var document = HtmlEscapes.Remove(stored.ExprPolicy.Span);
        if (ExprPolicyJson.TryRead(document, out _)) return document;
        _notes.AddNetwork(
            PilotImportCodes.ExprPolicyDropped,
            new(stored.Id),
            $"The expression policy of network {stored.Id} is invalid, longer than 64 KiB or too deeply nested. It is left out, so it does not restrict the members.");
        _notes.MarkWidening();
        return default;
    }

    private string TranslateName(StoredNetwork stored, bool isNameFree)
    {
        if (isNameFree && NameRules.IsLabel(stored.Name, Limits.Production.NameBytesMax) && stored.Name != NameRules.Backbone) return stored.Name;
        var name = $"net-{stored.Id}";
        for (var i = 2; !_names.Add(name); i++) name = $"net-{stored.Id}-{i}";
        _notes.AddNetwork(
            PilotImportCodes.NameReplaced, new(stored.Id), $"The name of network {stored.Id} is {(isNameFree ? "invalid" : "taken")}. The network is called {name}.");
        return name;
    }

    private (JoinRule Rule, TokenVerifier? Token) TranslateJoinRule(StoredNetwork stored, int members)
    {
        var id = new NetworkId(stored.Id);
        if (members == 0)
        {
            var reason = stored.Members.Count > 0 ? $"All members of network {id} are left out" : $"Network {id} has no members";
            _notes.AddNetwork(
                PilotImportCodes.NetworkEmpty,
                id,
                $"{reason}. The registry owns the network, which is closed with a token that nobody knows. A registry admin can add members or set "
                + "another join rule. To give it an owner, import again with one for this network.");
            return Closed();
        }

        switch (stored.JoinRule)
        {
            case "open":
                return (JoinRule.Open, null);
            case "invite" when stored.Enterprise:
                return (JoinRule.Invite, null);
            case "invite":
                return Closed(PilotImportCodes.InviteNotEnterprise, id, "invites need the enterprise flag, which it does not have, so nobody could join");
            case "token" when stored.Token.Length == 0:
                return Closed(PilotImportCodes.JoinTokenMissing, id, "its join rule is 'token', but it has no token, so every node could join");
            case "token" when !NameRules.FitsBytes(stored.Token, ClusterSecret.TokenBytesMax):
                return Closed(PilotImportCodes.JoinTokenTooLong, id, "its join token is longer than 256 bytes");
            case "token":
                return (JoinRule.Token, _secret.MakeVerifier(stored.Token));
            default:
                return Closed(PilotImportCodes.JoinRuleUnknown, id, "its join rule is unknown, so nobody could join");
        }
    }

    private (JoinRule Rule, TokenVerifier? Token) Closed(string code, NetworkId id, string reason)
    {
        _notes.AddNetwork(code, id, $"Network {id} is closed with a token that nobody knows: {reason}. Its owner can set another join rule.");
        return Closed();
    }

    private (JoinRule Rule, TokenVerifier? Token) Closed() =>
        (JoinRule.Token, _secret.MakeVerifier(Convert.ToHexString(RandomNumberGenerator.GetBytes(ClusterSecret.Bytes))));

    private TokenVerifier? TranslateAdminToken(StoredNetwork stored)
    {
        if (stored.AdminToken.Length == 0) return null;
        if (NameRules.FitsBytes(stored.AdminToken, ClusterSecret.TokenBytesMax)) return _secret.MakeVerifier(stored.AdminToken);
        _notes.AddNetwork(
            PilotImportCodes.AdminTokenTooLong, new(stored.Id), $"The admin token of network {stored.Id} is longer than 256 bytes. It is left out.");
        return null;
    }

    private NetworkPolicy TranslatePolicy(StoredNetwork stored, int members)
    {
        var limits = Limits.Production;

        // A network above its limit accepts no further members. A limit of their present number has the same effect.
        var maxMembers = Math.Max(stored.MaxMembers, members);
        if (stored.MaxMembers <= 0 || maxMembers > limits.PolicyMembersMax) maxMembers = 0;
        if (maxMembers != stored.MaxMembers)
        {
            var change = maxMembers > 0 ? $"below their number. The limit becomes {maxMembers}" : "not possible here. The network has no limit";
            AddPolicyNote(stored, $"limit of {stored.MaxMembers} members is {change}");
            if (maxMembers == 0 && stored.MaxMembers > 0) _notes.MarkWidening();
        }

        ImmutableArray<ushort> ports =
            [.. stored.AllowedPorts.Where(port => port is > 0 and <= ushort.MaxValue).Select(port => (ushort)port).Distinct().Take(limits.PolicyPortsMax)];
        if (ports.Length < stored.AllowedPorts.Count)
        {
            AddPolicyNote(
                stored, $"list of {stored.AllowedPorts.Count} ports is too long, or has duplicate or invalid ports. "
                + (ports.IsEmpty ? "It has no valid port, so all ports are allowed" : $"The first {ports.Length} valid ports stay"));
            if (ports.IsEmpty) _notes.MarkWidening();
        }

        var description = TranslateDescription(stored.Description, limits.PolicyDescriptionBytesMax);
        if (description != stored.Description) AddPolicyNote(stored, "description is longer than 256 bytes or has control characters. It is shortened");
        return new((int)maxMembers, ports, description);
    }

    private void AddPolicyNote(StoredNetwork stored, string change) =>
        _notes.AddNetwork(PilotImportCodes.PolicyChanged, new(stored.Id), $"Network {stored.Id}: its {change}.");

    private static string TranslateDescription(string description, int bytesMax)
    {
        if (NameRules.FitsBytes(description, bytesMax) && NameRules.IsPlain(description)) return description;
        var text = new StringBuilder();
        var bytes = 0;
        foreach (var rune in description.EnumerateRunes())
        {
            if (Rune.IsControl(rune)) continue;
            bytes += rune.Utf8SequenceLength;
            if (bytes > bytesMax) break;
            text.Append(rune);
        }

        return text.ToString();
    }

    private RuleSet? TranslateRules(StoredNetwork stored)
    {
        if (stored.Rules.IsEmpty) return null;
        if (RulesJson.TryParse(stored.Rules, out var rules)) return rules;
        _notes.AddNetwork(PilotImportCodes.RulesDropped, new(stored.Id), $"The rules of network {stored.Id} are invalid. They are left out.");
        _notes.MarkWidening();
        return null;
    }
}
