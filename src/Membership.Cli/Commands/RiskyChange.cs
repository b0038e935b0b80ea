using Membership.Cli.Connections;
using Membership.Cli.Infrastructure;
using Membership.Client;
using Membership.Events;

namespace Membership.Cli.Commands;

/// <summary>Runs a command that can take access away: shows its <see cref="AccessPreview"/>, asks at a terminal, and makes the change.</summary>
internal sealed class RiskyChange(CommandContext context, RegistryConnection registry)
{
    // Each network takes several queries.
    private const int NetworksMax = 100;

    private readonly OptionalReads _reads = new(registry.Client, context.Cancel);
    private readonly List<AccessPreview> _previews = [];
    private readonly List<string> _lines = [];
    private readonly List<string> _warnings = [];
    private readonly HashSet<string> _shown = new(StringComparer.Ordinal);
    private NodeInfo? _node;

    /// <summary>The same change as a transaction, for the dry run.</summary>
    public required Transaction Trial { get; init; }

    /// <summary>The sentence for the confirmation. If a node leaves or is suspended, only the words after that node.</summary>
    public required string Consequence { get; init; }

    /// <summary>The network; null for all networks of the node.</summary>
    public NetworkId? Network { get; init; }

    public PeerRules? Rules { get; init; }

    public NodeId? Leaving { get; init; }

    public NodeId? Suspending { get; init; }

    public bool AllowsReturn { get; init; }

    private NodeId? Target => Leaving ?? Suspending;

    private string Question => Target is { } id ? $"node {id} {AccessWarning.WithName(_node, Consequence)}" : Consequence;

    private bool IsDryRun => context.Get(CommonOptions.DryRun);

    private bool IsReviewed => IsDryRun || context.WillAsk;

    /// <summary>Returns the line for a warning about a network.</summary>
    public static string LineOf(string network, AccessWarning warning) => $"warning: {network}: {warning}";

    /// <summary>Looks up a node if the user will be asked about it, so that the question can show its name.</summary>
    public static async Task<NodeInfo?> FindForQuestionAsync(CommandContext context, RegistryConnection registry, NodeId? node) =>
        context.WillAsk && node is { } id ? await new OptionalReads(registry.Client, context.Cancel).NodeAsync(id) : null;

    /// <summary>Runs the command.</summary>
    /// <param name="change">Sends the change and shows its result.</param>
    public async Task RunAsync(Func<Task> change)
    {
        // A script needs --yes only for a departure.
        if (Leaving is not null && !context.WillAsk) context.Confirm(Question);
        await ReadAsync();
        if (IsDryRun) context.Appendix.Add("preview", _lines);
        if (context.WillAsk)
        {
            Show([.. _lines, .. Warnings()]);
            context.Confirm(Question);
        }

        await change();
        if (!IsReviewed && Rules is not null && _previews is [{ Peers.Lost: > 0 }]) Show(_lines.Select(line => $"note: {line}"));
        var notes = Leaving is { } node && !IsDryRun ? await ReadRemovalsAsync(node) : [];
        Show([.. Warnings(), .. notes]);
    }

    private async Task ReadAsync()
    {
        if (Target is { } target) _node = await _reads.NodeAsync(target);

        // The change itself reports a rejection. It can also succeed, as a retry with an idempotency key does.
        if (await _reads.DryRunAsync(Trial) is not { } events)
        {
            if (context.WillAsk) _warnings.Add("warning: there is no preview, because the dry run failed, use --dry-run to see the error");
            return;
        }

        var networks = await FindNetworksAsync();
        var inherited = events.OfType<OwnerChanged>().Select(change => change.Network).ToHashSet();
        foreach (var network in networks.OrderByDescending(network => inherited.Contains(network.Network)).Take(NetworksMax)) await ReadAsync(network, events);
        if (networks.Count > NetworksMax) _warnings.Add($"warning: the preview covers only {NetworksMax} of {networks.Count} networks");

        // A node can expire without being in any network.
        if (Suspending is null || _node is null || AccessPreview.FindExpiry(_node) is not { } expiry) return;
        if (!_previews.SelectMany(preview => preview.Warnings).Contains(expiry)) _warnings.Add($"warning: {expiry}");
    }

    // A node still knows the tokens that it has set in networks that it has left.
    private async Task<List<NetworkInfo>> FindNetworksAsync()
    {
        if (Network is { } id) return await _reads.NetworkAsync(id) is { } only ? [only] : [];
        if (_node is not { Node: var node }) return [];
        var all = await _reads.NetworksAsync() ?? [];
        return [.. all.Where(network => network.AdminTokenSetBy == node || network.JoinTokenSetBy == node).Union(all.Where(HasTarget))];
    }

    private bool HasTarget(NetworkInfo network) => Network is not null || _node!.Networks.Contains(network.Network);

    private async Task ReadAsync(NetworkInfo network, List<Event> events)
    {
        // Counting pairs needs all members. A script that removes or suspends one machine does not show the count, so it skips that work.
        var needsMembers = HasTarget(network) && (IsReviewed || Leaving is null);
        var preview = await AccessPreview.ReadAsync(_reads, new(network.Name, network)
        {
            Rules = Rules,
            Members = needsMembers ? await _reads.MembersAsync(network.Network, only: IsReviewed ? null : Suspending) : null,
            Leaving = Leaving is { } leaving ? [leaving] : [],
            Suspending = Suspending is { } suspending ? [suspending] : [],
            WarnsOfReturn = HasTarget(network) && !AllowsReturn,
            RuleAfterKick = Network is not null && Leaving != registry.Node ? network.JoinRule : null,
            Events = events,
        });
        _previews.Add(preview);
        _lines.AddRange(preview.Changes.Select(line => $"{line}"));
        if (!needsMembers || Leaving is not { } node) return;
        if (await _reads.ValuesAsync(Scope.Of(network.Network, node)) is { Count: > 0 } values)
            _lines.Add($"- {network.Name}: node {node} loses its values: {string.Join(", ", values.Select(TextOf))}");
    }

    // An allocated number cannot be looked up afterwards. Other content may be long or secret.
    private static string TextOf(StoredValue value) => Parsing.Number<uint>($"{value.Content}") is { } number ? $"{value.Name}={number}" : value.Name;

    private async Task<List<string>> ReadRemovalsAsync(NodeId node)
    {
        List<string> notes = [];
        foreach (var preview in _previews)
        {
            if (await preview.ReadDepartureAsync(node, _node?.PublicKey) is not { KeyIds.IsEmpty: false } removal) continue;
            notes.Add(
                $"note: the machine has a removal for its join keys, see 'membership removal list {preview.Id}', "
                + $"a registry admin can undo it with 'membership removal lift {preview.Id} {removal.PublicKey}'");
        }

        return notes;
    }

    private IEnumerable<string> Warnings()
    {
        var all = _previews.SelectMany(preview => preview.Warnings.Select(warning => LineOf(preview.Name, warning))).Concat(_warnings);
        return _reads.Warning is { } incomplete ? all.Append($"warning: {incomplete}") : all;
    }

    private void Show(IEnumerable<string> lines)
    {
        foreach (var line in lines.Where(_shown.Add)) context.Terminal.WriteError(line);
    }
}
