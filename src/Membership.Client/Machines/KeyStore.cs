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
        if (Read(Current) is { } key) return key;

        // A new key is a new machine, which must not return to the node of the deleted one.
        files.Delete(Former);
        files.Delete(Next);
        return Create(Current);
    }

    /// <inheritdoc cref="Open" path="/exception"/>
    public StoredKey? ReadNext() => Read(Next);

    /// <summary>Reads the former keys, the newest first. Each line has a seed in base64, a space and a cluster id.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public List<StoredKey> ReadFormer() =>
    [
        .. from line in Encoding.UTF8.GetString(files.Read(Former) ?? []).Split('\n', StringSplitOptions.RemoveEmptyEntries)
           let parts = line.Split(' ', 2)
           let seed = new byte[NodeKey.SeedBytes]
           select parts is [var text, var cluster] && Convert.TryFromBase64String(text, seed, out _)
               ? StoredKey.Of(seed) with { RetiredIn = cluster }
               : throw new InvalidDataException($"{files[Former]} is damaged."),
    ];

    /// <summary>Proves that the key's own file can be replaced, by replacing it with a copy.</summary>
    /// <exception cref="IOException">It cannot, so the machine would lose a new key.</exception>
    public void ProveReplaceable()
    {
        try
        {
            if (files.IsLink(Current)) throw new IOException("It is a link.");
            files.Replace(Current, files.Read(Current) ?? throw new IOException("It is missing."));
        }
        catch (Exception e) when (MachineFiles.IsFailure(e))
        {
            throw new IOException(
                $"The key is not rotated, because {files[Current]} cannot be replaced. It must be an ordinary file in a writable folder. {e.Message}", e);
        }
    }

    public StoredKey CreateNext()
    {
        var existed = files.Exists(Next);
        try
        {
            return Create(Next);
        }
        catch when (!existed)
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

    private StoredKey? Read(string name)
    {
        if (files.Read(name) is not { } content) return null;
        using var text = new StreamReader(new MemoryStream(content));
        var seed = KeyFiles.IsSeed(content) ? content : KeyFiles.FindSeed(text.ReadToEnd()) ?? throw new InvalidDataException(
            $"{files[name]} is not a node key, which is {NodeKey.SeedBytes} random bytes or an Ed25519 key in PEM. Restore it from a backup to keep this "
            + "machine's node, or delete it to enrol as a new node.");
        files.TryMakePrivate(name);
        return StoredKey.Of(seed);
    }
}
