namespace Membership.Cluster.Tests.DataFolders;

/// <summary>The ways to damage a file.</summary>
internal enum FileDamage
{
    FlippedBit,
    Truncation,
    Deletion,
}

/// <summary>Applies damage to files.</summary>
internal static class FileDamages
{
    public const string RoundsVariable = "MEMBERSHIP_FILE_DAMAGES";

    /// <summary>The number of times that each file is damaged in each way.</summary>
    public static int Rounds => Seed.Number(RoundsVariable) ?? 1;

    /// <summary>Damages a file. Returns false when the file is empty and nothing changes.</summary>
    public static bool TryApply(this FileDamage damage, string file, Random random)
    {
        var length = new FileInfo(file).Length;
        if (damage == FileDamage.Deletion)
        {
            File.Delete(file);
            return true;
        }

        if (length == 0) return false;
        using var stream = new FileStream(file, FileMode.Open, FileAccess.ReadWrite);
        if (damage == FileDamage.Truncation)
        {
            stream.SetLength(random.NextInt64(length));
            return true;
        }

        // Most of a log file was never written, so every second flip goes to the written part.
        stream.Position = random.NextInt64(random.Next(2) == 0 ? length : Math.Min(length, 8 << 10));
        var value = stream.ReadByte();
        stream.Position--;
        stream.WriteByte((byte)(value ^ (1 << random.Next(8))));
        return true;
    }
}
