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
    public static SnapshotHeader Write(MembershipState state, Stream output)
    {
        ArgumentNullException.ThrowIfNull(state);
        ArgumentNullException.ThrowIfNull(output);
        var header = HeaderOf(state);
        using var blocks = new BlockWriter(output);
        blocks.WriteHeader(header);
        var records = new RecordStream(blocks);
        records.WriteAll(state);
        blocks.WriteFooter();
        return header;
    }

    /// <summary>Returns the header that a snapshot of this state has.</summary>
    public static SnapshotHeader HeaderOf(MembershipState state)
    {
        ArgumentNullException.ThrowIfNull(state);
        var t = state.Tables;
        long records = 1 + t.Networks.Count + t.ExprPolicies.Count + t.PreAssignments.Count + t.FreedIds.Count
            + t.Nodes.Count + t.FormerKeys.Count + t.Members.Count + t.Invites.Count + t.Sessions.Count + t.Audit.Count
            + t.Values.Declarations.Count + t.Values.Rows.Count + t.Values.Events.Count + t.KeyedOutcomes.Count
            + t.Ends.Nodes.Count + t.Ends.Members.Count + t.Joins.Keys.Count + t.Joins.Requests.Count + t.Readers.Length + t.Joins.RemovedPairs.Count
            + t.Joins.Removals.Count + t.Renewals.Count + t.Suspensions.Count + t.Values.Pools.Count + t.Joins.KeptExpiries.Count;
        foreach (var (_, session) in t.Sessions) records += session.Outcomes.Count;
        return new(
            state.ClusterId,
            state.Version,
            state.AppliedIndex,
            state.AppliedTerm,
            state.Revision,
            state.ClusterTime,
            records,
            state.Digest);
    }

    /// <summary>Writes records to blocks in canonical order.</summary>
    private sealed class RecordStream(BlockWriter blocks)
    {
        public void WriteAll(MembershipState state)
        {
            var t = state.Tables;
            var w = blocks.Begin(RecordKind.Header);
            RecordFormat.Write(ref w, state.Header);
            blocks.End(ref w);
            WriteNetworks(t);
            WriteNodes(t);
            WriteMemberships(t);
            WriteSessions(t);
            WriteTrail(RecordKind.Audit, t.Audit);
            WriteValues(t.Values);
            foreach (var (key, keyed) in t.KeyedOutcomes)
            {
                w = blocks.Begin(RecordKind.KeyedOutcome);
                RecordFormat.Write(ref w, key, keyed);
                blocks.End(ref w);
            }

            WriteLifetimes(t);
            foreach (var reader in t.Readers)
            {
                w = blocks.Begin(RecordKind.Reader);
                RecordFormat.Write(ref w, reader);
                blocks.End(ref w);
            }

            foreach (var (pair, removed) in t.Joins.RemovedPairs)
            {
                w = blocks.Begin(RecordKind.RemovedPair);
                RecordFormat.Write(ref w, pair, removed);
                blocks.End(ref w);
            }

            foreach (var (key, removal) in t.Joins.Removals)
            {
                w = blocks.Begin(RecordKind.Removal);
                RecordFormat.Write(ref w, key, removal);
                blocks.End(ref w);
            }

            foreach (var (node, renewal) in t.Renewals)
            {
                w = blocks.Begin(RecordKind.Renewal);
                RecordFormat.Write(ref w, node, renewal);
                blocks.End(ref w);
            }

            foreach (var (key, _) in t.Suspensions)
            {
                w = blocks.Begin(RecordKind.Suspension);
                PeerRecordFormat.WriteSuspension(ref w, key);
                blocks.End(ref w);
            }

            foreach (var (pool, history) in t.Values.Pools)
            {
                w = blocks.Begin(RecordKind.Pool);
                PeerRecordFormat.Write(ref w, pool, history);
                blocks.End(ref w);
            }

            foreach (var (key, expiry) in t.Joins.KeptExpiries)
            {
                w = blocks.Begin(RecordKind.KeptExpiry);
                RecordFormat.Write(ref w, key, expiry);
                blocks.End(ref w);
            }
        }

        private void WriteLifetimes(in Tables t)
        {
            foreach (var (node, end) in t.Ends.Nodes)
            {
                var w = blocks.Begin(RecordKind.NodeEnd);
                RecordFormat.Write(ref w, node, end);
                blocks.End(ref w);
            }

            foreach (var (key, end) in t.Ends.Members)
            {
                var w = blocks.Begin(RecordKind.MemberEnd);
                RecordFormat.Write(ref w, key, end);
                blocks.End(ref w);
            }

            foreach (var (name, key) in t.Joins.Keys)
            {
                var w = blocks.Begin(RecordKind.JoinKey);
                RecordFormat.Write(ref w, name, key);
                blocks.End(ref w);
            }

            foreach (var (key, time) in t.Joins.Requests)
            {
                var w = blocks.Begin(RecordKind.JoinRequest);
                RecordFormat.Write(ref w, key, time);
                blocks.End(ref w);
            }
        }

        private void WriteTrail(RecordKind kind, in AuditTrail trail)
        {
            foreach (var (_, record) in trail)
            {
                var w = blocks.Begin(kind);
                w.Write(record.Encoded.Span);
                blocks.End(ref w);
            }
        }

        private void WriteValues(in ValueTables values)
        {
            foreach (var (_, declaration) in values.Declarations)
            {
                var w = blocks.Begin(RecordKind.ValueDeclaration);
                FieldFormats.Write(ref w, declaration);
                blocks.End(ref w);
            }

            foreach (var (key, row) in values.Rows)
            {
                var w = blocks.Begin(RecordKind.Value);
                RecordFormat.Write(ref w, key, row);
                blocks.End(ref w);
            }

            WriteTrail(RecordKind.ValueEvent, values.Events);
        }

        private void WriteNetworks(in Tables t)
        {
            foreach (var (_, network) in t.Networks)
            {
                var w = blocks.Begin(RecordKind.Network);
                RecordFormat.Write(ref w, network);
                blocks.End(ref w);
            }

            foreach (var (network, document) in t.ExprPolicies)
            {
                var w = blocks.Begin(RecordKind.ExprPolicy);
                RecordFormat.Write(ref w, network, document);
                blocks.End(ref w);
            }

            foreach (var (key, assignment) in t.PreAssignments)
            {
                var w = blocks.Begin(RecordKind.PreAssignment);
                RecordFormat.Write(ref w, new NetworkId((ushort)key.Network), assignment);
                blocks.End(ref w);
            }

            foreach (var (deletedAt, freed) in t.FreedIds)
            {
                var w = blocks.Begin(RecordKind.FreedId);
                RecordFormat.Write(ref w, deletedAt, freed);
                blocks.End(ref w);
            }
        }

        private void WriteNodes(in Tables t)
        {
            foreach (var (id, node) in t.Nodes)
            {
                var w = blocks.Begin(RecordKind.Node);
                RecordFormat.Write(ref w, id, node);
                blocks.End(ref w);
            }

            foreach (var (key, former) in t.FormerKeys)
            {
                var w = blocks.Begin(RecordKind.FormerKey);
                RecordFormat.Write(ref w, key, former);
                blocks.End(ref w);
            }
        }

        private void WriteMemberships(in Tables t)
        {
            foreach (var ((node, network), member) in t.Members)
            {
                var w = blocks.Begin(RecordKind.Member);
                RecordFormat.Write(ref w, new MemberKey(network, node), member);
                blocks.End(ref w);
            }

            foreach (var (key, invite) in t.Invites)
            {
                var w = blocks.Begin(RecordKind.Invite);
                RecordFormat.Write(ref w, key, invite);
                blocks.End(ref w);
            }
        }

        private void WriteSessions(in Tables t)
        {
            foreach (var (key, session) in t.Sessions)
            {
                var w = blocks.Begin(RecordKind.Session);
                RecordFormat.Write(ref w, key, session);
                blocks.End(ref w);
            }

            foreach (var (key, session) in t.Sessions)
            {
                foreach (var (sequence, outcome) in session.Outcomes)
                {
                    var w = blocks.Begin(RecordKind.Outcome);
                    RecordFormat.Write(ref w, key, sequence, outcome);
                    blocks.End(ref w);
                }
            }
        }
    }

    /// <summary>Collects records in blocks, compresses the blocks and computes their checksums.</summary>
    private sealed class BlockWriter(Stream output) : IDisposable
    {
        private readonly IncrementalHash _whole = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        private readonly ArrayBufferWriter<byte> _raw = new(SnapshotLayout.BlockRawTarget * 2);
        private byte[] _stored = new byte[BrotliEncoder.GetMaxCompressedLength(SnapshotLayout.BlockRawTarget * 2)];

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
            if (_raw.WrittenCount >= SnapshotLayout.BlockRawTarget) CloseBlock();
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
