using System.Security.Cryptography;
using System.Text;
using Membership.Client.Storage;
using Membership.Protocol.Signing;

namespace Membership.Client;

/// <summary>The files of one machine, locked against other clients. Each is private, and is on the disk when its method returns.</summary>
internal sealed class MachineFolder : IDisposable
{
    private const string Key = "node.key";
    private const string NextKey = "node.key.next";
    private const string Joined = "node.joined";
    private const string Leaving = "node.leaving";
    private const string Left = "node.left";
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _path;
    private readonly FileStream _lock;

    /// <exception cref="IOException">Another client uses the folder, or it cannot be written.</exception>
    public MachineFolder(string path)
    {
        _path = DurableFolder.Create(path);
        _lock = Lock(this["node.lock"]);
        State = new(this["node.state"]);
    }

    public StateFile State { get; }

    private string this[string name] => Path.Combine(_path, name);

    /// <summary>Reads the keys, and creates the first.</summary>
    /// <exception cref="InvalidDataException">A key is damaged.</exception>
    public MachineKeys OpenKeys() => new(ReadKey(this[Key]) ?? CreateKey(this[Key]), this) { Next = ReadKey(this[NextKey]) };

    public NodeKey CreateNextKey() => CreateKey(this[NextKey]);

    /// <summary>
    /// Makes the next key the only one. The state file is rewritten first, because after a crash the next start accepts a state of either key.
    /// </summary>
    public void PromoteNextKey(PublicKey next)
    {
        State.MoveTo(next);
        if (File.Exists(this[NextKey])) DurableFile.Rename(this[NextKey], this[Key]);
    }

    /// <summary>Returns the stage in which an earlier logout has left the machine; null if it may connect.</summary>
    /// <remarks>
    /// A logout blocks only the join key in use at the time. A different key is a deliberate rejoin, and without a key the client cannot enrol anyway.
    /// </remarks>
    public MachineStage? ReadLogout(string? joinKey)
    {
        if (File.Exists(this[Leaving]))
        {
            var cursor = Encoding.UTF8.GetString([.. File.ReadAllBytes(this[Leaving]).Skip(SHA256.HashSizeInBytes)]);
            return new MachineStage(new() { Cursor = cursor is "" ? null : cursor }).Leaving();
        }

        if (joinKey is null || !File.Exists(this[Left])) return null;

        // A logout empties the state. So a machine with a saved peer list has been admitted again since, without a join key.
        if (HasMark(Left, joinKey) && State.Saved.Cursor is null) return new(new() { Status = MachineStatus.Left });
        File.Delete(this[Left]);
        return null;
    }

    /// <summary>Stores a hash of the agent's join key, so that a logout blocks it even from a run without the key, such as a manual command.</summary>
    public void NoteJoinKey(string joinKey)
    {
        if (!HasMark(Joined, joinKey)) DurableFile.Replace(this[Joined], MarkOf(joinKey), isPrivate: true);
    }

    /// <summary>Records the intent, so that the next start finishes the logout after a crash.</summary>
    public void BeginLogout(string? cursor)
    {
        var mark = File.Exists(this[Joined]) ? File.ReadAllBytes(this[Joined]) : MarkOf("");
        DurableFile.Replace(this[Leaving], [.. mark, .. Encoding.UTF8.GetBytes(cursor ?? "")], isPrivate: true);
    }

    public void CancelLogout()
    {
        File.Delete(this[Leaving]);
        DurableFolder.Flush(_path);
    }

    /// <summary>Returns false if the logout began in an earlier run with another join key.</summary>
    public bool FinishLogout(string? joinKey)
    {
        State.Save(static () => new());
        if (File.Exists(this[Leaving])) DurableFile.Rename(this[Leaving], this[Left]);
        return joinKey is null || HasMark(Left, joinKey);
    }

    public void Dispose() => _lock.Dispose();

    private static byte[] MarkOf(string joinKey) => SHA256.HashData(Encoding.UTF8.GetBytes(joinKey));

    private static FileStream Lock(string file)
    {
        var options = new FileStreamOptions { Mode = FileMode.OpenOrCreate, Access = FileAccess.Write, Share = FileShare.None, BufferSize = 0 };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = Private;
        try
        {
            return new(file, options);
        }
        catch (IOException e) when (File.Exists(file))
        {
            throw new IOException($"Cannot lock {file}. If another agent uses this folder, stop it or give each agent its own. {e.Message}", e);
        }
    }

    private static NodeKey CreateKey(string file)
    {
        Span<byte> seed = stackalloc byte[NodeKey.SeedBytes];
        RandomNumberGenerator.Fill(seed);
        DurableFile.Create(file, seed, isPrivate: true);
        return ToKey(seed);
    }

    private static NodeKey? ReadKey(string file)
    {
        if (new FileInfo(file) is not { Exists: true }) return null;
        Span<byte> seed = stackalloc byte[NodeKey.SeedBytes + 1];
        using (var content = File.OpenRead(file)) seed = seed[..content.ReadAtLeast(seed, seed.Length, throwOnEndOfStream: false)];

        // Some file systems leave zeros after a power failure. All such machines would be one node.
        if (seed.Length != NodeKey.SeedBytes || !seed.ContainsAnyExcept((byte)0))
        {
            throw new InvalidDataException(
                $"{file} is not a node key, which is {NodeKey.SeedBytes} random bytes. Restore it from a backup to keep this machine's node, "
                + "or delete it to enrol as a new node.");
        }

        if (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(file) & ~Private) != 0) MakePrivate(file);
        return ToKey(seed);
    }

    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    private static void MakePrivate(string file)
    {
        try
        {
            File.SetUnixFileMode(file, Private);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The key file is on a read-only mount or belongs to another account, so its permissions stay as they are.
        }
    }

    private static NodeKey ToKey(Span<byte> seed)
    {
        var key = NodeKey.FromSeed(seed);
        CryptographicOperations.ZeroMemory(seed);
        return key;
    }

    private bool HasMark(string file, string joinKey) => File.Exists(this[file]) && File.ReadAllBytes(this[file]).AsSpan().StartsWith(MarkOf(joinKey));
}
