using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Membership.Protocol.Signing;
using Membership.Replication.Storage;

namespace PilotFront;

/// <summary>The data that the front keeps on disk.</summary>
internal sealed record FrontState
{
    /// <summary>The revision up to which the old registry has written every change to its disk; 0 before the first comparison of both registries.</summary>
    public ulong Revision { get; set; }

    /// <summary>The seed of the key that holds the next node id at the old registry.</summary>
    public required byte[] Seed { get; init; }

    /// <summary>The join token of networks that the front creates at the old registry. Only the front can add members to them.</summary>
    public required string JoinToken { get; init; }

    /// <summary>The id at the old registry for each network of the cluster.</summary>
    public SortedDictionary<ushort, ushort> Networks { get; init; } = [];

    /// <summary>The versions of the node keys at the old registry. A missing node has version 1.</summary>
    public SortedDictionary<uint, uint> KeyVersions { get; init; } = [];

    /// <summary>The differences between the two registries, by their subjects, such as <c>network 7</c>.</summary>
    public SortedDictionary<string, string> Differences { get; init; } = [];

    /// <summary>The changes that only the cluster has, by their subjects.</summary>
    public SortedDictionary<string, SortedSet<string>> ClusterOnly { get; init; } = [];

    /// <summary>The nodes that have their new keys at the old registry, and must sleep once more to get their networks back.</summary>
    public SortedSet<uint> WithoutNetworks { get; init; } = [];
}

/// <summary>Keeps <see cref="FrontState"/> in a file of the data folder. Thread-safe.</summary>
internal sealed class FrontStore
{
    private readonly Lock _lock = new();
    private readonly string _file;
    private readonly FrontState _state;

    /// <summary>Reads the file, or creates it at the first start.</summary>
    /// <param name="folder">The data folder.</param>
    /// <param name="oldAdminToken">The join token is derived from it, so that a front that has lost its file can still add members to its networks.</param>
    /// <exception cref="IOException">The file is unreadable or damaged.</exception>
    public FrontStore(string folder, string oldAdminToken)
    {
        DurableFolder.Create(folder, isPrivate: false);
        _file = Path.Combine(folder, "front.json");
        try
        {
            if (File.Exists(_file) && JsonSerializer.Deserialize<FrontState>(File.ReadAllBytes(_file)) is { } state)
            {
                _state = state;
                return;
            }
        }
        catch (JsonException e)
        {
            throw new IOException($"'{_file}' is damaged. Delete it: the front then compares both registries again.", e);
        }

        var joinToken = HMACSHA256.HashData(Encoding.UTF8.GetBytes(oldAdminToken), "join token of the front"u8);
        _state = new() { Seed = RandomNumberGenerator.GetBytes(NodeKey.SeedBytes), JoinToken = Convert.ToHexString(joinToken) };
        Change(_ => { });
    }

    /// <summary>Reads a value.</summary>
    public T Read<T>(Func<FrontState, T> read)
    {
        lock (_lock) return read(_state);
    }

    /// <summary>Changes the data, and writes it to the disk.</summary>
    public void Change(Action<FrontState> change)
    {
        lock (_lock)
        {
            change(_state);
            DurableFile.Replace(_file, JsonSerializer.SerializeToUtf8Bytes(_state), isPrivate: true);
        }
    }
}
