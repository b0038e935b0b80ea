using System.Security.Cryptography;
using System.Text;
using Membership.Protocol.Signing;

namespace Membership.Client;

/// <summary>A key with the seed that the folder stores.</summary>
internal sealed record StoredKey(NodeKey Key, byte[] Seed) : IDisposable
{
    /// <summary>For a former key: the cluster that has replaced it. Otherwise null.</summary>
    public string? RetiredIn { get; init; }

    public static StoredKey Of(byte[] seed) => new(NodeKey.FromSeed(seed), seed);

    public void Dispose()
    {
        Key.Dispose();
        CryptographicOperations.ZeroMemory(Seed);
    }
}

/// <summary>The key files in a machine's folder. DESIGN.md explains the order of their writes.</summary>
internal sealed class KeyStore(MachineFiles files, StateFile state)
{
    private const string Current = MachineFiles.Key;
    private const string Next = "node.key.next";
    private const string Former = "node.key.former";

    /// <summary>Reads the key, and creates the first.</summary>
    /// <exception cref="InvalidDataException">The key is damaged.</exception>
    public StoredKey Open()
    {
        if (files.Read(Current) is { } content)
        {
            return Parse(Current, content) ?? throw new InvalidDataException(
                $"{files[Current]} is not a node key, which is {NodeKey.SeedBytes} random bytes or an Ed25519 key in PEM. Restore it from a backup to keep "
                + "this machine's node, or delete it to enrol as a new node.");
        }

        // A new key is a new machine, which must not return to the node of the deleted one.
        files.Delete(Former);
        files.Delete(Next);
        return Create(Current);
    }

    /// <summary>Returns null for a missing or damaged key.</summary>
    public StoredKey? ReadNext() => files.Read(Next) is { } content ? Parse(Next, content) : null;

    /// <summary>Reads the former keys, the newest first. Each line has a seed in base64, a space and a cluster id. It skips damaged lines.</summary>
    public List<StoredKey> ReadFormer() =>
    [
        .. from line in Encoding.UTF8.GetString(files.Read(Former) ?? []).Split('\n')
           let parts = line.Split(' ', 2)
           let seed = new byte[NodeKey.SeedBytes]
           where parts.Length == 2 && Convert.TryFromBase64String(parts[0], seed, out _)
           select StoredKey.Of(seed) with { RetiredIn = parts[1] },
    ];

    /// <summary>Proves that the key's own file can be replaced, by replacing it with a copy.</summary>
    /// <exception cref="IOException">It cannot, so the machine would lose a new key.</exception>
    public void ProveReplaceable()
    {
        try
        {
            if (files.IsLink(Current)) throw new IOException("It is a link.");
            if (files.IsKeyShared) throw new IOException("Another account reads it, and could not read root's new file.");
            files.Replace(Current, files.Read(Current) ?? throw new IOException("It is missing."));
        }
        catch (Exception e) when (MachineFiles.IsFailure(e))
        {
            throw new IOException(
                $"The key is not rotated, because {files[Current]} cannot be replaced. It must be an ordinary file in a writable folder. {e.Message}", e);
        }
    }

    /// <summary>Call it only if <see cref="ReadNext"/> has found none.</summary>
    public StoredKey CreateNext()
    {
        files.Delete(Next);
        try
        {
            return Create(Next);
        }
        catch
        {
            // The next start would begin the rotation that has failed.
            Storage.DurableFile.Discard(files[Next]);
            throw;
        }
    }

    /// <summary>Makes the next key the current one.</summary>
    public void Promote(PublicKey next, IEnumerable<StoredKey> former)
    {
        files.Replace(Former, Encoding.UTF8.GetBytes(string.Concat(former.Select(static key => $"{Convert.ToBase64String(key.Seed)} {key.RetiredIn}\n"))));
        state.MoveTo(next);
        files.Rename(Next, Current);
    }

    private StoredKey Create(string name)
    {
        var seed = RandomNumberGenerator.GetBytes(NodeKey.SeedBytes);
        files.Create(name, seed);
        return StoredKey.Of(seed);
    }

    private StoredKey? Parse(string name, byte[] content)
    {
        using var text = new StreamReader(new MemoryStream(content));
        if ((KeyFiles.IsSeed(content) ? content : KeyFiles.FindSeed(text.ReadToEnd())) is not { } seed) return null;
        files.TryMakePrivate(name);
        return StoredKey.Of(seed);
    }
}
