using System.Collections.Immutable;
using Membership.Client;
using Membership.Protocol.Answers;
using Membership.Protocol.Forms;
using Membership.Protocol.Json;
using Membership.Protocol.Machines;
using Membership.Protocol.Requests;
using Membership.Queries;
using static Membership.Protocol.Commands.AnswerParts;

namespace Membership.Protocol.Commands;

/// <summary>The commands for the peers of a node.</summary>
internal static class PeerCommands
{
    private static readonly NamedField Machine = new(MachineFields.Machine, "On a host's route: the node's own networks.");
    private static readonly Field<bool> CatchingUp = new(MachineFields.CatchingUp, FieldTypes.Flag, "On a host's route: more peers follow.", "true");
    private static readonly Field<ImmutableArray<NodeId>> Kept = new(
        MachineFields.Kept, new ListType<NodeId>(FieldTypes.AnyNode), "On a host's route: the peers that may stay in the old list.", "[3]");

    private static readonly Field<string> KeptCursor = new(MachineFields.KeptCursor, FieldTypes.Text, "On a host's route: that list's cursor.", "\"\"");
    private static readonly Field<NodeId> AfterNode = Field.After.As(FieldTypes.AnyNode);
    private static readonly Field<ImmutableArray<string>> PairTexts = Field.Pairs.As(new ListType<string>(FieldTypes.Text, FieldTypes.ItemsKeptMax));

    private static readonly Shape<SharedNetwork, SharedNetwork> Shared = new("SharedNetwork", a => new(
        a.Network(n => n.Network), a.Take(Field.Role, n => n.Role), a.Take(Field.Tags, n => n.Tags)));

    private static readonly Shape<Peer, Peer> Peer = new("Peer", a => new(
        a.Take(Field.NodeId, p => p.Node), a.Take(Field.PublicKey, p => p.PublicKey), a.List(Field.Networks, Shared, p => p.Networks),
        a.List(Field.Values, ValueCommands.Value, p => p.Values))
    {
        IsTruncated = a.IfTrue(Field.ValuesTruncated, p => p.IsTruncated),
    });

    public static readonly Change<(NetworkRef Network, PeerRules Rules), SetPeerRules, NetworkPeerRules> SetPeerRules = new(
        "set_peer_rules", "Replaces the tag pairs that decide which members are peers.", Credential.Any, CommandOrder.Pipelined,
        request: f => new SetPeerRules(f.MutatedNetwork(i => i.Network), Rules(f.Of(i => i.Rules)), f.ActingNode()),
        answer: a => new(a.Network(x => x.Mutation.Network), a.Take(Field.Pairs, x => x.Mutation.Rules)));

    public static readonly Question<PeerSelection, ListPeers, Page<Peer, NodeId>, ListPage<Peer>> ListPeers = new(
        "list_peers", "Lists a node's peers.",
        request: f => new(Selection(f), f.Limit(), f.After(AfterNode)),
        find: (q, s) => s.State.ListPeers(q.Selection, q.Limit ?? PeerView.PageItemsMax, q.After),
        answer: a => new(a.List(Field.Peers, Peer, x => x.Value.Items), a.Maybe(Field.Next, x => Cursor(x.Value.Next?.Value))));

    public static readonly Question<(NodeId Node, NodeId Other), ArePeers, PeersAnswer, bool> ArePeers = new(
        "are_peers", "Checks whether two nodes are peers.",
        request: f => new(f.Take(Field.NodeId, i => i.Node), f.Take(Field.Target, i => i.Other)),
        find: (q, s) => s.State.ArePeers(q.Node, q.Other),
        answer: a =>
        {
            a.Give(Field.NodeId, x => x.Value.Node);
            a.Give(Field.Target, x => x.Value.Other);
            return a.Take(Field.ArePeers, x => x.Value.ArePeers);
        });

    public static readonly Question<WatchPeers, WatchPeers, FoundPeers, PeerUpdate> WatchPeers = new(
        "watch_peers", "Returns a node's peers, and then watches them for changes.",
        request: f => new(
            Selection(f.Of(w => w.Selection)) with { IncludeSelf = f.IfTrue(Field.IncludeSelf, w => w.Selection.IncludeSelf) },
            f.Filled(Field.Cursor, w => w.Cursor), f.Maybe(Field.WaitMs, w => w.WaitMs) ?? Requests.WatchPeers.UsualWaitMs,
            f.IfTrue(Field.Follow, w => w.IsFollowed)),
        find: null,
        answer: a =>
        {
            var page = a.Of(x => x.Value.Page);
            var (isReset, isPartial) = (page.IfTrue(Field.Reset, p => p.IsReset), page.IfTrue(Field.Partial, p => p.IsPartial));
            var self = Self(page);
            var update = new PeerUpdate(
                a.Revision(), isReset, SharedPeers(a.Of(x => x.Value)), page.Take(Field.Removed, p => p.Removed),
                page.Take(Field.Cursor, p => p.SentCursor.ToString()));
            a.IfTrue(Field.More, x => x.Value.IsFollowed);
            if (a.Message.IsWriting) WriteForMachine(page);
            return update with { IsPartial = isPartial, Self = self };
        },
        CommandOrder.Waiting)
    {
        IsPlain = false,
    };

    // Only a host's route sends these fields, so the command's schema omits them.
    private static void WriteForMachine(Fields<PeerPage> page)
    {
        page.Maybe(Field.LifetimeS, p => p.LifetimeS);
        page.IfTrue(CatchingUp, p => p.IsCatchingUp);
        page.Maybe(Kept, p => p.Kept);
        page.Maybe(KeptCursor, p => p.Kept is null ? null : p.Cursor.ForNewList().ToString());
        page.Message.TrySendJson(Machine, page.Sent(p => p.Machine));
    }

    // Many streams send the same objects, or the same bytes.
    private static ImmutableArray<Peer> SharedPeers(Fields<FoundPeers> a)
    {
        if (a.Sent(x => x) is not { } found) return a.List(Field.Peers, Peer, _ => []);
        if (!a.Message.IsWriting) return found.Page.Peers;
        a.Message.SendJsonItems(Field.Peers, found.Page.Items, item => item.Text ??= AnswerWriter.ToText(Peer, item.Peer));
        return [];
    }

    // A host's rendering has set the text already, and an empty one omits the field.
    private static Peer? Self(Fields<PeerPage> a)
    {
        var message = a.Message;
        message.Schema?.Add(Field.Self, message.Schema.Describe(Peer), isRequired: false);
        if (!message.HasSender) return message.Peek(Field.Self.Name).IsAbsent ? null : a.Object(Field.Self, Peer, _ => null!);
        if (a.Sent(page => page.Self) is not { } self) return null;
        if (message.IsWriting) message.TrySendJson(Field.Self, self.Text ??= AnswerWriter.ToText(Peer, self.Peer));
        return self.Peer;
    }

    // The limit counts duplicates, because a replica keeps only the start of a long list.
    private static PeerRules Rules(Fields<PeerRules> f)
    {
        var texts = f.Take(PairTexts, FieldTypes.TextsOf);
        if (texts.Length <= PeerRules.PairsMax && Events.PeerRulesChanged.ReadRules(texts) is { } rules) return rules;
        f.Message.Refuse(new FieldProblem(Field.Pairs.Name, "must be at most 256 strings such as laptop:server"));
        return PeerRules.Nobody;
    }

    private static PeerSelection Selection(Fields<PeerSelection> f)
    {
        var (node, network) = (f.Take(Field.NodeId, s => s.Node), f.Maybe(Field.NetworkId, s => s.Network));
        var names = f.Maybe(Field.ValueNames, s => s.Names.IsEmpty ? default(ImmutableArray<string>?) : s.Names) ?? [];
        if (names.Length > PeerSelection.ValuesMax || !names.All(NameRules.IsValueName))
            f.Message.Refuse(new FieldProblem(Field.ValueNames.Name, "must be at most 16 valid names of values"));
        return new(node) { Network = network, Names = names };
    }
}

/// <summary>A host's form of peers. All streams with this object share the results.</summary>
/// <param name="Render">Returns a peer as valid JSON, or no bytes to hide it.</param>
/// <param name="Version">Differs between two functions whose results may differ.</param>
internal sealed record PeerRendering(Func<Peer, byte[]> Render, string Version)
{
    /// <summary>Returns the stream's own node in the same way; null when the streams do not include it.</summary>
    public Func<Peer, byte[]>? RenderSelf { get; init; }

    /// <inheritdoc cref="PeerSelection.HostPlan"/>
    public AddressPlan? HostPlan { get; init; }
}

/// <summary>A page of a stream of peers, and whether the replica sends another one without a request.</summary>
internal sealed record FoundPeers(PeerPage Page, bool IsFollowed);
