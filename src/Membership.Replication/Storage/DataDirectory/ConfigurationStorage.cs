using System.Buffers.Binary;
using System.Net;
using System.Text;
using DotNext.Buffers;
using DotNext.Buffers.Binary;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft.Membership;

namespace Membership.Replication.Storage;

/// <summary>
/// Stores the voters on the disk. The Raft package identifies a voter only by its Raft address. The file and the log also contain the id and the peer address
/// of each voter, so every replica that reads a configuration can reach all voters.
/// </summary>
/// <remarks>
/// The package's own storage is not used, because its file has no checksum. A flipped bit in that file would reach the other replicas with the next change.
/// Thread-safe.
/// </remarks>
internal sealed class ConfigurationStorage : IClusterConfigurationStorage<EndPoint>
{
    private const long NoVersion = -1;

    private readonly ReplicaDirectory _directory;
    private readonly MemoryStorage _memory;
    private readonly SemaphoreSlim _saving = new(1, 1);
    private long _version = NoVersion;
    private volatile int _voterCount;

    /// <summary>Reads the file if it exists.</summary>
    /// <param name="file">The path of the file.</param>
    /// <param name="directory">Provides the addresses of the voters. The addresses in each configuration that is read are added to this directory.</param>
    /// <exception cref="DataFolderException">The file is damaged.</exception>
    public ConfigurationStorage(string file, ReplicaDirectory directory)
    {
        File = file;
        _directory = directory;
        _memory = new(directory);
        if (ConfigurationFile.Read(file) is not { } stored) return;
        var voters = ReadVoters(file, stored.Voters);
        if (stored.IsFormer) ConfigurationFile.Write(file, stored.Version, stored.Voters.Span);

        // Save the bytes unchanged, because a replica that has moved does not know its former address. The call does not block, because this storage is in
        // memory.
        Configurations.SaveConfigurationAsync(new BinaryTransferObject(stored.Voters), _memory.NextVersion()).AsTask().GetAwaiter().GetResult();
        _version = stored.Version;
        UpdateVoters(voters);
    }

    /// <inheritdoc/>
    public event Func<IClusterConfiguration<EndPoint>, CancellationToken, ValueTask> ConfigurationChanged
    {
        add => _memory.ConfigurationChanged += value;
        remove => _memory.ConfigurationChanged -= value;
    }

    /// <summary>The path of the file.</summary>
    public string File { get; }

    /// <summary>True when there is no configuration yet.</summary>
    public bool IsEmpty => Volatile.Read(ref _version) == NoVersion;

    /// <summary>The log index of the current configuration; 0 for the first one, and when there is none.</summary>
    public long Version => long.Max(0, Volatile.Read(ref _version));

    /// <summary>True when one replica created the cluster alone and no other was added since.</summary>
    public bool HasSoleFounder => Volatile.Read(ref _version) == 0 && _voterCount == 1;

    private IClusterConfigurationStorage<EndPoint> Configurations => _memory;

    /// <summary>Writes the first configuration of a cluster. After a crash, the file is either complete or missing.</summary>
    public static async Task CreateAsync(string file, ReplicaDirectory directory, IEnumerable<EndPoint> voters, CancellationToken token)
    {
        System.IO.File.Delete(file);
        using var storage = new ConfigurationStorage(file, directory);
        var configuration = await storage.LoadConfigurationAsync(token).ConfigureAwait(false);
        foreach (var voter in voters) configuration = configuration.Add(voter);
        await storage.SaveConfigurationAsync(configuration, 0, token).ConfigureAwait(false);
    }

    /// <summary>Reads the voters of a configuration.</summary>
    /// <exception cref="DataFolderException">The configuration is invalid.</exception>
    public static IReadOnlyList<KnownReplica> ReadVoters(string file, ReadOnlyMemory<byte> configuration)
    {
        try
        {
            var reader = new SequenceReader(configuration);
            var voters = new List<KnownReplica>();
            for (var count = reader.ReadLittleEndian<int>(); count > 0; count--) voters.Add(ReadVoter(ref reader));
            return voters;
        }
        catch (Exception e) when (e is InvalidDataException or FormatException or EndOfStreamException or ArgumentException)
        {
            throw DataFolderException.ForDamaged(file, $"it does not contain a valid configuration: {e.Message}", e);
        }
    }

    /// <summary>Converts voters to the format of the log and the file.</summary>
    public static IDataTransferObject ToConfiguration(IReadOnlyCollection<KnownReplica> voters)
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        writer.Write(voters.Count);
        foreach (var text in voters.Select(voter => Encoding.UTF8.GetBytes(voter.ToText())))
        {
            writer.Write(text.Length);
            writer.Write(text);
        }

        return new BinaryTransferObject(stream.ToArray());
    }

    /// <summary>Returns the current voters and the log index of their configuration.</summary>
    public async Task<(IReadOnlySet<EndPoint> Voters, long Version)> ReadAsync(CancellationToken token)
    {
        await _saving.WaitAsync(token).ConfigureAwait(false);
        try
        {
            return (await ReadVotersAsync(token).ConfigureAwait(false), Version);
        }
        finally
        {
            _saving.Release();
        }
    }

    /// <summary>Returns the current voters.</summary>
    public async Task<IReadOnlySet<EndPoint>> ReadVotersAsync(CancellationToken token) => (await LoadConfigurationAsync(token).ConfigureAwait(false)).Members;

    /// <summary>Returns the log index of the current configuration; 0 for the first one.</summary>
    public Task<long> ReadVersionAsync(CancellationToken token) => Task.FromResult(Version);

    /// <inheritdoc/>
    public ValueTask<IClusterConfiguration<EndPoint>> LoadConfigurationAsync(CancellationToken token = default) => Configurations.LoadConfigurationAsync(token);

    /// <inheritdoc/>
    async ValueTask<(IDataTransferObject Configuration, long Version)> IClusterConfigurationStorage.LoadConfigurationAsync(CancellationToken token)
    {
        await _saving.WaitAsync(token).ConfigureAwait(false);
        try
        {
            return (await LoadConfigurationAsync(token).ConfigureAwait(false), Version);
        }
        finally
        {
            _saving.Release();
        }
    }

    /// <inheritdoc/>
    public async ValueTask<bool> SaveConfigurationAsync<TConfiguration>(
        TConfiguration configuration, long configurationVersion, CancellationToken token = default)
        where TConfiguration : IDataTransferObject
    {
        await _saving.WaitAsync(token).ConfigureAwait(false);
        try
        {
            if (configurationVersion <= _version) return false;
            var voters = await configuration.ToByteArrayAsync(token: token).ConfigureAwait(false);
            var known = ReadVoters(File, voters);
            ConfigurationFile.Write(File, configurationVersion, voters);
            Volatile.Write(ref _version, configurationVersion);

            // Do not cancel: the file already has the new voters, so this step would never be repeated.
            var isSaved = await Configurations.SaveConfigurationAsync(new BinaryTransferObject(voters), _memory.NextVersion(), CancellationToken.None).ConfigureAwait(false);
            UpdateVoters(known);
            return isSaved;
        }
        finally
        {
            _saving.Release();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _memory.Dispose();
        _saving.Dispose();
    }

    private void UpdateVoters(IReadOnlyCollection<KnownReplica> voters)
    {
        _voterCount = voters.Count;
        _directory.SetVoters(voters.Select(voter => voter.Address.Id), Version);
    }

    private static KnownReplica ReadVoter(ref SequenceReader reader)
    {
        // Check the length before allocating memory.
        var length = reader.ReadLittleEndian<int>();
        if (length is <= 0 or > KnownReplica.TextBytesMax) throw new InvalidDataException($"A voter of {length} bytes in the cluster's configuration.");
        Span<byte> text = stackalloc byte[length];
        reader.Read(text);
        return KnownReplica.Parse(Encoding.UTF8.GetString(text));
    }

    // Keeps the configuration in memory in the form that the package needs.
    private sealed class MemoryStorage(ReplicaDirectory directory) : InMemoryClusterConfigurationStorage<EndPoint>
    {
        private long _saved;

        // Returns a higher version for each saved configuration, so that it replaces the previous one in memory. Only the version in the file decides whether a
        // configuration is newer.
        public long NextVersion() => ++_saved;

        protected override void Encode(EndPoint address, ref BufferWriterSlim<byte> writer)
        {
            // The directory knows every address, because each change and each configuration that is read is added to it first.
            var known = directory.FindByRaftEndPoint(address) ?? throw new InvalidOperationException($"No known replica has the address {address}.");
            var text = Encoding.UTF8.GetBytes(known.ToText());
            writer.WriteLittleEndian(text.Length);
            writer.Write(text);
        }

        protected override EndPoint Decode(ref SequenceReader reader) => directory.AddVoter(ReadVoter(ref reader));
    }
}

/// <summary>The file with the cluster's current configuration. It has a checksum.</summary>
internal static class ConfigurationFile
{
    private const int VersionBytes = sizeof(long);

    // The former format has no checksum. It begins with a log index, whose upper half is always zero. The current format has text there.
    private const int UpperHalfAt = 4;

    /// <summary>Writes a configuration. It is on the disk when the method returns.</summary>
    /// <param name="file">The path of the file.</param>
    /// <param name="version">The log index of the configuration; 0 for the first one.</param>
    /// <param name="voters">The voters in the format of the log.</param>
    public static void Write(string file, long version, ReadOnlySpan<byte> voters)
    {
        var content = new byte[VersionBytes + voters.Length];
        BinaryPrimitives.WriteInt64LittleEndian(content, version);
        voters.CopyTo(content.AsSpan(VersionBytes));
        CheckedFile.Replace(file, content);
    }

    /// <summary>Reads the configuration. Returns null when the file does not exist.</summary>
    /// <exception cref="DataFolderException">The file is damaged.</exception>
    public static (long Version, ReadOnlyMemory<byte> Voters, bool IsFormer)? Read(string file)
    {
        if (!File.Exists(file)) return null;
        ReadOnlyMemory<byte> bytes = File.ReadAllBytes(file);
        var isFormer = bytes.Length >= VersionBytes + sizeof(int) && !bytes.Span[UpperHalfAt..VersionBytes].ContainsAnyExcept((byte)0);
        return (isFormer ? bytes : CheckedFile.Unseal(bytes)) is { Length: >= VersionBytes } content
            ? (BinaryPrimitives.ReadInt64LittleEndian(content.Span), content[VersionBytes..], isFormer)
            : throw DataFolderException.ForDamaged(file, "its checksum does not match");
    }
}
