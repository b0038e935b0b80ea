using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using Membership.Snapshots;
using Membership.State;

namespace Membership.Replication.Storage;

/// <summary>
/// A snapshot file with the name <c>INDEX-TERM-SHA256.snapshot</c>. The name contains the hash of the bytes, so that damage is detected. Index and term have
/// 20 digits, so names sort by index.
/// </summary>
/// <param name="Path">The path of the file.</param>
/// <param name="Index">The index of the last log entry that was applied to the state.</param>
/// <param name="Term">The term of that entry.</param>
/// <param name="Length">The size of the file in bytes.</param>
/// <param name="Hash">The SHA-256 of the file when it was written.</param>
internal sealed record SnapshotFile(string Path, long Index, long Term, long Length, SnapshotHash Hash)
{
    public const string Extension = ".snapshot";
    private const int Digits = 20;
    private const int StemLength = Digits + 1 + Digits + 1 + 2 * SnapshotHash.Length;

    /// <summary>Returns the file name of a snapshot.</summary>
    public static string NameOf(long index, long term, SnapshotHash hash) =>
        string.Create(CultureInfo.InvariantCulture, $"{index:D20}-{term:D20}-{hash}{Extension}");

    /// <summary>Returns a search pattern for the snapshots at an index.</summary>
    public static string PatternOf(long index) => string.Create(CultureInfo.InvariantCulture, $"{index:D20}-*{Extension}");

    /// <summary>
    /// Returns the snapshots in a folder, oldest first. The files themselves are not read. Returns no snapshots when the folder does not exist.
    /// </summary>
    public static IEnumerable<SnapshotFile> AllIn(string folder) => Directory.Exists(folder)
        ? new DirectoryInfo(folder).EnumerateFiles("*" + Extension).Select(TryOpen).OfType<SnapshotFile>().OrderBy(static file => file.Index)
        : [];

    /// <summary>Reads the properties from a file's name. Returns null when the name is not a snapshot's name.</summary>
    public static SnapshotFile? TryOpen(FileInfo file)
    {
        var stem = file.Name.AsSpan();
        if (stem.Length != StemLength + Extension.Length || !stem.EndsWith(Extension)) return null;
        stem = stem[..StemLength];
        return stem[Digits] == '-' && stem[2 * Digits + 1] == '-'
            && long.TryParse(stem[..Digits], NumberStyles.None, CultureInfo.InvariantCulture, out var index)
            && long.TryParse(stem[(Digits + 1)..(2 * Digits + 1)], NumberStyles.None, CultureInfo.InvariantCulture, out var term)
            && SnapshotHash.TryParse(stem[(2 * Digits + 2)..], out var hash)
            ? new(file.FullName, index, term, file.Length, hash)
            : null;
    }

    /// <summary>Returns the time when this replica wrote the file, in Unix milliseconds; 0 when the file is gone.</summary>
    public long ReadTime() =>
        Math.Max(0, new DateTimeOffset(File.GetLastWriteTimeUtc(Path)).ToUnixTimeMilliseconds());

    /// <summary>Checks the bytes against the hash in the name.</summary>
    /// <exception cref="InvalidDataException">The bytes have changed.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public void Verify()
    {
        using var stream = OpenRead();
        if (stream.Length != Length) throw new InvalidDataException($"it has {stream.Length} bytes, not {Length}");
        if (new SnapshotHash(SHA256.HashData(stream)) != Hash) throw new InvalidDataException("its SHA-256 does not match its name");
    }

    /// <summary>Reads the state, after checking the file against its name. The state may break invariants.</summary>
    /// <exception cref="InvalidDataException">The file is damaged or does not match its name.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnsupportedFormatException">The file is valid, but was written by a newer version of the library.</exception>
    public LoadedSnapshot Load(string clusterId, Limits limits)
    {
        // Check the hash first, so that a damaged byte is never mistaken for a newer format.
        Verify();
        using var stream = OpenRead();
        MembershipState state;
        try
        {
            state = SnapshotReader.Read(stream, limits, isStrict: false);
        }
        catch (SnapshotFormatException e)
        {
            throw new InvalidDataException(e.Message, e);
        }

        if (state.ClusterId != clusterId) throw new InvalidDataException($"it is of cluster {state.ClusterId}, not {clusterId}");
        if ((state.AppliedIndex, state.AppliedTerm) != (Index, Term))
            throw new InvalidDataException($"it was taken at index {state.AppliedIndex} of term {state.AppliedTerm}, not {Index} of {Term}");
        return new(this, state);
    }

    private FileStream OpenRead() => new(Path, new FileStreamOptions
    {
        Access = FileAccess.Read,
        Share = FileShare.ReadWrite | FileShare.Delete,
        Options = FileOptions.SequentialScan,
        BufferSize = 128 * 1024,
    });
}

/// <summary>A valid snapshot file and the state in it.</summary>
/// <param name="File">The file.</param>
/// <param name="State">The state.</param>
internal sealed record LoadedSnapshot(SnapshotFile File, MembershipState State);

/// <summary>The SHA-256 of a snapshot file. Replicas use it to identify a snapshot.</summary>
internal readonly record struct SnapshotHash
{
    /// <summary>The length in bytes.</summary>
    public const int Length = 32;

    private readonly ulong _a, _b, _c, _d;

    /// <exception cref="ArgumentException">The length is not 32 bytes.</exception>
    public SnapshotHash(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != Length) throw new ArgumentException("A SHA-256 has 32 bytes.", nameof(bytes));
        _a = BinaryPrimitives.ReadUInt64BigEndian(bytes);
        _b = BinaryPrimitives.ReadUInt64BigEndian(bytes[8..]);
        _c = BinaryPrimitives.ReadUInt64BigEndian(bytes[16..]);
        _d = BinaryPrimitives.ReadUInt64BigEndian(bytes[24..]);
    }

    /// <summary>Parses 64 lower-case hex digits. Returns false for any other text.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out SnapshotHash hash)
    {
        hash = default;
        Span<byte> bytes = stackalloc byte[Length];
        if (text.Length != 2 * Length || text.ContainsAnyInRange('A', 'F')) return false;
        if (Convert.FromHexString(text, bytes, out _, out _) != System.Buffers.OperationStatus.Done) return false;
        hash = new(bytes);
        return true;
    }

    /// <summary>Returns the 32 bytes.</summary>
    public byte[] ToArray()
    {
        var bytes = new byte[Length];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, _a);
        BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(8), _b);
        BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(16), _c);
        BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(24), _d);
        return bytes;
    }

    /// <summary>Returns 64 lower-case hex digits.</summary>
    public override string ToString() => Convert.ToHexStringLower(ToArray());
}
