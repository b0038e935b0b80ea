using System.Text.Json;

namespace Membership.Registry.Tests.Vectors;

/// <summary>Signatures, hashes and addresses of another implementation.</summary>
internal static class VectorFile
{
    private static readonly JsonElement Root = Load();

    /// <summary>Returns the entries of a list as JSON, so that a failed test shows its entry.</summary>
    public static TheoryData<string> Entries(string list) => [.. Root.GetProperty(list).EnumerateArray().Select(entry => entry.GetRawText())];

    public static JsonElement Parse(string entry) => JsonElement.Parse(entry);

    public static string Text(this JsonElement entry, string name) => entry.GetProperty(name).GetString()!;

    public static byte[] Hex(this JsonElement entry, string name) => Convert.FromHexString(entry.Text(name));

    private static JsonElement Load() =>
        JsonElement.Parse(File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "Vectors", "vectors.json")));
}
