namespace Membership.Cluster.Tests.Faults.Harness;

/// <summary>Damage to one file of a replica.</summary>
/// <param name="File">The file, relative to the data folder.</param>
/// <param name="Kind">The kind of damage.</param>
internal sealed record Damage(string File, string Kind)
{
    /// <summary>Flips a bit in one file of the folder, truncates the file or deletes it. Occasionally it deletes the whole folder.</summary>
    public static Damage Do(string folder, Random random)
    {
        if (random.Next(20) == 0)
        {
            Directory.Delete(folder, recursive: true);
            return new(".", "deleted");
        }

        return DoToFile(folder, random, file => Path.GetFileName(file) != "lock");
    }

    /// <summary>Damages a log file or a snapshot, which a running replica may have to read.</summary>
    public static Damage DoWhileRunning(string folder, Random random) =>
        DoToFile(folder, random, file => Path.GetExtension(file) == ".log" || Path.GetFileName(Path.GetDirectoryName(file)) == "snapshots");

    public override string ToString() => $"{File}: {Kind}";

    private static Damage DoToFile(string folder, Random random, Func<string, bool> isTarget)
    {
        var files = Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
            .Where(isTarget)
            .Order(StringComparer.Ordinal)
            .ToArray();

        // Draws a folder first and then a file in it, so that many files of one kind do not hide the others.
        var folders = files.GroupBy(Path.GetDirectoryName).ToArray();
        var inFolder = folders[random.Next(folders.Length)].ToArray();
        var file = inFolder[random.Next(inFolder.Length)];
        return new(Path.GetRelativePath(folder, file), DoTo(file, random));
    }

    private static string DoTo(string file, Random random)
    {
        using var handle = System.IO.File.OpenHandle(file, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        var used = UsedLength(handle);
        var kind = used == 0 ? 0 : random.Next(4);
        if (kind == 0)
        {
            System.IO.File.Delete(file);
            return "deleted";
        }

        var at = random.NextInt64(used);
        if (kind == 1)
        {
            RandomAccess.SetLength(handle, at);
            return $"cut to {at} of {used} bytes";
        }

        var bit = random.Next(8);
        var one = new byte[1];
        RandomAccess.Read(handle, one, at);
        one[0] ^= (byte)(1 << bit);
        RandomAccess.Write(handle, one, at);
        return $"bit {bit} of byte {at} of {used} flipped";
    }

    // A log file is longer than its written part. Damage after that part would test little.
    private static long UsedLength(Microsoft.Win32.SafeHandles.SafeFileHandle handle)
    {
        var piece = new byte[64 << 10];
        for (var end = RandomAccess.GetLength(handle); end > 0; end -= piece.Length)
        {
            var from = Math.Max(0, end - piece.Length);
            var length = RandomAccess.Read(handle, piece, from);
            var last = piece.AsSpan(0, length).LastIndexOfAnyExcept((byte)0);
            if (last >= 0) return from + last + 1;
        }

        return 0;
    }
}

/// <summary>Draws cards in random order, each as often as it is in the choices, so that even a short run draws all of them.</summary>
/// <param name="random">Shuffles the choices each time that it is empty.</param>
/// <param name="cards">The cards of one choices.</param>
internal sealed class ShuffledChoices<T>(Random random, params T[] cards)
{
    private readonly Stack<T> _left = new();

    public T Draw()
    {
        if (_left.Count == 0)
        {
            random.Shuffle(cards);
            foreach (var card in cards) _left.Push(card);
        }

        return _left.Pop();
    }
}
