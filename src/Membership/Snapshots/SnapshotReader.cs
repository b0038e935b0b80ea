using Membership.Serialization;
using Membership.State;

namespace Membership.Snapshots;

/// <summary>
/// Reads a snapshot without trusting its content. It verifies all checksums, the form and order of the records, their number, the digest and the
/// invariants before it returns a state. The derived indexes are built from the records.
/// </summary>
/// <remarks>Allocates at most one block in addition to the state, even for invalid lengths. Thread-safe.</remarks>
public static class SnapshotReader
{
    /// <summary>Reads a complete snapshot.</summary>
    /// <param name="input">A stream at the first byte of the snapshot. It must end with the snapshot.</param>
    /// <param name="limits">The limits; null for <see cref="Limits.Production"/>.</param>
    /// <exception cref="SnapshotFormatException">The snapshot is invalid. The message names the error and its position.</exception>
    /// <exception cref="UnsupportedFormatException">The snapshot or its state has a newer format.</exception>
    public static MembershipState Read(Stream input, Limits? limits = null) => Read(input, limits, isStrict: true);

    /// <summary>
    /// Reads a complete snapshot. Unless <paramref name="isStrict"/> is set, an intact snapshot may break invariants, because it is the state that a cluster
    /// was already serving. <see cref="MembershipState.BrokenAtLoad"/> then names them.
    /// </summary>
    internal static MembershipState Read(Stream input, Limits? limits, bool isStrict)
    {
        ArgumentNullException.ThrowIfNull(input);
        using var blocks = new SnapshotBlockReader(input);
        limits ??= Limits.Production;
        var header = ReadHeader(blocks, limits);
        var loader = new SnapshotLoader(header, limits);
        while (blocks.TryReadBlock(out var records))
        {
            try
            {
                loader.Load(records);
            }
            catch (FormatViolationException e)
            {
                throw new SnapshotFormatException($"record {loader.RecordCount + 1}: {e.Message}", blocks.BlockOffset);
            }
        }

        blocks.ReadFooter();
        return loader.Finish(blocks.BlockOffset, isStrict);
    }

    /// <summary>Reads and verifies only the header.</summary>
    /// <exception cref="SnapshotFormatException">The header is invalid. The message names the error and its position.</exception>
    /// <exception cref="UnsupportedFormatException">The snapshot or its state has a newer format.</exception>
    public static SnapshotHeader ReadHeader(Stream input)
    {
        ArgumentNullException.ThrowIfNull(input);
        using var blocks = new SnapshotBlockReader(input);
        return ReadHeader(blocks, Limits.Production);
    }

    /// <summary>Reads only the header and the <see cref="MembershipState.FoundingId"/>, which together tell the history that a snapshot belongs to.</summary>
    /// <inheritdoc cref="ReadHeader(Stream)" path="/exception"/>
    public static (SnapshotHeader Header, ulong FoundingId) ReadOrigin(Stream input)
    {
        ArgumentNullException.ThrowIfNull(input);
        using var blocks = new SnapshotBlockReader(input);
        var header = ReadHeader(blocks, Limits.Production);
        try
        {
            var r = new FieldReader(blocks.TryReadBlock(out var records) ? records : default);
            if (r.End || (RecordKind)r.ReadByte() != RecordKind.Header) throw new FormatViolationException("no state header");
            return (header, RecordFormat.ReadHeader(ref r).FoundingId);
        }
        catch (FormatViolationException e)
        {
            throw new SnapshotFormatException($"record 1: {e.Message}", blocks.BlockOffset);
        }
    }

    private static SnapshotHeader ReadHeader(SnapshotBlockReader blocks, Limits limits)
    {
        blocks.ReadMagic();
        if (!blocks.TryReadBlock(out var bytes)) throw new SnapshotFormatException("no header", blocks.BlockOffset);
        SnapshotHeader header;
        try
        {
            header = SnapshotHeaderFormat.Read(bytes);
        }
        catch (FormatViolationException e)
        {
            throw new SnapshotFormatException($"header: {e.Message}", blocks.BlockOffset);
        }

        return header.StateVersion <= limits.NewestStateVersion
            ? header
            : throw new UnsupportedFormatException("state in the snapshot", header.StateVersion, limits.NewestStateVersion);
    }
}

/// <summary>A snapshot is incomplete or damaged. Nothing was changed. Do not retry with the same bytes; get the snapshot again.</summary>
public sealed class SnapshotFormatException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="problem">The error.</param>
    /// <param name="offset">The offset of the damaged part.</param>
    public SnapshotFormatException(string problem, long offset)
        : base($"Snapshot rejected: {problem} (at byte {offset}).") => Offset = offset;

    /// <summary>The offset of the damaged part.</summary>
    public long Offset { get; }
}
