using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;
using System.IO.Hashing;
using System.Security.Cryptography;
using Membership.Audit;
using Membership.Collections;
using Membership.Serialization;
using Membership.State;

namespace Membership.Snapshots;

/// <summary>Writes snapshots. Equal states have equal snapshots. <c>SnapshotLayout</c> describes the format.</summary>
/// <remarks>The state is immutable, so new entries can be applied while a snapshot is written.</remarks>
public static class SnapshotWriter
{
    /// <summary>Writes a complete state. Does not flush or close the stream.</summary>
    /// <returns>The header of the snapshot.</returns>
    public static SnapshotHeader Write(MembershipState state, Stream output) => Write(state, output, SnapshotLayout.BlockRawTarget);

    /// <summary>Writes a complete state with another block size, so that tests get many blocks from a small state.</summary>
    internal static SnapshotHeader Write(MembershipState state, Stream output, int blockBytes)
    {
        ArgumentNullException.ThrowIfNull(state);
        ArgumentNullException.ThrowIfNull(output);
        var header = HeaderOf(state);
        using var blocks = new BlockWriter(output, blockBytes);
        blocks.WriteHeader(header);
        new RecordStream(blocks).AddAll(state);
        blocks.WriteFooter();
        return header;
    }

    /// <summary>Returns the header that a snapshot of this state has.</summary>
    public static SnapshotHeader HeaderOf(MembershipState state)
    {
        ArgumentNullException.ThrowIfNull(state);
        var records = new RecordStream(blocks: null);
        records.AddAll(state);
        return new(
            state.ClusterId,
            state.Version,
            state.AppliedIndex,
            state.AppliedTerm,
            state.Revision,
            state.ClusterTime,
            records.Count,
            state.Digest);
    }

    /// <summary>Counts the records of a state, and writes them in canonical order.</summary>
    /// <param name="blocks">Receives the records; null to count them only.</param>
    private sealed class RecordStream(BlockWriter? blocks)
    {
        private delegate void Format<in T>(ref FieldWriter w, T record);

        private delegate void Format<in TKey, in TValue>(ref FieldWriter w, TKey key, TValue value);

        public long Count { get; private set; }

        public void AddAll(MembershipState state)
        {
            var t = state.Tables;
            Add(RecordKind.Header, state.Header, static (ref w, header) => RecordFormat.Write(ref w, header));
            Add(RecordKind.Network, t.Networks, static (ref w, _, network) => RecordFormat.Write(ref w, network));
            Add(RecordKind.ExprPolicy, t.ExprPolicies, static (ref w, network, document) => RecordFormat.Write(ref w, network, document));
            Add(RecordKind.PreAssignment, t.PreAssignments, static (ref w, key, role) => RecordFormat.Write(ref w, new NetworkId((ushort)key.Network), role));
            Add(RecordKind.FreedId, t.FreedIds, static (ref w, deletedAt, freed) => RecordFormat.Write(ref w, deletedAt, freed));
            Add(RecordKind.Node, t.Nodes, static (ref w, id, node) => RecordFormat.Write(ref w, id, node));
            Add(RecordKind.FormerKey, t.FormerKeys, static (ref w, key, former) => RecordFormat.Write(ref w, key, former));
            AddMembers(t.Members);
            Add(RecordKind.Invite, t.Invites, static (ref w, key, invite) => RecordFormat.Write(ref w, key, invite));
            Add(RecordKind.Session, t.Sessions, static (ref w, key, session) => RecordFormat.Write(ref w, key, session));
            foreach (var (key, session) in t.Sessions) AddOutcomes(key, session.Outcomes);
            AddTrail(RecordKind.Audit, t.Audit);
            Add(RecordKind.ValueDeclaration, t.Values.Declarations, static (ref w, _, declaration) => FieldFormats.Write(ref w, declaration));
            Add(RecordKind.Value, t.Values.Rows, static (ref w, key, row) => RecordFormat.Write(ref w, key, row));
            AddTrail(RecordKind.ValueEvent, t.Values.Events);
            Add(RecordKind.KeyedOutcome, t.KeyedOutcomes, static (ref w, key, keyed) => RecordFormat.Write(ref w, key, keyed));
            Add(RecordKind.NodeEnd, t.Ends.Nodes, static (ref w, node, expiry) => RecordFormat.Write(ref w, node, expiry));
            Add(RecordKind.MemberEnd, t.Ends.Members, static (ref w, key, expiry) => RecordFormat.Write(ref w, key, expiry));
            Add(RecordKind.JoinKey, t.Joins.Keys, static (ref w, name, key) => RecordFormat.Write(ref w, name, key));
            Add(RecordKind.JoinRequest, t.Joins.Requests, static (ref w, key, time) => RecordFormat.Write(ref w, key, time));
            foreach (var reader in t.Readers) Add(RecordKind.Reader, reader, RecordFormat.Write);
            Add(RecordKind.RemovedPair, t.Joins.RemovedPairs, static (ref w, pair, removed) => RecordFormat.Write(ref w, pair, removed));
            Add(RecordKind.Removal, t.Joins.Removals, static (ref w, key, removal) => RecordFormat.Write(ref w, key, removal));
            Add(RecordKind.Renewal, t.Renewals, static (ref w, node, renewal) => RecordFormat.Write(ref w, node, renewal));
            Add(RecordKind.Suspension, t.Suspensions, static (ref w, key, _) => PeerRecordFormat.WriteSuspension(ref w, key));
            Add(RecordKind.Pool, t.Values.Pools, static (ref w, pool, history) => PeerRecordFormat.Write(ref w, pool, history));
            Add(RecordKind.KeptExpiry, t.Joins.KeptExpiries, static (ref w, key, expiry) => RecordFormat.Write(ref w, key, expiry));
            AddMachines(t.Machines);
        }

        private void AddMachines(in MachineTables machines)
        {
            if (machines.Settings is { } settings) Add(RecordKind.MachineSettings, settings, MachineRecordFormat.Write);
            Add(RecordKind.Seen, machines.Seen, static (ref w, node, time) => MachineRecordFormat.WriteSeen(ref w, node, time));
            Add(RecordKind.Claim, machines.Claims, static (ref w, node, hostName) => MachineRecordFormat.WriteClaim(ref w, node, hostName));
            Add(RecordKind.MemberName, machines.Names, static (ref w, member, name) => MachineRecordFormat.WriteName(ref w, member, name));
            Add(RecordKind.PendingEnrolment, machines.Pending, static (ref w, member, pending) => MachineRecordFormat.Write(ref w, member, pending));
        }

        private void Add<T>(RecordKind kind, T record, Format<T> format)
        {
            Count++;
            if (blocks is null) return;
            var w = blocks.Begin(kind);
            format(ref w, record);
            blocks.End(ref w);
        }

        private void Add<TKey, TValue>(RecordKind kind, in OrderedMap<TKey, TValue> table, Format<TKey, TValue> format)
            where TKey : IComparable<TKey>
        {
            Count += table.Count;
            if (blocks is null) return;
            foreach (var (key, value) in table)
            {
                var w = blocks.Begin(kind);
                format(ref w, key, value);
                blocks.End(ref w);
            }
        }

        private void AddMembers(in MemberMap members)
        {
            Count += members.Count;
            if (blocks is null) return;
            foreach (var ((node, network), member) in members)
            {
                var w = blocks.Begin(RecordKind.Member);
                RecordFormat.Write(ref w, new MemberKey(network, node), member);
                blocks.End(ref w);
            }
        }

        private void AddOutcomes(in SessionKey key, in SessionOutcomes outcomes)
        {
            Count += outcomes.Count;
            if (blocks is null) return;
            foreach (var (sequence, outcome) in outcomes)
            {
                var w = blocks.Begin(RecordKind.Outcome);
                RecordFormat.Write(ref w, key, sequence, outcome);
                blocks.End(ref w);
            }
        }

        private void AddTrail(RecordKind kind, in AuditTrail trail)
        {
            Count += trail.Count;
            if (blocks is null) return;
            foreach (var (_, record) in trail)
            {
                var w = blocks.Begin(kind);
                w.Write(record.Encoded.Span);
                blocks.End(ref w);
            }
        }
    }

    /// <summary>Collects records in blocks, compresses the blocks and computes their checksums.</summary>
    private sealed class BlockWriter(Stream output, int blockBytes) : IDisposable
    {
        private readonly IncrementalHash _whole = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        private readonly ArrayBufferWriter<byte> _raw = new(blockBytes * 2);
        private byte[] _stored = new byte[BrotliEncoder.GetMaxCompressedLength(blockBytes * 2)];

        public void WriteHeader(SnapshotHeader header)
        {
            Span<byte> magic = stackalloc byte[SnapshotLayout.MagicLength];
            SnapshotLayout.Magic.CopyTo(magic);
            magic[^1] = SnapshotLayout.Newest;
            Put(magic);
            var w = new FieldWriter(_raw);
            SnapshotHeaderFormat.Write(ref w, header);
            w.Flush();
            CloseBlock();
        }

        public FieldWriter Begin(RecordKind kind)
        {
            var w = new FieldWriter(_raw);
            w.Write((byte)kind);
            return w;
        }

        public void End(ref FieldWriter w)
        {
            w.Flush();
            if (_raw.WrittenCount >= blockBytes) CloseBlock();
        }

        public void WriteFooter()
        {
            if (_raw.WrittenCount > 0) CloseBlock();
            CloseBlock();
            Span<byte> sum = stackalloc byte[SnapshotLayout.FooterLength];
            _whole.GetHashAndReset(sum);
            output.Write(sum);
        }

        public void Dispose() => _whole.Dispose();

        private void CloseBlock()
        {
            var raw = _raw.WrittenSpan;
            var needed = BrotliEncoder.GetMaxCompressedLength(raw.Length);
            if (_stored.Length < needed) _stored = new byte[needed];
            // Compression is fast rather than strong, because snapshots are written while entries are applied. The window of 2^18 bytes holds a whole
            // block.
            var compressed = BrotliEncoder.TryCompress(raw, _stored, out var length, quality: 1, window: 18) && length < raw.Length;
            var stored = compressed ? _stored.AsSpan(0, length) : raw;
            Span<byte> header = stackalloc byte[SnapshotLayout.BlockHeaderLength];
            BinaryPrimitives.WriteInt32LittleEndian(header, stored.Length);
            BinaryPrimitives.WriteInt32LittleEndian(header[4..], raw.Length);
            BinaryPrimitives.WriteUInt64LittleEndian(header[8..], BlockChecksum.Of(header[..8], stored));
            Put(header);
            Put(stored);
            _raw.ResetWrittenCount();
        }

        private void Put(ReadOnlySpan<byte> bytes)
        {
            _whole.AppendData(bytes);
            output.Write(bytes);
        }
    }
}
