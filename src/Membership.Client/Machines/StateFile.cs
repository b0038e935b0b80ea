using System.Buffers.Binary;
using System.Collections.Immutable;
using System.IO.Hashing;
using System.Text.Json;

namespace Membership.Client;

/// <summary>Stores a machine's state as a snapshot followed by changes, so that a save costs only as much as its change. Thread-safe.</summary>
/// <remarks>
/// A record is its length (4 bytes), a hash (8 bytes) and a <see cref="SavedChange"/> as JSON. Each hash is seeded with the previous record's, and the first
/// with the machine's public key. The file is replaced atomically at the first save of a run, and when the changes outgrow the snapshot.
/// </remarks>
internal sealed class StateFile(MachineFiles files)
{
    public const string Name = "node.state";

    private const int HeaderBytes = sizeof(int) + sizeof(ulong);
    private const int ChangeBytesMin = 64 * 1024;

    private readonly Lock _sync = new();
    private PublicKey _key;
    private MachineState _saved = new();
    private ulong _hash;

    // The bytes that may still be appended; negative if the file must be replaced.
    private long _room = -1;

    /// <summary>The state in the file.</summary>
    public MachineState Saved => Volatile.Read(ref _saved);

    /// <summary>Reads the state of a key or of its successor. Returns false if it had to discard one.</summary>
    public bool TryLoad(PublicKey key, PublicKey? next)
    {
        _key = key;
        if (files.Read(Name) is not { } content) return true;
        var state = Read(content, key) ?? (next is { } successor ? Read(content, successor) : null);
        _saved = state ?? new();
        return state is not null;
    }

    /// <summary>Saves the state that a function returns. It runs under the lock, so a slow caller cannot overwrite a later state.</summary>
    public void Save(Func<MachineState> read)
    {
        lock (_sync)
        {
            var state = read();

            // A failed write can leave part of a record.
            var room = _room;
            _room = -1;
            var change = room < 0 || !files.MayAppend ? null : Encode(ChangeFrom(_saved, state), _hash);

            // A machine that has lost its peers should keep no copy of them.
            _room = change?.Length <= room && state.Cursor is not null ? room - Append(change) : Replace(state);
            Volatile.Write(ref _saved, state);
        }
    }

    /// <summary>Rewrites the file so that its hashes match another key.</summary>
    public void MoveTo(PublicKey key)
    {
        lock (_sync)
        {
            (_key, _room) = (key, -1);
            Save(() => _saved);
        }
    }

    private static ulong SeedOf(PublicKey key) => XxHash64.HashToUInt64(key.ToArray());

    private static ulong HashIn(ReadOnlySpan<byte> record) => BinaryPrimitives.ReadUInt64LittleEndian(record[sizeof(int)..]);

    private static byte[] Encode(SavedChange change, ulong seed)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(change, MachineJson.Default.SavedChange);
        byte[] record = [.. new byte[HeaderBytes], .. json];
        BinaryPrimitives.WriteInt32LittleEndian(record, json.Length);
        BinaryPrimitives.WriteUInt64LittleEndian(record.AsSpan(sizeof(int)), XxHash64.HashToUInt64(json, (long)seed));
        return record;
    }

    // A crash can tear only the last record. Each earlier one is a consistent state with its own cursor.
    private static MachineState? Read(ReadOnlySpan<byte> content, PublicKey key)
    {
        MachineState? state = null;
        for (var hash = SeedOf(key); content.Length >= HeaderBytes;)
        {
            var length = BinaryPrimitives.ReadUInt32LittleEndian(content);
            if (length == 0 || length > content.Length - HeaderBytes) return state;
            var json = content.Slice(HeaderBytes, (int)length);
            hash = XxHash64.HashToUInt64(json, (long)hash);
            if (hash != HashIn(content)) return HeaderBytes + length == content.Length ? state : null;
            var (changed, removed) = JsonSerializer.Deserialize(json, MachineJson.Default.SavedChange)!;
            state = state is null ? changed : changed with { Peers = Apply(state.Peers, changed.Peers, removed) };
            content = content[(HeaderBytes + json.Length)..];
        }

        return state;
    }

    // A JsonElement has no equality, which SetItems would ask for.
    private static ImmutableSortedDictionary<NodeId, JsonElement> Apply(
        ImmutableSortedDictionary<NodeId, JsonElement> peers, ImmutableSortedDictionary<NodeId, JsonElement> changed, List<NodeId> removed) =>
        peers.RemoveRange(removed.Concat(changed.Keys)).AddRange(changed);

    // Both lists are ordered by id.
    private static SavedChange ChangeFrom(MachineState former, MachineState state)
    {
        var (changed, removed) = (ImmutableSortedDictionary.CreateBuilder<NodeId, JsonElement>(), new List<NodeId>());
        using var old = former.Peers.GetEnumerator();
        var hasOld = former.Peers != state.Peers && old.MoveNext();
        foreach (var (id, peer) in former.Peers == state.Peers ? state.Peers.Clear() : state.Peers)
        {
            for (; hasOld && old.Current.Key < id; hasOld = old.MoveNext()) removed.Add(old.Current.Key);
            var isKnown = hasOld && old.Current.Key == id;
            if (!isKnown || !MachineState.AreSame(old.Current.Value, peer)) changed.Add(id, peer);
            if (isKnown) hasOld = old.MoveNext();
        }

        for (; hasOld; hasOld = old.MoveNext()) removed.Add(old.Current.Key);
        return new(state with { Peers = changed.ToImmutable() }, removed);
    }

    private int Append(byte[] record)
    {
        files.Append(Name, record);
        _hash = HashIn(record);
        return record.Length;
    }

    private long Replace(MachineState state)
    {
        var record = Encode(new(state, []), SeedOf(_key));
        files.Replace(Name, record);
        _hash = HashIn(record);
        return Math.Max(record.Length, ChangeBytesMin);
    }
}

/// <summary>A state that has only the new and changed peers.</summary>
internal sealed record SavedChange(MachineState State, List<NodeId> Removed);
