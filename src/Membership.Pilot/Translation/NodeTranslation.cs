using System.Runtime.InteropServices;
using Membership.Pilot.StateFiles;
using Membership.Protocol.Signing;
using Membership.Snapshots;

namespace Membership.Pilot.Translation;

/// <summary>
/// Translates the nodes. A node that was silent when the file was written is only in the list of keys. Such a list can have several keys for one node, because
/// the old registry gave a node to a new key with the same e-mail address.
/// </summary>
internal sealed class NodeTranslation(StateFile file, PilotImportOptions options, Dates dates, NoteList notes)
{
    private const int KeysShownMax = 10;

    private readonly Dictionary<uint, NodeKeys> _nodes = [];

    /// <summary>Adds all nodes with a valid key to the state.</summary>
    public void AddTo(StateBuilder state, CancellationToken cancel)
    {
        CollectKeys();
        ChooseKeys();
        var ids = _nodes.Keys.ToArray();
        Array.Sort(ids);
        DropInvalidKeys(ids, cancel);
        DropSharedKeys(ids);
        var now = options.Clock.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (var id in ids)
        {
            if (_nodes[id] is not { Key: { } key } node) continue;
            var expiry = node.LiveIndex < 0 ? null : file.Nodes[node.LiveIndex].KeyExpires;
            if (expiry > 0 && expiry <= now)
            {
                _nodes[id] = node with { Key = null };
                notes.AddNode(PilotImportCodes.KeyExpired, new(id), $"The key of node {id} has expired. The node is left out, with its memberships.");
                continue;
            }

            state.AddNode(new(id), Translate(id, key, node.LiveIndex));
            if (expiry is { } date) TranslateExpiry(state, new(id), date);
        }

        var owners = file.Nodes.Count(node => node.HasOwner);
        if (owners > 0)
        {
            notes.Add(
                PilotImportCodes.RecoveryByOwner,
                $"The e-mail address of {NoteList.Count(owners, "node")} could register a new key. Here, an admin replaces a lost key.",
                owners);
        }
    }

    /// <summary>Returns true when the node is in the translated state.</summary>
    public bool IsTranslated(uint id) => _nodes.TryGetValue(id, out var node) && node.Key is not null;

    /// <summary>Returns true when the node was left out. A note reports this node.</summary>
    public bool IsLeftOut(uint id) => _nodes.TryGetValue(id, out var node) && node.Key is null;

    /// <summary>Returns the position of the node in the list of live nodes; -1 when the node was silent.</summary>
    public int LiveIndexOf(uint id) => _nodes[id].LiveIndex;

    private void CollectKeys()
    {
        for (var i = 0; i < file.Nodes.Count; i++) _nodes[file.Nodes[i].Id] = new() { Key = file.Nodes[i].Key, LivePosition = i + 1 };
        foreach (var (id, key) in file.Keys)
        {
            if (id is 0 or uint.MaxValue) continue;
            ref var node = ref CollectionsMarshal.GetValueRefOrAddDefault(_nodes, id, out _);
            if (node.Key is null) node.Key = key;
            else if (key is { } other && other != node.Key) (node.Others ??= []).Add(other);
        }

        StateFile.RequireNodeCount(_nodes.Count);
    }

    private void ChooseKeys()
    {
        foreach (var (id, key) in options.Keys)
        {
            ref var node = ref CollectionsMarshal.GetValueRefOrNullRef(_nodes, id.Value);
            if (System.Runtime.CompilerServices.Unsafe.IsNullRef(ref node) || (node.Key != key && node.Others?.Contains(key) != true))
                throw new PilotStateException(PilotStateProblem.KeyInvalid, $"The file does not have the given key for node {id}.");
            if (node.Others is null) continue;
            node.Key = key;
            node.Others = null;
            notes.AddNode(PilotImportCodes.NodeKeyChosen, id, $"Node {id} has several keys in the file. The given key stays.");
        }

        foreach (var id in _nodes.Where(node => node.Value.Others is not null).Select(node => node.Key).Order().ToList())
        {
            ref var node = ref CollectionsMarshal.GetValueRefOrNullRef(_nodes, id);
            if (node.LiveIndex >= 0 && file.Nodes[node.LiveIndex].Key is not null)
            {
                notes.AddNode(PilotImportCodes.NodeKeyChosen, new(id), $"Node {id} has several keys in the file. The key that it used last stays.");
                continue;
            }

            var keys = string.Join(", ", node.Others!.Prepend(node.Key!.Value).Take(KeysShownMax));
            node.Key = null;
            notes.AddNode(
                PilotImportCodes.NodeKeyAmbiguous,
                new(id),
                $"Node {id} has several keys in the file, and a wrong key would take over its memberships. The node is left out. "
                + $"Import again with the right key to keep it: {keys}.");
        }
    }

    private void DropInvalidKeys(uint[] ids, CancellationToken cancel)
    {
        // The check of a key takes much longer than all other steps for a node.
        var isValid = new bool[ids.Length];
        Parallel.For(0, ids.Length, new ParallelOptions { CancellationToken = cancel }, i => isValid[i] = _nodes[ids[i]].Key is { } key && KeyValidity.IsValid(key));
        for (var i = 0; i < ids.Length; i++)
        {
            if (isValid[i]) continue;
            ref var node = ref CollectionsMarshal.GetValueRefOrNullRef(_nodes, ids[i]);

            // A node with several keys has its own note.
            if (node.Others is null || node.Key is not null)
                notes.AddNode(PilotImportCodes.NodeKeyInvalid, new(ids[i]), $"Node {ids[i]} has no valid key. The node is left out, with its memberships.");
            node.Key = null;
        }
    }

    // The registry accepts several texts for one key, and gives each text a node of its own. It does not check who registers a key. So the key belongs to the
    // first of these nodes, even if only a later one was alive.
    private void DropSharedKeys(uint[] ids)
    {
        var holders = new Dictionary<PublicKey, uint>(ids.Length);
        foreach (var id in ids)
        {
            ref var node = ref CollectionsMarshal.GetValueRefOrNullRef(_nodes, id);
            if (node.Key is not { } key || holders.TryAdd(key, id)) continue;
            node.Key = null;
            notes.AddNode(
                PilotImportCodes.NodeKeyInvalid, new(id), $"Node {id} has the key of node {holders[key]}. Node {id} is left out, with its memberships.");
        }
    }

    private void TranslateExpiry(StateBuilder state, NodeId id, long date)
    {
        if (date == 0)
        {
            notes.AddNode(PilotImportCodes.KeyExpiryDropped, id, $"The expiry of the key of node {id} is not a date, so the key stays valid.");
            notes.MarkWidening();
            return;
        }

        state.SetNodeExpiry(id, date);
        var when = DateTimeOffset.FromUnixTimeMilliseconds(date);
        notes.AddNode(PilotImportCodes.KeyExpiryMoved, id, $"Node {id} expires with its key at {when:u}, even if it rotates the key.");
    }

    private Node Translate(uint id, PublicKey key, int liveIndex)
    {
        if (liveIndex < 0) return new(key, KeyVersion: 1, "", TaskExec: false, dates.Registered(id, keyCreated: 0));
        var live = file.Nodes[liveIndex];
        var externalId = live.ExternalId;
        if (!NameRules.FitsBytes(externalId, Limits.Production.ExternalIdBytesMax))
        {
            notes.AddNode(PilotImportCodes.ExternalIdDropped, new(id), $"The external id of node {id} is longer than 256 bytes. It is left out.");
            externalId = "";
        }

        return new(key, KeyVersion: 1, externalId, live.TaskExec, dates.Registered(id, live.KeyCreated));
    }

    /// <summary>The keys of a node in the file.</summary>
    private struct NodeKeys
    {
        /// <summary>The key that the node keeps; null when the node is left out.</summary>
        public PublicKey? Key;

        /// <summary>Further keys; null when there are none.</summary>
        public List<PublicKey>? Others;

        /// <summary>The position in the list of live nodes, starting at 1; 0 when the node was silent.</summary>
        public int LivePosition;

        public readonly int LiveIndex => LivePosition - 1;
    }
}
