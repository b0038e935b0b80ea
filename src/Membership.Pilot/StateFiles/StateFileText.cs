using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Membership.Pilot.StateFiles;

/// <summary>Reads the bytes of a state file and checks that they are a whole file, of a known version, as the registry wrote it.</summary>
/// <remarks>
/// The registry adds the checksum as the last field. It is the SHA-256 of the file without this field. Blanks around the JSON text and a byte order mark do not
/// count, because editors add them to files that nobody changed.
/// </remarks>
internal static class StateFileText
{
    /// <summary>The maximum size of a file in bytes: 2 GB.</summary>
    public const int BytesMax = 2_000_000_000;

    private const int PartChars = 1 << 16;
    private const int NewestVersion = 1;

    // Every version writes these fields, even when they are empty.
    private static readonly string[] RequiredFields = ["next_node", "next_net", "nodes", "networks"];

    private static readonly Encoding StrictUtf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    private static ReadOnlySpan<byte> Blanks => " \t\r\n"u8;

    /// <summary>Reads a file and checks it.</summary>
    /// <returns>The JSON object in the file.</returns>
    public static ReadOnlyMemory<byte> Read(Stream file, bool ignoreChecksum, CancellationToken cancel)
    {
        var json = ReadAsUtf8(file, cancel).Trim(Blanks);
        if (json.IsEmpty) throw new PilotStateException(PilotStateProblem.Truncated, "The file is empty.");
        var fields = ScanFields(json.Span);
        fields.RequireKnownFormat();
        if (!ignoreChecksum && !fields.HasRightChecksum(json.Span))
        {
            throw new PilotStateException(
                PilotStateProblem.ChecksumWrong, "The checksum of the file does not match. The file was damaged or edited after the registry had written it.");
        }

        return json;
    }

    private static ReadOnlyMemory<byte> ReadAsUtf8(Stream file, CancellationToken cancel)
    {
        var length = file.CanSeek ? file.Length - file.Position : 0;
        if (length > BytesMax) throw TooLarge();
        using var reader = new StreamReader(file, StrictUtf8, detectEncodingFromByteOrderMarks: true, PartChars, leaveOpen: true);
        var (part, encoder, bytes) = (new char[PartChars], StrictUtf8.GetEncoder(), new ArrayBufferWriter<byte>());
        try
        {
            while (reader.ReadBlock(part) is > 0 and var count)
            {
                cancel.ThrowIfCancellationRequested();
                encoder.Convert(part.AsSpan(0, count), bytes, flush: false, out _, out _);
                if (bytes.WrittenCount > BytesMax) throw TooLarge();

                // The start of the file decides whether the rest is worth its memory.
                if (bytes.WrittenSpan.TrimStart(Blanks) is [not (byte)'{', ..]) throw NotAnObject();
                bytes.GetMemory((int)long.Max(length - bytes.WrittenCount, 0) + StrictUtf8.GetMaxByteCount(PartChars));
            }
        }
        catch (DecoderFallbackException)
        {
            throw new PilotStateException(PilotStateProblem.Damaged, "The file is not UTF-8 text: it is damaged, or is not a state file.");
        }

        return bytes.WrittenMemory;
    }

    private static PilotStateException NotAnObject() =>
        new(PilotStateProblem.Foreign, "The file is not a state file of a Pilot registry: it is not a JSON object.");

    private static PilotStateException TooLarge() => new(PilotStateProblem.TooLarge, "The file is larger than 2 GB.");

    private static TopFields ScanFields(ReadOnlySpan<byte> json)
    {
        // The reader treats the text as a first part. So it throws at damaged text, but returns false at the end of a truncated text.
        var reader = new Utf8JsonReader(json, isFinalBlock: false, new(JsonReading.Options));
        try
        {
            var fields = new TopFields();
            Require(reader.Read());
            for (var end = (int)reader.BytesConsumed; ; end = (int)reader.BytesConsumed)
            {
                Require(reader.Read());
                if (reader.TokenType == JsonTokenType.EndObject) break;
                var name = reader.GetString()!;
                Require(reader.Read());
                fields.Add(name, ref reader, end);
            }

            // Throws when something follows the object.
            reader.Read();
            return fields;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // The message of the exception can contain text of the file.
            throw new PilotStateException(PilotStateProblem.Damaged, $"The file is damaged: it is not valid JSON after byte {reader.BytesConsumed}.");
        }
    }

    private static void Require(bool isPresent)
    {
        if (!isPresent) throw new PilotStateException(PilotStateProblem.Truncated, "The file is truncated.");
    }

    /// <summary>The names of the fields of the outermost object, with the version and the checksum.</summary>
    private sealed class TopFields
    {
        private readonly HashSet<string> _names = [];
        private long? _version = 0;
        private string? _checksum;
        private Range _checksumField;

        /// <summary>Adds the field whose value the reader has reached, and skips the value.</summary>
        /// <param name="name">The name of the field.</param>
        /// <param name="reader">The reader.</param>
        /// <param name="start">The end of the previous field, before the comma.</param>
        public void Add(string name, ref Utf8JsonReader reader, int start)
        {
            if (!_names.Add(name)) throw new PilotStateException(PilotStateProblem.Damaged, "The file is damaged: a field of its outermost object appears twice.");
            if (name == "version") _version = reader.TokenType == JsonTokenType.Number && reader.TryGetInt64(out var version) ? version : null;
            if (name == "checksum") _checksum = reader.TokenType == JsonTokenType.String ? reader.GetString() : null;
            Require(reader.TrySkip());
            if (name == "checksum") _checksumField = start..(int)reader.BytesConsumed;
        }

        public void RequireKnownFormat()
        {
            var missing = RequiredFields.Where(field => !_names.Contains(field)).ToList();
            if (missing.Count < RequiredFields.Length && _version > NewestVersion)
            {
                throw new PilotStateException(
                    PilotStateProblem.Newer, $"The file has version {_version}. This release reads files up to version {NewestVersion}.");
            }

            if (missing.Count > 0 || _version is not (>= 0 and <= NewestVersion))
            {
                var reason = missing.Count > 0 ? $"it has no field '{missing[0]}'" : "its version is not a version of such a file";
                throw new PilotStateException(PilotStateProblem.Foreign, $"The file is not a state file of a Pilot registry: {reason}.");
            }
        }

        public bool HasRightChecksum(ReadOnlySpan<byte> json)
        {
            if (string.IsNullOrEmpty(_checksum)) return true;
            using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            hash.AppendData(json[.._checksumField.Start.Value]);
            hash.AppendData(json[_checksumField.End.Value..]);
            return Convert.ToHexStringLower(hash.GetHashAndReset()) == _checksum;
        }
    }
}
