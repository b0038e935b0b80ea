using System.IO.Hashing;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Membership.Replication.Storage;

/// <summary>Describes the owner of a data folder. The file is written before any other file in the folder.</summary>
/// <param name="Format">The format of the folder, which covers this file, the log, the snapshots and the configuration.</param>
/// <param name="ClusterId">The id of the cluster.</param>
/// <param name="ReplicaId">The id of the replica.</param>
/// <param name="Incarnation">A random number, drawn for each new folder. It distinguishes a replica from an earlier one with the same id.</param>
/// <param name="SecretId">The id of the cluster secret that the replica last used; null when there is none.</param>
/// <param name="Founders">The addresses of the first voters as <c>host:port</c>, if the folder was created for a new cluster; otherwise null.</param>
/// <param name="FoundedWith">The incarnations of the other replicas with which this one created the cluster; null when there are none.</param>
internal sealed record FolderMeta(
    int Format,
    string ClusterId,
    string ReplicaId,
    ulong Incarnation,
    string? SecretId,
    IReadOnlyList<string>? Founders,
    IReadOnlyList<ulong>? FoundedWith = null)
{
    /// <summary>The format that this version writes, and the newest one that it reads.</summary>
    public const int Newest = 2;

    private const int FirstWithChecksum = 2;
    private const string EmptyChecksum = "0000000000000000";

    /// <summary>True when the folder belongs to a reader.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsReader { get; init; }

    /// <summary>The index of the state that first served this reader; 0 before that.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long ListedAt { get; init; }

    /// <summary>The index of the first state that served this reader after a linearizable read; 0 before that. If a later state does not list the reader, it was removed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long ConfirmedAt { get; init; }

    /// <summary>The XxHash3 of the file, computed with zeros in place of this value. It is the last field, so that it can be located.</summary>
    [JsonPropertyOrder(int.MaxValue)]
    public string? Checksum { get; init; }

    /// <summary>Returns a random number that identifies the replica until it gets a new data folder.</summary>
    public static ulong NewIncarnation() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))) | 1;

    /// <summary>Parses a file in any format.</summary>
    /// <exception cref="JsonException">The file is damaged.</exception>
    public static FolderMeta Parse(ReadOnlySpan<byte> bytes)
    {
        var meta = JsonSerializer.Deserialize(bytes, MetaJson.Default.FolderMeta) ?? throw new JsonException("null");
        var isValid = meta.Format is > 0 and < FirstWithChecksum || IsChecksumValid(bytes, meta.Checksum);
        return isValid ? meta : throw new JsonException("its checksum does not match");
    }

    /// <summary>Returns the bytes of the file.</summary>
    public byte[] ToBytes()
    {
        var bytes = JsonSerializer.SerializeToUtf8Bytes(this with { Checksum = EmptyChecksum }, MetaJson.Default.FolderMeta);
        Encoding.ASCII.GetBytes(ChecksumOf(bytes), bytes.AsSpan(bytes.AsSpan().LastIndexOf(Encoding.ASCII.GetBytes(EmptyChecksum))));
        return bytes;
    }

    private static bool IsChecksumValid(ReadOnlySpan<byte> bytes, string? checksum)
    {
        if (checksum?.Length != EmptyChecksum.Length) return false;
        var empty = bytes.ToArray();
        var at = bytes.LastIndexOf(Encoding.UTF8.GetBytes(checksum));
        if (at < 0) return false;
        Encoding.ASCII.GetBytes(EmptyChecksum, empty.AsSpan(at));
        return ChecksumOf(empty) == checksum;
    }

    private static string ChecksumOf(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(XxHash3.Hash(bytes));
}

[JsonSourceGenerationOptions(
    WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(FolderMeta))]
internal sealed partial class MetaJson : JsonSerializerContext;
