namespace Membership.Pilot.Translation;

/// <summary>Collects the notes of an import.</summary>
internal sealed class NoteList
{
    public List<PilotImportNote> Notes { get; } = [];

    public void Add(string code, string text, long count = 1) => Notes.Add(new(code, null, null, count, text));

    public void AddNode(string code, NodeId node, string text) => Notes.Add(new(code, null, node, 1, text));

    public void AddNetwork(string code, NetworkId network, string text, long count = 1) => Notes.Add(new(code, network, null, count, text));

    public void AddMember(string code, NetworkId network, NodeId node, string text, long count = 1) => Notes.Add(new(code, network, node, count, text));

    /// <summary>Marks the last note as the loss of a restriction.</summary>
    public void MarkWidening() => Notes[^1] = Notes[^1] with { WidensAccess = true };

    /// <summary>Returns the number with the noun, such as <c>1 node</c> or <c>2 nodes</c>.</summary>
    public static string Count(long count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";
}
