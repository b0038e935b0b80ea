using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication.Storage;

namespace Membership.Replication.Transport;

/// <summary>A log entry or a snapshot on its way to a follower or a reader.</summary>
/// <param name="Term">The term of the leader that created the entry.</param>
/// <param name="Length">The declared length. The payload of an <see cref="EntryPlaceholder"/>, or of a part for a reader, is shorter.</param>
/// <param name="Payload">The bytes.</param>
internal readonly record struct RaftEntry(long Term, long? Length, ReadOnlyMemory<byte> Payload) : IRaftLogEntry
{
    /// <inheritdoc/>
    public int? CommandId { get; init; }

    /// <inheritdoc/>
    public bool IsConfiguration { get; init; }

    /// <inheritdoc/>
    public bool IsSnapshot { get; init; }

    /// <inheritdoc/>
    public bool IsReusable => true;

    /// <summary>Describes an entry whose bytes are in memory, without a copy of the bytes.</summary>
    public static RaftEntry Of<TEntry>(TEntry entry)
        where TEntry : IRaftLogEntry => entry.TryGetMemory(out var payload)
        ? new(entry.Term, entry.Length, payload) { CommandId = entry.CommandId, IsConfiguration = entry.IsConfiguration, IsSnapshot = entry.IsSnapshot }
        : throw new ArgumentException("The entry is not in memory.", nameof(entry));

    /// <inheritdoc/>
    public bool TryGetMemory(out ReadOnlyMemory<byte> memory)
    {
        memory = Payload;
        return true;
    }

    /// <inheritdoc/>
    public ValueTask WriteToAsync<TWriter>(TWriter writer, CancellationToken token)
        where TWriter : IAsyncBinaryWriter => writer.Invoke(Payload, token);
}
