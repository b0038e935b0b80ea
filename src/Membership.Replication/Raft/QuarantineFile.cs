using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.State;
using Microsoft.Extensions.Logging;

namespace Membership.Replication;

/// <summary>The file that keeps a quarantine across restarts. It is deleted when the state is repaired.</summary>
internal sealed class QuarantineFile(string file)
{
    /// <summary>Returns the reason for the quarantine; null when the file does not exist.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public ReplicaDivergence? Read()
    {
        if (!File.Exists(file)) return null;
        try
        {
            var content = JsonSerializer.Deserialize(ReadText(file).Span, QuarantineJson.Default.Content) ?? throw new JsonException("empty");
            var stage = content.IsSplit ? DivergenceStage.Split : DivergenceStage.Diverged;
            return new(stage, content.Index, Parse(content.Own), Parse(content.Expected)) { Evidence = content.Evidence };
        }
        catch (Exception e) when (e is JsonException or FormatException)
        {
            // Even a damaged file proves that the state must not be served.
            return new(DivergenceStage.Diverged, 0, default, default) { Obstacle = $"'{file}' cannot be read: {e.Message}" };
        }
    }

    /// <summary>Writes the file. It is on the disk when the method returns.</summary>
    public void Write(ReplicaDivergence divergence) => CheckedFile.Replace(file, ToBytes(divergence));

    /// <summary>Deletes the file. The deletion is on the disk when the method returns.</summary>
    public void Clear()
    {
        File.Delete(file);
        DurableFolder.FlushParentOf(file);
    }

    /// <summary>Returns the content of the file. The evidence folder has a file with the same content.</summary>
    public static byte[] ToBytes(ReplicaDivergence divergence) => JsonSerializer.SerializeToUtf8Bytes(new Content(
        divergence.Index, divergence.Own.ToString(), divergence.Expected.ToString(), divergence.Stage == DivergenceStage.Split, divergence.Evidence),
        QuarantineJson.Default.Content);

    // The former format has no checksum.
    private static ReadOnlyMemory<byte> ReadText(string file)
    {
        var bytes = File.ReadAllBytes(file);
        return bytes is [(byte)'{', ..] ? bytes : CheckedFile.Unseal(bytes) ?? throw new JsonException("its checksum does not match");
    }

    private static StateDigest Parse(string text) => new(UInt128.Parse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture));

    internal sealed record Content(long Index, string Own, string Expected, bool IsSplit, string? Evidence);
}

/// <summary>Reads and writes the file without reflection, which a trimmed program lacks.</summary>
[JsonSerializable(typeof(QuarantineFile.Content))]
internal sealed partial class QuarantineJson : JsonSerializerContext;
