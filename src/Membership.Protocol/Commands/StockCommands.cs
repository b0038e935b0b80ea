using System.Collections;
using System.Globalization;
using Membership.Audit;
using Membership.Client;
using Membership.Protocol.Answers;
using Membership.Protocol.Forms;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;
using Membership.Queries;

namespace Membership.Protocol.Commands;

/// <summary>The commands that only stock clients of the Pilot Protocol send. They are not in the OpenAPI document, and the client of .NET has no arguments for them.</summary>
internal static class StockCommands
{
    // The number of entries that stock clients expect when they set no limit.
    private const int AuditLogEntries = 100;

    private static readonly Field<string> KeyText = Text(Field.PublicKey.Name);
    private static readonly Field<string> NewKeyText = Text("new_public_key");
    private static readonly Field<string> ListenAddress = Text("listen_addr");
    private static readonly Field<string> Timestamp = Text(Field.Timestamp.Name);
    private static readonly Field<string> Details = Text(Field.Details.Name);
    private static readonly Field<ulong>[] Subjects = [Field.NetworkId.As(FieldTypes.ULong), Field.NodeId.As(FieldTypes.ULong)];

    private static readonly Shape<AuditEntry, None> Entry = new(name: null, a =>
    {
        a.Give(Timestamp, e => DateTimeOffset.FromUnixTimeMilliseconds(e.Time).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture));
        a.Give(Field.Action, e => e.Action);
        foreach (var subject in Subjects) a.Maybe(subject, e => (ulong?)e.Attributes.GetValueOrDefault(subject.Name));
        a.Maybe(Details, DetailsOf);
        return default;
    });

    // Fields other than the key and the address are ignored.
    public static readonly Change<None, RegisterNode, None> Register = new(
        "register", "Registers a node by its public key.", Credential.Any, CommandOrder.Pipelined,
        request: f =>
        {
            var key = f.Message.Receive(KeyText);
            var signedText = SignedText.Register(f.Maybe(ListenAddress) ?? "", key);
            return new(new RegisterNode(NodeCommands.KeyOf(key))) { Challenge = () => new(NodeId.Nobody, signedText) };
        },
        answer: a =>
        {
            a.Give(Field.NodeId, x => x.Results.Node);
            a.Give(Field.NetworkId, _ => NetworkId.Backbone);
            a.Give(Field.Address, x => new(NetworkId.Backbone, x.Results.Node));
            a.Give(Field.PublicKey, x => x.Mutation.PublicKey);
            return default;
        });

    public static readonly Change<NodeId, DeregisterNode, NodeRegistration> Deregister =
        NodeCommands.Deregistration<NodeId>("deregister", f => new DeregisterNode(f.Node(node => node)));

    // The request has no signature by the new key.
    public static readonly Change<NodeId, RotateNodeKey, None> RotateKey = new(
        "rotate_key", "Rotates a node's key.", Credential.Any, CommandOrder.ChangesCredential,
        request: f =>
        {
            var (node, key) = (f.Node(id => id), f.Message.Receive(NewKeyText));
            return new(new RotateNodeKey(node, NodeCommands.KeyOf(key)))
            {
                Challenge = () => new LegacyChallenge(node, SignedText.RotateKey(node, key)) { EarlyText = SignedText.RotateKey(node) },
            };
        },
        answer: a =>
        {
            a.Give(Field.NodeId, x => x.Mutation.Node);
            a.Give(Field.Address, x => new(NetworkId.Backbone, x.Mutation.Node));
            a.Give(Field.PublicKey, x => x.Mutation.PublicKey);
            return default;
        });

    public static readonly Question<None, GetAudit, IReadOnlyList<AuditEntry>, int> GetAuditLog = new(
        "get_audit_log", "Lists the newest audit records.",
        request: f => new(new() { Network = f.Maybe(Field.NetworkId) is { IsBackbone: false } network ? network : null }, f.Limit() ?? AuditLogEntries, null),
        find: (q, s) => Newest(q, s.State),
        answer: a => a.List(Field.Entries, Entry, x => x.Value).Length);

    public static readonly Question<NodeId, GetNode, NodeAnswer, None> GetIdentity = new(
        "get_identity", "Returns a node's external id.",
        request: f => new(f.Take(Field.NodeId, node => node)),
        find: (q, s) => s.State.GetNode(q.Node) is var node && node is not ({ Answer.ExternalId: null } or { Code: Code.NotAuthorized })
            ? (Found<NodeAnswer>)node
            : new ErrorAnswer(Code.AdminRequired),
        answer: a =>
        {
            a.Give(Field.NodeId, x => x.Value.Id);
            a.Give(Field.ExternalId, x => x.Value.ExternalId!);
            return default;
        });

    private static Field<string> Text(string name) => new(name, FieldTypes.Text, Meaning: "", Example: "");

    // The viewer reads a limited number of records at once, so a page can be short although older records follow.
    private static Found<IReadOnlyList<AuditEntry>> Newest(GetAudit q, Viewer state)
    {
        var entries = new List<AuditEntry>();
        ulong? before = null;
        do
        {
            var result = state.GetLatestAudit(q.Filter, q.Limit!.Value - entries.Count, before);
            if (result.Answer is not { } page) return new ErrorAnswer(result.Code);
            entries.AddRange(page.Items);
            before = page.Next;
        }
        while (before is not null && entries.Count < q.Limit);

        return new(entries);
    }

    private static string? DetailsOf(AuditEntry entry)
    {
        var others = entry.Attributes.Where(attribute => !Array.Exists(Subjects, subject => subject.Name == attribute.Key));
        return string.Join(", ", others.Select(attribute => $"{attribute.Key}={TextOf(attribute.Value)}")) is { Length: > 0 } details ? details : null;
    }

    private static string TextOf(object value) => value switch
    {
        bool flag => flag ? "true" : "false",
        IEnumerable items and not string => $"[{string.Join(' ', items.Cast<object>().Select(TextOf))}]",
        _ => $"{value}",
    };
}
