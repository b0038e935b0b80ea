using System.Security.Cryptography;
using Membership.Replication.Storage;
using Membership.Snapshots;
using Membership.State;

namespace Membership.Replication.Offline;

/// <summary>A snapshot file, either a backup or one from a replica's data folder.</summary>
/// <param name="Path">The path of the file.</param>
/// <param name="Bytes">The size of the file.</param>
/// <param name="Sha256">The SHA-256 of the file as 64 lower-case hex digits.</param>
/// <param name="Header">The header of the file. It was checked against the state.</param>
/// <param name="State">The state.</param>
public sealed record Backup(string Path, long Bytes, string Sha256, SnapshotHeader Header, MembershipState State)
{
    /// <summary>True when the file is intact, but its state breaks an invariant.</summary>
    internal bool BreaksInvariant => State.BrokenAtLoad is not null;

    /// <summary>
    /// Reads and verifies a file: every checksum, the digest and all invariants of the state. If the file still has the name that a replica gives to its
    /// snapshots, the name is checked, too.
    /// </summary>
    /// <param name="file">The path of the file or pipe, which is not changed.</param>
    /// <exception cref="OfflineException">
    /// <see cref="OfflineProblem.SnapshotDamaged"/>, <see cref="OfflineProblem.NewerFormat"/> or <see cref="OfflineProblem.IoFailed"/>.
    /// </exception>
    public static Backup Read(string file) => Read(file, isStrict: true);

    /// <summary>Reads and verifies a file. Unless <paramref name="isStrict"/> is set, its state may break invariants.</summary>
    internal static Backup Read(string file, bool isStrict)
    {
        ArgumentNullException.ThrowIfNull(file);
        return OfflineException.Guard(() => ReadChecked(System.IO.Path.GetFullPath(file), isStrict));
    }

    /// <summary>Reads and verifies a backup from a stream.</summary>
    /// <param name="stream">The stream, positioned at the first byte of the backup. The stream must end after the backup.</param>
    /// <param name="name">The name of the backup in errors and in the result.</param>
    /// <param name="isStrict">False to accept a state that breaks invariants.</param>
    /// <inheritdoc cref="Read(string)"/>
    internal static Backup Read(Stream stream, string name, bool isStrict = true) => OfflineException.Guard(() => ReadChecked(stream, name, isStrict));

    /// <summary>Writes a state to a new file. After a crash, the file is either complete or missing.</summary>
    /// <param name="state">The state.</param>
    /// <param name="file">The path of the file. An existing file is not replaced.</param>
    /// <exception cref="OfflineException"><see cref="OfflineProblem.IoFailed"/>: the file already exists or cannot be written.</exception>
    public static Backup Write(MembershipState state, string file) => Write(state, file, isStrict: true);

    /// <summary>Writes a state to a new file. Unless <paramref name="isStrict"/> is set, the state may break invariants.</summary>
    internal static Backup Write(MembershipState state, string file, bool isStrict)
    {
        ArgumentNullException.ThrowIfNull(state);
        ArgumentNullException.ThrowIfNull(file);
        return OfflineException.Guard(() =>
        {
            var path = System.IO.Path.GetFullPath(file);
            if (File.Exists(path)) throw new IOException($"'{path}' already exists.");
            using var pending = PendingFile.Beside(path, isPrivate: true);
            SnapshotWriter.Write(state, pending.Content);
            pending.Content.Position = 0;
            var written = ReadChecked(pending.Content, pending.TemporaryPath, isStrict);
            pending.CommitNew(path);
            return written with { Path = path };
        });
    }

    private static Backup ReadChecked(string path, bool isStrict)
    {
        using var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, 128 * 1024, FileOptions.SequentialScan);
        return ReadChecked(stream, path, isStrict);
    }

    private static Backup ReadChecked(Stream stream, string path, bool isStrict)
    {
        if (!stream.CanSeek)
        {
            // The stream is read twice, which a pipe does not support. So copy it first.
            using var copy = PrivateFiles.OpenTemporary();
            stream.CopyTo(copy);
            copy.Position = 0;
            return ReadChecked(copy, path, isStrict);
        }

        var hash = new SnapshotHash(SHA256.HashData(stream));
        var named = SnapshotFile.TryOpen(new(path));
        if (named is not null && named.Hash != hash) throw Damaged(path, "its SHA-256 does not match its name");
        stream.Position = 0;
        try
        {
            var state = SnapshotReader.Read(stream, limits: null, isStrict);
            if (named is not null && (named.Index, named.Term) != (state.AppliedIndex, state.AppliedTerm))
                throw Damaged(path, $"it was taken at index {state.AppliedIndex} of term {state.AppliedTerm}, which does not match its name");
            return new(path, stream.Length, hash.ToString(), SnapshotWriter.HeaderOf(state), state);
        }
        catch (SnapshotFormatException e)
        {
            throw Damaged(path, e.Message, e);
        }
        catch (UnsupportedFormatException e)
        {
            throw new OfflineException(OfflineProblem.NewerFormat, $"'{path}': {e.Message}", e);
        }
    }

    private static OfflineException Damaged(string path, string reason, Exception? e = null) =>
        new(OfflineProblem.SnapshotDamaged, $"'{path}': {reason}", e);
}
