using System.CommandLine;
using System.Text;
using Membership.Cli.Connections;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Client;
using Membership.Protocol.Json;
using Membership.Protocol.Signing;

namespace Membership.Cli.Commands;

/// <summary><c>membership value …</c></summary>
internal static class ValueCommands
{
    private static readonly Argument<string> Name = new("NAME") { Description = "1 to 128 characters of a-z 0-9 . _ - / :" };
    private static readonly Argument<string> Content = new("CONTENT") { Description = "a string, JSON or base64 bytes, depending on --kind" };
    private static readonly Option<IdOrName<NetworkId>> Network =
        Arguments.NetworkFilter("the network that the value belongs to; add --of for a member's value");
    private static readonly Option<IdOrName<NetworkId>> Among = Arguments.NetworkFilter("search the values of this network's members");
    private static readonly Option<IdOrName<NodeId>> Of =
        Arguments.NodeOption("--of", "the node that the value belongs to; omit both --of and --network for a cluster value");
    private static readonly Option<string> OnlyName = new("--name") { Description = "only values with this name", HelpName = "NAME" };
    private static readonly Option<bool> Nested = new("--nested") { Description = "include the network's member values, or all values in the cluster" };
    private static readonly Option<bool> Unique = new("--unique") { Description = "require values with this name to be unique" };
    private static readonly Option<bool> Quiet = new("--quiet") { Description = "emit no events when these values change" };
    private static readonly Option<ValueAccess> Readers = Access("--readers", "who can read the values (default: admins)", ValueAccess.Peers);
    private static readonly Option<ValueAccess> Writers = Access("--writers", "who can set and remove the values (default: admins)", ValueAccess.Holder);

    private static readonly Argument<uint> First = Bound("FIRST", "the lowest number in the range");
    private static readonly Argument<uint> Last = Bound("LAST", "the highest number in the range");

    private static readonly Option<IdOrName<NodeId>> Holder =
        Arguments.NodeOption("--of", "the node to allocate the number to (required); add --network for a member", isRequired: true);

    private static readonly Option<uint> MaxBytes = new("--max-bytes")
    {
        Description = "the maximum value size in bytes (default: 65536)",
        HelpName = "N",
        CustomParser = Parsing.Of<uint>(word => Parsing.Number<uint>(word), "a number of bytes"),
    };

    private static readonly Option<ScopeKinds> Scopes = new("--scopes")
    {
        Description = "the scopes in which the value can be set, such as node,member (default: all)",
        HelpName = "KINDS",
        CustomParser = Parsing.Of<ScopeKinds>(
            word => ScopeKindsText.TryParse([.. word.Split(',')], out var kinds) ? kinds : null, "a list of cluster, node, network and member"),
    };

    private static readonly Option<ValueKind> Kind = new("--kind")
    {
        Description = "the content type (default: text)",
        HelpName = "text|json|bytes",
        CustomParser = Parsing.Of<ValueKind>(
            word => word switch { "text" => ValueKind.Text, "json" => ValueKind.Json, "bytes" => ValueKind.Bytes, _ => null }, "text, json or bytes"),
    };

    public static IEnumerable<ToolCommand> All =>
    [
        new ChangeCommand(
            "value set", "Creates or replaces a value.", [Name, Content, Kind, Network, Of],
            SetAsync),

        new ChangeCommand(
            "value allocate", "Allocates a free number from a range to a node or member as a unique value, or shows the one it already has.",
            [Name, First, Last, Network, Holder], AllocateAsync),

        new ChangeCommand(
            "value remove", "Removes a value.", [Name, Network, Of, CommonOptions.Yes],
            async (context, registry) =>
            {
                var holder = await RiskyChange.FindForQuestionAsync(context, registry, context.Get(Of));
                var rest = context.Get(Network) is { } network ? $"in network {network} will be removed" : "will be removed";
                var removal = holder is null ? $"{ScopeOf(context)} will be removed" : $"node {holder.Node} {AccessWarning.WithName(holder, rest)}";
                context.Confirm($"the value {context.Get(Name)} of {removal}");
                await context.ShowAsync(registry.Client.RemoveValueAsync(ScopeOf(context), context.Get(Name), context.Cancel), ToFields);
            }),

        new RegistryCommand(
            "value get", "Shows a value.", [Name, Network, Of, ConnectionOptions.Consistency],
            (context, registry) => context.ShowAsync(
                registry.Client.GetValueAsync(ScopeOf(context), context.Get(Name), registry.ReadOptions, context.Cancel), ToFields)),

        new RegistryCommand(
            "value find", "Looks up a unique value by its name and content.", [Name, Content, Kind, Among, ConnectionOptions.Consistency],
            (context, registry) => context.ShowAsync(
                registry.Client.FindValueAsync(context.Get(Name), ContentOf(context), context.Get(Among), registry.ReadOptions, context.Cancel), ToFields)),

        new RegistryCommand("value list", "Lists the values that you can read.", [Network, Of, OnlyName, Nested, ConnectionOptions.Consistency], ListAsync),

        new ChangeCommand(
            "value declare", "Declares the rules for all values with a given name, replacing any previous rules.",
            [Name, Unique, Readers, Writers, MaxBytes, Quiet, Scopes],
            (context, registry) => context.ShowAsync(registry.Client.DeclareValueAsync(DeclarationOf(context), context.Cancel), ToFields)),

        new RegistryCommand("value declarations", "Lists the declared value names and their rules.", [ConnectionOptions.Consistency], ListDeclarationsAsync),
    ];

    private static Task SetAsync(CommandContext context, RegistryConnection registry)
    {
        var change = context.ShowAsync(registry.Client.SetValueAsync(ScopeOf(context), context.Get(Name), ContentOf(context), context.Cancel), ToFields);
        return new ValueErrors(context, registry.Client, ScopeOf(context), context.Get(Name)).ExplainAsync(change);
    }

    private static Task AllocateAsync(CommandContext context, RegistryConnection registry)
    {
        var (first, last) = (context.Get(First), context.Get(Last));
        if (last < first) throw ToolException.WrongArgument($"LAST ({last}) is below FIRST ({first}), correct the range");
        var scope = new Scope(context.Get(Network), context.Get(Holder));
        var change = context.ShowAsync(
            registry.Client.AllocateValueAsync(scope, context.Get(Name), first, last, context.Cancel),
            held => new() { { "name", context.Get(Name) }, { "number", held.Number }, { "existing", held.Existing } });
        return new ValueErrors(context, registry.Client, scope, context.Get(Name)) { Range = $"{first} to {last}" }.ExplainAsync(change);
    }

    private static Task ListAsync(CommandContext context, RegistryConnection registry)
    {
        var values = registry.Client.EnumerateValuesAsync(
            new(ScopeOf(context)) { Name = context.Get(OnlyName), Nested = context.Get(Nested) }, registry.ReadOptions, context.Cancel);
        return context.ShowAsync(new("values", ["network_id", "node_id", "name", "kind", "content", "set_at_revision"], values.Select(ToFields)));
    }

    private static async Task ListDeclarationsAsync(CommandContext context, RegistryConnection registry)
    {
        var all = (await registry.Client.ListValueDeclarationsAsync(registry.ReadOptions, context.Cancel)).Require();
        await context.ShowAsync(new("declarations", ["name", "unique", "readers", "writers", "max_bytes", "quiet", "scopes"], all.Select(ToFields).ToAsyncEnumerable()));
    }

    private static Option<ValueAccess> Access(string name, string description, ValueAccess max)
    {
        string[] words = [.. Enum.GetValues<ValueAccess>().Where(access => access <= max).Select(access => access.ToText())];
        return new(name)
        {
            Description = description,
            HelpName = string.Join('|', words),
            CustomParser = Parsing.Of<ValueAccess>(word => ValueAccessText.TryParse(word, out var access) && access <= max ? access : null, string.Join(" or ", words)),
        };
    }

    private static Argument<uint> Bound(string name, string description) => new(name)
    {
        Description = description,
        CustomParser = Parsing.Of<uint>(word => Parsing.Number<uint>(word), $"a number from 0 to {uint.MaxValue}"),
    };

    private static Scope ScopeOf(CommandContext context) => new(context.Get(Network), context.Get(Of));

    private static ValueDeclaration DeclarationOf(CommandContext context) => new(context.Get(Name))
    {
        Unique = context.Get(Unique),
        Readers = context.Get(Readers),
        Writers = context.Get(Writers),
        MaxBytes = context.Get(MaxBytes),
        Quiet = context.Get(Quiet),
        Scopes = context.Get(Scopes),
    };

    private static ValueContent ContentOf(CommandContext context)
    {
        var (kind, text) = (context.Get(Kind), context.Get(Content));
        if (kind == ValueKind.Bytes)
            return Base64Text.TryDecode(text, out var bytes) ? new(kind, bytes) : throw ToolException.WrongArgument("the content is not base64, correct it");

        var content = new ValueContent(kind, Encoding.UTF8.GetBytes(kind == ValueKind.Json ? text.Trim() : text));
        return kind == ValueKind.Text || ValueJson.IsValid(content.Bytes.Span) ? content : throw ToolException.WrongArgument("the content is not JSON, correct it");
    }

    private static Fields ToFields(ValueChange change) => new() { { "name", change.Name }, { "existing", change.Existing } };

    internal static Fields ToFields(StoredValue value) => new()
    {
        { "network_id", value.Scope.Network },
        { "node_id", value.Scope.Node },
        { "name", value.Name },
        { "kind", value.Content.Kind switch { ValueKind.Text => "text", ValueKind.Json => "json", _ => "bytes" } },
        { "content", value.Content.Kind == ValueKind.Json ? new RawJson(value.Content.ToString()) : value.Content.ToString() },
        { "set_at_revision", value.Revision },
    };

    private static Fields ToFields(ValueDeclaration declaration) => new()
    {
        { "name", declaration.Name },
        { "unique", declaration.Unique },
        { "readers", declaration.Readers.ToText() },
        { "writers", declaration.Writers.ToText() },
        { "max_bytes", declaration.MaxBytes },
        { "quiet", declaration.Quiet },
        { "scopes", declaration.Scopes.ToTexts() },
    };
}
