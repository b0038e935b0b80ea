using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Client;
using Membership.Protocol.Json;

namespace Membership.Cli.Commands;

/// <summary>Reads a file that describes networks. Every error names the line, the field and its value.</summary>
internal sealed partial class PlanFile
{
    private const int MebibytesMax = 256;

    // A smaller number is a duration or a year, and a larger one counts milliseconds.
    private const ulong UnixSecondsMin = 1_000_000_000;
    private const ulong UnixSecondsMax = 100_000_000_000;

    private const string MemberExample = """{"node_id":5,"role":"owner","tags":["gateway"]}""";
    private const string NetworkExample = $$"""{"name":"ops","join_rule":"open","members":[{{MemberExample}}]}""";

    private static readonly string[] NetworkKeys =
    [
        "name", "renamed_from", "join_rule", "enterprise", "max_members", "allowed_ports", "description", "rules", "expr_policy", "roles", "members",
        "peer_rules",
    ];

    private static readonly string[] MemberKeys = ["node_id", "role", "tags", "expires_at", "optional", "suspended"];

    private readonly JsonFile _file;

    // The object of each network, to find the place of a later error. Of networks with one name, the last counts.
    private readonly Dictionary<string, JsonObject> _objects = new(StringComparer.Ordinal);

    /// <exception cref="ToolException">The file cannot be read, or has a mistake.</exception>
    public PlanFile(string name)
    {
        _file = new(name, MebibytesMax);
        var root = ObjectOf(_file.Root, $$"""{"networks":[{{NetworkExample}}]}""", "cluster", "networks");
        Cluster = TextOf(root, "cluster");
        Networks = ListOf(root, "networks", ReadNetwork) ?? throw _file.Wrong(root, new("networks", "is missing"));
    }

    /// <summary>The cluster that the file is meant for; null for any cluster.</summary>
    public string? Cluster { get; }

    public IReadOnlyList<NetworkDescription> Networks { get; }

    /// <summary>Returns the error for a fault of the plan, with its line.</summary>
    public ToolException Explain(PlanException fault)
    {
        var (place, line) = (fault.Place, "");
        var found = "";
        if (_objects.TryGetValue(place.Network, out var network))
        {
            var members = ListOf(network, "members", item => ObjectOf(item, MemberExample, MemberKeys));
            var member = members?.FindLast(fields => fields["node_id"].TryGetNumber(uint.MaxValue, out var id) && id == place.Member?.Value);
            line = $"{_file.PlaceOf(member ?? network, place.Field)}: ";

            // The registry's rejection has only a code.
            if (fault.Problem == fault.Code.ToText()) found = Found((member ?? network)[place.Field]);
        }

        var message = $"{line}{place}: {fault.Problem}{found}";
        if (fault.Code == Code.InvalidArgument) return ToolException.WrongArgument($"{message}, correct it");
        var advice = fault.Code switch
        {
            Code.TagInvalid or Code.TooManyTags => "correct it",
            Code.NodeNotFound => "correct the file or set --skip-missing",
            _ => Advice.For(fault.Code),
        };
        return new(ExitCode.Refused, fault.Code.ToName(), $"{message}, {advice}");
    }

    private static string Found(JsonValue value)
    {
        if (value.IsAbsent) return "";
        var lines = SafeText.Shorten(Encoding.UTF8.GetString(value.Raw.Span)).Split('\n', StringSplitOptions.TrimEntries);
        return $" (found {string.Join(' ', lines)})";
    }

    // The result is the same for every layout of the file.
    private static string Compact(JsonValue document)
    {
        using var bytes = new MemoryStream();
        using (var json = new Utf8JsonWriter(bytes, PlanFileWriter.Compact)) document.ToElement().WriteTo(json);
        var text = Encoding.UTF8.GetString(bytes.ToArray());

        // The writer escapes many characters beyond ASCII, which can make a valid policy too long.
        return bytes.Length <= Limits.Production.ExprPolicyBytesMax ? text : Escape().Replace(text, escape =>
            escape.Groups[1].Success && Convert.ToUInt16(escape.Groups[1].Value, 16) is >= 0x7F and var unit ? $"{(char)unit}" : escape.Value);
    }

    [GeneratedRegex(@"\\(?:u([0-9A-F]{4})|.)")]
    private static partial Regex Escape();

    private ToolException Wrong(JsonObject fields, string name, string problem) => _file.Wrong(fields, new(name, problem + Found(fields[name])));

    private ToolException Wrong(JsonValue value, string problem) => _file.Wrong(value, problem + Found(value));

    private NetworkDescription ReadNetwork(JsonValue item)
    {
        var fields = ObjectOf(item, NetworkExample, NetworkKeys);
        var name = TextOf(fields, "name") ?? throw _file.Wrong(fields, new("name", "is missing"));
        _objects[name] = fields;
        return new(name)
        {
            JoinRule = TextOf(fields, "join_rule") is not { } word ? null
                : JoinRuleText.TryParse(word, out var rule) ? rule : throw Wrong(fields, "join_rule", "must be open, token, invite or approval"),
            RenamedFrom = TextOf(fields, "renamed_from"),
            Enterprise = FlagOf(fields, "enterprise"),
            MaxMembers = fields["max_members"].IsAbsent ? null : NumberOf(fields["max_members"], "max_members"),
            AllowedPorts = ListOf(fields, "allowed_ports", port => NumberOf(port, "each of allowed_ports")),
            Description = TextOf(fields, "description"),
            Rules = fields["rules"].IsAbsent ? null : NetworkFiles.ReadRules(_file, fields["rules"]),
            ExprPolicy = ReadExprPolicy(fields),
            Roles = ListOf(fields, "roles", role => NetworkFiles.ReadRole(_file, ObjectOf(role, NetworkFiles.RoleExample, "external_id", "role"))),
            Members = ListOf(fields, "members", ReadMember),
            PeerRules = ListOf(fields, "peer_rules", ReadPair) is { } pairs ? new(pairs) : null,
        };
    }

    private TagPair ReadPair(JsonValue item) => item.Token == JsonTokenType.String && TagPair.TryParse(item.ToText(), out var pair)
        ? pair
        : throw Wrong(item, "each of peer_rules must be a pair of tags such as \"laptop:server\"");

    private string? ReadExprPolicy(JsonObject fields) => fields["expr_policy"] switch
    {
        { Token: JsonTokenType.None } => null,
        { Token: JsonTokenType.Null } => "",
        { Token: JsonTokenType.StartObject } document => Compact(document),
        { Token: JsonTokenType.String } text when ExprPolicyJson.IsValid(text.ToUtf8().ToArray(), needsRules: false) => text.ToText(),
        _ => throw Wrong(fields, "expr_policy", "must be an object, or null for none"),
    };

    private MemberDescription ReadMember(JsonValue item)
    {
        var fields = ObjectOf(item, MemberExample, MemberKeys);
        if (!fields["node_id"].TryGetNumber(int.MaxValue, out var node) || node == 0) throw Wrong(fields, "node_id", "must be the id of a node");
        Role? role = TextOf(fields, "role") is not { } word ? null
            : word.Length > 0 && RoleText.TryParse(word, out var known) ? known : throw Wrong(fields, "role", "must be owner, admin or member");
        var tags = ListOf(fields, "tags", tag => tag.Token == JsonTokenType.String ? tag.ToText() : throw Wrong(tag, "each tag must be a string"));
        return new(new((uint)node), role, tags)
        {
            Expiry = ReadExpiry(fields),
            IsOptional = FlagOf(fields, "optional") ?? false,
            IsSuspended = FlagOf(fields, "suspended") ?? false,
        };
    }

    private Expiry? ReadExpiry(JsonObject fields) => fields["expires_at"] switch
    {
        { IsAbsent: true } => null,
        { Token: JsonTokenType.String } text when Parsing.Expiry(text.ToText()) is { } expiry && (expiry.IsDate || expiry == Expiry.Never) => expiry,
        var number when number.TryGetNumber(UnixSecondsMax, out var seconds) && seconds >= UnixSecondsMin => Expiry.At(DateTimeOffset.FromUnixTimeSeconds((long)seconds)),
        _ => throw Wrong(fields, "expires_at", "must be a date such as \"2030-12-31T18:00:00Z\", Unix seconds, or \"never\""),
    };

    private bool? FlagOf(JsonObject fields, string name) => fields[name] switch
    {
        { IsAbsent: true } => null,
        { Token: JsonTokenType.True or JsonTokenType.False } flag => flag.Token == JsonTokenType.True,
        _ => throw Wrong(fields, name, "must be true or false"),
    };

    // An unknown field is refused, because its author expects an effect.
    private JsonObject ObjectOf(JsonValue value, string example, params string[] keys)
    {
        var fields = _file.ObjectOf(value, keys: null, example);
        for (var place = 0; place < fields.Count; place++)
        {
            if (Encoding.UTF8.GetString(fields.KeyAt(place)) is var key && !keys.Contains(key))
                throw _file.Wrong(fields, new(key, $"is unknown: the fields are {string.Join(", ", keys)}"));
        }

        return fields;
    }

    private string? TextOf(JsonObject fields, string name) => fields[name] switch
    {
        { IsAbsent: true } => null,
        { Token: JsonTokenType.String } text => text.ToText(),
        _ => throw Wrong(fields, name, "must be a string"),
    };

    private uint NumberOf(JsonValue value, string name) =>
        value.TryGetNumber(uint.MaxValue, out var number) ? (uint)number : throw Wrong(value, $"{name} must be a whole number");

    private List<T>? ListOf<T>(JsonObject fields, string name, Func<JsonValue, T> read)
    {
        if (fields[name].IsAbsent) return null;
        if (fields[name].Token != JsonTokenType.StartArray) throw Wrong(fields, name, "must be a list");
        var items = new JsonArray(fields[name]);
        List<T> all = [];
        while (items.TryRead(out var item)) all.Add(read(item));
        return all;
    }
}
