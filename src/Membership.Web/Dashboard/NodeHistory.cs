using System.Buffers;
using System.Text;
using Membership.Audit;
using Membership.Serialization;
using Membership.State;

namespace Membership.Web.Dashboard;

/// <summary>A name that a member got at some time.</summary>
internal sealed record GivenName(NodeId Node, NetworkId Network, string Name);

/// <summary>Finds what only the audit trail still knows about departed machines. Results are ordered newest first.</summary>
/// <remarks>Decoding a record is far slower than searching its bytes, so only the records that contain the wanted bytes are decoded.</remarks>
internal sealed class NodeHistory(MembershipState state)
{
    private const string Renamed = "member.renamed";
    private const string Deregistered = "node.deregistered";

    public IEnumerable<GivenName> FindHolders(string name) => NamesWith(Encoding.UTF8.GetBytes(name)).Where(given => given.Name == name);

    public IEnumerable<GivenName> NamesOf(NodeId node) => NamesWith(AttributeOf("node_id"u8, node.Value)).Where(given => given.Node == node);

    public IEnumerable<GivenName> NamesIn(NetworkId network) => NamesWith(AttributeOf("network_id"u8, network.Value)).Where(given => given.Network == network);

    public AuditEntry? FindDeregistration(NodeId node) =>
        Find(Deregistered, AttributeOf("node_id"u8, node.Value)).FirstOrDefault(entry => (ulong)entry.Attributes["node_id"] == node.Value);

    // Returns the end of an attribute's name with its value, as a record encodes them.
    private static byte[] AttributeOf(ReadOnlySpan<byte> name, ulong value)
    {
        var bytes = new ArrayBufferWriter<byte>();
        bytes.Write(name);
        var writer = new FieldWriter(bytes);
        writer.Write(value);
        writer.Flush();
        return bytes.WrittenSpan.ToArray();
    }

    private IEnumerable<GivenName> NamesWith(byte[] part) =>
        from entry in Find(Renamed, part)
        let values = entry.Attributes
        select new GivenName(new((uint)(ulong)values["target_node_id"]), new((ushort)(ulong)values["network_id"]), (string)values["name"]);

    private IEnumerable<AuditEntry> Find(string action, byte[] part)
    {
        var actionBytes = Encoding.UTF8.GetBytes(action);
        for (var number = state.Header.LastAuditNumber; state.Tables.Audit.TryGet(number, out var record); number--)
        {
            if (record.Encoded.Span.IndexOf(actionBytes) < 0 || record.Encoded.Span.IndexOf(part) < 0) continue;
            var entry = AuditRecordFormat.Decode(record.Encoded);
            if (entry.Action == action) yield return entry;
        }
    }
}
