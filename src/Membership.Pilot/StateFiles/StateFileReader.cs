using System.Buffers.Text;
using System.Globalization;
using System.Text.Json;

namespace Membership.Pilot.StateFiles;

/// <summary>Reads the JSON of a state file. The order of the fields does not matter, and unknown fields are skipped.</summary>
internal sealed class StateFileReader
{
    private readonly ReadOnlyMemory<byte> _json;
    private readonly CancellationToken _cancel;
    private readonly StateFile _file = new();
    private readonly NetworkReader _networks;
    private readonly HashSet<uint> _nodeIds = [];
    private readonly List<ushort> _listed = [];

    private StateFileReader(ReadOnlyMemory<byte> json, CancellationToken cancel)
    {
        _json = json;
        _cancel = cancel;
        _networks = new(json, _file);
    }

    /// <summary>Reads a file.</summary>
    /// <param name="json">The JSON object. It was checked, so it is complete and valid.</param>
    /// <param name="cancel">Ends the reading early.</param>
    public static StateFile Read(ReadOnlyMemory<byte> json, CancellationToken cancel)
    {
        try
        {
            return new StateFileReader(json, cancel).Read();
        }
        catch (InvalidOperationException)
        {
            throw new PilotStateException(PilotStateProblem.Damaged, "The file is damaged: a string contains an unpaired surrogate.");
        }
    }

    private StateFile Read()
    {
        var json = new Utf8JsonReader(_json.Span, JsonReading.Options);
        json.Read();
        while (json.TryReadName())
        {
            var name = json.GetString()!;
            json.Read();
            ReadField(name, ref json);
        }

        return _file;
    }

    private void ReadField(string name, ref Utf8JsonReader json)
    {
        switch (name)
        {
            case "next_node":
                _file.NextNode = json.ReadUInt32();
                break;
            case "next_net":
                _file.NextNetwork = json.ReadUInt16();
                break;
            case "nodes":
                ReadNodes(ref json);
                break;
            case "pub_key_idx":
                ReadKeys(ref json);
                break;
            case "networks":
                _networks.ReadAll(ref json, _cancel);
                break;
            case "invite_inbox":
                ReadInvites(ref json);
                break;
            case "rbac_pre_assign":
                ReadPreAssignments(ref json);
                break;
            case "audit_log":
                AuditLogReader.Read(ref json, _file);
                break;
            case "start_time":
                _file.Seen(json.ReadDate());
                break;
            default:
                CountUnused(name, ref json);
                break;
        }
    }

    private void ReadNodes(ref Utf8JsonReader json)
    {
        if (!json.TryEnterObject()) return;
        while (json.TryReadName())
        {
            _cancel.ThrowIfCancellationRequested();
            json.Read();
            var start = json.TokenStartIndex;
            if (!json.TryEnterObject()) continue;
            var node = ReadNode(ref json);
            if (node.Id is 0 or uint.MaxValue || !_nodeIds.Add(node.Id))
                throw new PilotStateException(PilotStateProblem.Damaged, $"The file is damaged: the node at byte {start} has no id, or the id of another node.");
            _file.Nodes.Add(node);
            StateFile.RequireNodeCount(_file.Nodes.Count);
        }
    }

    private LiveNode ReadNode(ref Utf8JsonReader json)
    {
        var node = new LiveNode { ExternalId = "" };
        _listed.Clear();
        while (json.TryReadName())
        {
            if (json.ValueTextEquals("id"u8) && json.Read()) node.Id = json.ReadUInt32();
            else if (json.ValueTextEquals("public_key"u8) && json.Read()) node.Key = ReadKey(ref json);
            else if (json.ValueTextEquals("networks"u8) && json.Read()) ReadListedNetworks(ref json);
            else if (json.ValueTextEquals("external_id"u8) && json.Read()) node.ExternalId = json.ReadText();
            else if (json.ValueTextEquals("task_exec"u8) && json.Read()) node.TaskExec = json.ReadFlag();
            else if (json.ValueTextEquals("owner"u8) && json.Read()) node.HasOwner = json.ReadText().Length > 0;
            else if (json.ValueTextEquals("key_created"u8) && json.Read()) node.KeyCreated = _file.Seen(json.ReadDate());
            else if (json.ValueTextEquals("key_expires"u8) && json.Read()) node.KeyExpires = json.ReadText().Length > 0 ? json.ReadDate() : null;
            else if (json.ValueTextEquals("last_seen"u8) && json.Read()) _file.Seen(json.ReadDate());
            else json.Skip();
        }

        node.Networks = _file.AddListedNetworks(_listed);
        return node;
    }

    private void ReadListedNetworks(ref Utf8JsonReader json)
    {
        if (!json.TryEnterList()) return;
        while (json.TryReadItem())
        {
            if (json.ReadUInt16() is > 0 and var network) _listed.Add(network);
        }
    }

    private void ReadKeys(ref Utf8JsonReader json)
    {
        if (!json.TryEnterObject()) return;
        while (json.TryReadName())
        {
            _cancel.ThrowIfCancellationRequested();
            var key = ReadKey(ref json);
            json.Read();
            _file.Keys.Add(new(json.ReadUInt32(), key));
            StateFile.RequireNodeCount(_file.Keys.Count);
        }
    }

    // The registry accepts several texts for one key. Their last digits differ only in bits that do not belong to the key.
    private static PublicKey? ReadKey(ref Utf8JsonReader json)
    {
        const int TextMax = 64;
        if (json.TokenType == JsonTokenType.Null) return null;
        if (json.TokenType is not (JsonTokenType.String or JsonTokenType.PropertyName)) throw JsonReading.Unexpected(json, "a key");
        if (json.ValueSpan.Length > TextMax * 6) return null;
        Span<byte> text = stackalloc byte[TextMax * 6];
        Span<byte> key = stackalloc byte[TextMax * 6];
        text = text[..json.CopyString(text)];
        return Base64.DecodeFromUtf8(text, key, out _, out var length) == System.Buffers.OperationStatus.Done && length == PublicKey.Length
            ? new(key[..length])
            : null;
    }

    private void ReadInvites(ref Utf8JsonReader json)
    {
        if (!json.TryEnterObject()) return;
        while (json.TryReadName())
        {
            _ = uint.TryParse(json.GetString(), NumberStyles.None, NumberFormatInfo.InvariantInfo, out var target);
            json.Read();
            if (!json.TryEnterList()) continue;
            while (json.TryReadItem())
            {
                if (!json.TryEnterObject()) continue;
                var invite = new StoredInvite { Target = target };
                while (json.TryReadName())
                {
                    if (json.ValueTextEquals("network_id"u8) && json.Read()) invite = invite with { Network = json.ReadUInt16() };
                    else if (json.ValueTextEquals("inviter_id"u8) && json.Read()) invite = invite with { Inviter = json.ReadUInt32() };
                    else if (json.ValueTextEquals("timestamp"u8) && json.Read()) invite = invite with { CreatedAt = _file.Seen(json.ReadDate()) };
                    else json.Skip();
                }

                _file.Invites.Add(invite);
            }
        }
    }

    private void ReadPreAssignments(ref Utf8JsonReader json)
    {
        if (!json.TryEnterObject()) return;
        while (json.TryReadName())
        {
            _ = ushort.TryParse(json.GetString(), NumberStyles.None, NumberFormatInfo.InvariantInfo, out var network);
            json.Read();
            if (!json.TryEnterList()) continue;
            while (json.TryReadItem())
            {
                if (!json.TryEnterObject()) continue;
                var assignment = new StoredPreAssignment(network, "", "");
                while (json.TryReadName())
                {
                    if (json.ValueTextEquals("external_id"u8) && json.Read()) assignment = assignment with { ExternalId = json.ReadText() };
                    else if (json.ValueTextEquals("role"u8) && json.Read()) assignment = assignment with { Role = json.ReadText() };
                    else json.Skip();
                }

                _file.PreAssignments.Add(assignment);
            }
        }
    }

    // Records that have no place in the state, although the user may miss them. All other fields are statistics.
    private void CountUnused(string name, ref Utf8JsonReader json)
    {
        var (label, isSetting) = name switch
        {
            "trust_pairs" => ("trust pairs", false),
            "handshake_inbox" => ("nodes with open handshakes", false),
            "handshake_responses" => ("nodes with handshake responses", false),
            "idp_config" => ("settings of the identity provider", true),
            "audit_export_config" => ("settings of the audit export", true),
            _ => ("", false),
        };
        if (label.Length == 0 || json.TokenType is not (JsonTokenType.StartObject or JsonTokenType.StartArray))
        {
            json.Skip();
            return;
        }

        long count = 0;
        var (depth, isObject) = (json.CurrentDepth, json.TokenType == JsonTokenType.StartObject);
        while (json.Read() && json.CurrentDepth > depth)
        {
            if (isObject) json.Read();
            json.Skip();
            count++;
        }

        if (count > 0) _file.Unused.Add((label, isSetting ? 1 : count));
    }
}
