using System.Buffers.Binary;
using System.IO.Hashing;
using System.Net;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;

namespace Membership.Replication.Raft;

/// <summary>
/// Keeps a replica that started with an empty folder from voting and from answering leaders until it is added again. Older configurations, which arrive with the log or with a
/// snapshot, can still name this replica as a voter. The Raft package would let the replica vote after each of them, although the replica has lost the
/// record of its votes and the entries that it acknowledged.
/// </summary>
/// <remarks>Wraps the <see cref="ConfigurationStorage"/> that the package uses. Thread-safe.</remarks>
internal sealed class VoteGate : IClusterConfigurationStorage<EndPoint>
{
    // The former format has 16 bytes: the index and its hash.
    private const int FormerBytes = 16;

    private readonly ConfigurationStorage _storage;
    private readonly string _file;
    private readonly FailedWrites _failedWrites;
    private long _after;
    private bool _hasCounted;

    /// <param name="storage">Stores the accepted configurations.</param>
    /// <param name="file">The file for the log index after which configurations may give this replica a vote.</param>
    /// <param name="isFounder">Whether the replica founded the cluster and may vote from the start.</param>
    /// <param name="failedWrites">Reports a failed write of an admission or a configuration.</param>
    /// <exception cref="DataFolderException">The file is damaged, or the configuration is gone.</exception>
    public VoteGate(ConfigurationStorage storage, string file, bool isFounder, FailedWrites failedWrites)
    {
        _failedWrites = failedWrites;
        _storage = storage;
        _file = file;
        (_after, _hasCounted) = isFounder ? (-1, true) : Read();
        if (_hasCounted && storage.IsEmpty)
            throw DataFolderException.ForDamaged(storage.File, "it is missing, and with it who the voters are");
        if (!storage.IsEmpty) NoteCounted();
    }

    /// <inheritdoc/>
    public event Func<IClusterConfiguration<EndPoint>, CancellationToken, ValueTask> ConfigurationChanged
    {
        add => _storage.ConfigurationChanged += value;
        remove => _storage.ConfigurationChanged -= value;
    }

    /// <summary>True when the replica has founded the cluster, or a leader has announced that it adds the replica.</summary>
    public bool IsAdmitted => Volatile.Read(ref _after) != long.MaxValue;

    /// <inheritdoc cref="ConfigurationStorage.Version"/>
    public long Version => _storage.Version;

    /// <summary>
    /// Lets configurations that were decided after this log index give this replica a vote. The index is on the disk when the method returns.
    /// </summary>
    public void Admit(long afterIndex)
    {
        _failedWrites.Watch(() => Write(afterIndex, _hasCounted));
        Volatile.Write(ref _after, afterIndex);
    }

    /// <summary>Returns whether a configuration that was decided at this log index can give this replica a vote. Other configurations are ignored.</summary>
    public bool Counts(long configurationVersion) => configurationVersion > Volatile.Read(ref _after);

    /// <inheritdoc/>
    public async ValueTask<bool> SaveConfigurationAsync<TConfiguration>(
        TConfiguration configuration, long configurationVersion, CancellationToken token = default)
        where TConfiguration : IDataTransferObject
    {
        if (!Counts(configurationVersion)) return false;
        try
        {
            var isSaved = await _storage.SaveConfigurationAsync(configuration, configurationVersion, token).ConfigureAwait(false);
            if (isSaved) NoteCounted();
            return isSaved;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _failedWrites.Report(e);
            throw;
        }
    }

    /// <inheritdoc/>
    public ValueTask<IClusterConfiguration<EndPoint>> LoadConfigurationAsync(CancellationToken token = default) =>
        _storage.LoadConfigurationAsync(token);

    /// <inheritdoc/>
    ValueTask<(IDataTransferObject Configuration, long Version)> IClusterConfigurationStorage.LoadConfigurationAsync(CancellationToken token) =>
        ((IClusterConfigurationStorage)_storage).LoadConfigurationAsync(token);

    /// <inheritdoc/>
    public void Dispose() => _storage.Dispose();

    // Records that a configuration was accepted. If the configuration is missing later, the folder is damaged. Without this record, the folder would look
    // like that of a replica that still waits for its vote.
    private void NoteCounted()
    {
        if (_hasCounted) return;
        Write(_after, hasCounted: true);
        _hasCounted = true;
    }

    private void Write(long afterIndex, bool hasCounted)
    {
        Span<byte> content = stackalloc byte[sizeof(long) + 1];
        BinaryPrimitives.WriteInt64LittleEndian(content, afterIndex);
        content[^1] = hasCounted ? (byte)1 : (byte)0;
        CheckedFile.Replace(_file, content);
    }

    private (long After, bool HasCounted) Read()
    {
        // If this file is lost, the stored configuration shows from which index on configurations count, because only accepted configurations are stored.
        if (!File.Exists(_file)) return (_storage.IsEmpty ? long.MaxValue : _storage.Version - 1, false);
        var bytes = File.ReadAllBytes(_file);
        if (CheckedFile.Unseal(bytes) is { Length: sizeof(long) + 1 } content)
            return (BinaryPrimitives.ReadInt64LittleEndian(content.Span), content.Span[^1] == 1);
        return bytes.Length == FormerBytes && BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(8)) == XxHash3.HashToUInt64(bytes.AsSpan(0, 8))
            ? (BinaryPrimitives.ReadInt64LittleEndian(bytes), false)
            : throw DataFolderException.ForDamaged(_file, "its checksum does not match");
    }
}
