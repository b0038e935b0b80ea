using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Text;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Storage;

/// <summary>The address of a peer.</summary>
/// <param name="ReplicaId">The id of the replica. With TLS, the certificate must contain this id as a DNS name.</param>
/// <param name="EndPoint">The address of the peer port: an <see cref="IPEndPoint"/> or a <see cref="DnsEndPoint"/>.</param>
internal sealed record PeerAddress(string ReplicaId, EndPoint EndPoint)
{
    /// <inheritdoc/>
    public override string ToString() => $"{ReplicaId} at {EndPoint}";
}

/// <summary>The addresses of a replica, and their version.</summary>
/// <param name="Address">The replica with its addresses.</param>
/// <param name="Since">
/// The log index after which the replica was added with these addresses; 0 for a first member and for addresses from the options.
/// </param>
internal sealed record KnownReplica(ReplicaAddress Address, long Since)
{
    /// <summary>The maximum length of the text form: an id of 64 characters, two DNS names with their ports, a number and the separators.</summary>
    public const int TextBytesMax = 64 + 2 * 261 + 20 + 3;

    /// <summary>Returns the text that is stored in configurations and files, and sent to other replicas: <c>since id raft peer</c>.</summary>
    public string ToText() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Since} {Address.Id} {ReplicaAddress.ToText(Address.RaftEndPoint)} {ReplicaAddress.ToText(Address.PeerEndPoint)}");

    /// <summary>Parses the format of <see cref="ToText"/>.</summary>
    /// <exception cref="FormatException">The text has another format.</exception>
    public static KnownReplica Parse(string text)
    {
        var parts = text.Split(' ');
        if (parts.Length != 4
            || !long.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var since)
            || !State.MembershipState.IsClusterId(parts[1]))
            throw new FormatException($"'{text}' is not a replica with its addresses.");
        return new(new(parts[1], ReplicaAddress.ParseEndPoint(parts[2]), ReplicaAddress.ParseEndPoint(parts[3])), since);
    }

    /// <summary>Parses texts from other replicas, and skips invalid ones.</summary>
    public static IEnumerable<KnownReplica> ParseAll(IEnumerable<string> texts)
    {
        foreach (var text in texts)
        {
            KnownReplica known;
            try
            {
                known = Parse(text);
            }
            catch (FormatException)
            {
                continue;
            }

            yield return known;
        }
    }
}

/// <summary>
/// The known replicas and their addresses, from the options, from every configuration so far, and from other replicas. The addresses of a voter are part of
/// the configuration. Former voters are kept, too, so that they can learn of their removal.
/// </summary>
/// <remarks>Thread-safe. Newer addresses replace older ones.</remarks>
internal sealed class ReplicaDirectory
{
    /// <summary>
    /// The maximum number of replicas without a vote in the directory. They are kept so that they can learn of their removal. Other removed replicas learn of
    /// their removal at their next start, from the configuration of their peers.
    /// </summary>
    public const int FormerMax = 16;

    /// <summary>The maximum number of replicas in one message between replicas.</summary>
    public const int NamedMax = 64;

    // The time for which an invitation is valid. Invitations are renewed every few seconds. While there is a leader, its messages renew them. Without a leader,
    // this replica asks its peers for the voters, and invites these voters again.
    private static readonly TimeSpan InvitedFor = TimeSpan.FromSeconds(10);

    private readonly Lock _writing = new();
    private readonly string _file;
    private readonly TimeProvider _time;
    private volatile ImmutableSortedDictionary<string, KnownReplica> _known;
    private volatile ReplicaAddress? _configuredSelf;
    private volatile ImmutableHashSet<string> _voters = [];
    private volatile ImmutableDictionary<string, Deadline> _invited = ImmutableDictionary<string, Deadline>.Empty;
    private long _version;
    private bool _isFileBehind;

    /// <param name="self">This replica.</param>
    /// <param name="others">Other known replicas.</param>
    /// <param name="file">The file in which the directory is stored.</param>
    /// <param name="logger">Logs an unreadable file.</param>
    /// <param name="time">The clock; the system clock by default.</param>
    public ReplicaDirectory(ReplicaAddress self, IEnumerable<ReplicaAddress> others, string file, ILogger logger, TimeProvider? time = null)
    {
        _time = time ?? TimeProvider.System;
        _file = file;
        _known = others.Append(self).DistinctBy(replica => replica.Id)
            .ToImmutableSortedDictionary(replica => replica.Id, replica => new KnownReplica(replica, 0), StringComparer.Ordinal);
        Self = self;

        // If the file has an earlier address of this replica, skip it, because this replica's own address always comes from its options. Write
        // everything at once: a crash between
        // two writes would lose the new addresses of the other replicas.
        Merge(Read(file, logger).Where(replica => replica.Address.Id != self.Id || replica.Address.RaftEndPoint.Equals(self.RaftEndPoint)), IsNewer);
    }

    /// <summary>
    /// Receives the failure of a write instead of the caller, whose change is then only in memory. The file has only hints, so a running replica continues.
    /// The next exchange of addresses writes the file again.
    /// </summary>
    public Action<Exception>? WriteFailed { get; init; }

    /// <summary>This replica's own addresses, always from its options.</summary>
    public ReplicaAddress Self { get; }

    /// <summary>
    /// The address of this replica in the cluster's configuration, if that address differs from the one in this replica's options; otherwise null. A difference
    /// means that the replica has moved, and has no vote at its new address.
    /// </summary>
    public ReplicaAddress? ConfiguredSelf => _configuredSelf;

    /// <summary>All known replicas, including this one.</summary>
    public IEnumerable<KnownReplica> All => _known.Values;

    /// <summary>Returns a replica by its id; null when it is unknown.</summary>
    public ReplicaAddress? Find(string? replicaId) => replicaId is null ? null : _known.GetValueOrDefault(replicaId)?.Address;

    /// <summary>The ids of the voters; empty while this replica does not know them.</summary>
    public IReadOnlySet<string> Voters => _voters;

    /// <summary>Returns true when a replica is a voter or is being added. Also true while this replica does not know the voters yet.</summary>
    public bool IsMember(string replicaId) => _voters.IsEmpty || _voters.Contains(replicaId)
        || (_invited.TryGetValue(replicaId, out var until) && !until.IsOver);

    /// <summary>Returns true when a replica lost its vote, or when its addition failed. Its messages must be ignored.</summary>
    public bool IsFormer(string replicaId) =>
        !IsMember(replicaId) && _known.TryGetValue(replicaId, out var known) && known.Since < Volatile.Read(ref _version);

    /// <summary>
    /// Treats a replica as a member for a while, or until the voters change. Used for a replica that is being added or is reported as a voter.
    /// </summary>
    public void Invite(string replicaId, TimeSpan? limit = null)
    {
        lock (_writing) _invited = _invited.SetItem(replicaId, Deadline.After(limit ?? InvitedFor, _time));
    }

    /// <summary>Ends the effect of <see cref="Invite"/>.</summary>
    public void CancelInvitation(string replicaId)
    {
        lock (_writing) _invited = _invited.Remove(replicaId);
    }

    /// <summary>Returns the replicas to report to other replicas, the newest first. Replicas whose addition failed are left out.</summary>
    public string[] ToReport() =>
    [
        .. _known.Values
            .Where(known => known.Since < Volatile.Read(ref _version) || known.Address.Id == Self.Id || IsMember(known.Address.Id))
            .OrderByDescending(known => known.Since)
            .Take(NamedMax)
            .Select(known => known.ToText()),
    ];

    /// <summary>
    /// Returns the replica with a Raft address; null when there is none. If several replicas had this address, prefers the voter, then the newest.
    /// </summary>
    public KnownReplica? FindByRaftEndPoint(EndPoint raftEndPoint)
    {
        // A follower asks for the leader with each proposal, so this loop allocates nothing.
        KnownReplica? best = null;
        foreach (var (_, known) in _known)
        {
            if (!known.Address.RaftEndPoint.Equals(raftEndPoint)) continue;
            if (best is null || RankOf(known).CompareTo(RankOf(best)) > 0) best = known;
        }

        return best;

        (bool, long) RankOf(KnownReplica replica) => (_voters.Contains(replica.Address.Id), replica.Since);
    }

    /// <inheritdoc cref="FindByRaftEndPoint"/>
    public string? FindIdByRaftEndPoint(EndPoint raftEndPoint) => FindByRaftEndPoint(raftEndPoint)?.Address.Id;

    /// <summary>
    /// Adds a voter from a configuration, or a replica that is being added. The change is on the disk when the method returns. The options can change the peer
    /// port of a first voter. They cannot change its Raft address, which identifies the voter. The Raft address comes from the configuration, unless
    /// <see cref="Move"/> has changed it.
    /// </summary>
    /// <returns>The current Raft address of the voter.</returns>
    public EndPoint AddVoter(KnownReplica voter)
    {
        Merge([voter], IsNewer);
        var newest = _known.GetValueOrDefault(voter.Address.Id) is { } known && known.Since > voter.Since ? known : voter;
        var now = newest.Address.RaftEndPoint;
        if (voter.Address.Id == Self.Id) _configuredSelf = now.Equals(Self.RaftEndPoint) ? null : voter.Address;
        return now;
    }

    /// <summary>Sets the voters of the configuration at a log index. Voters are never removed from the directory.</summary>
    public void SetVoters(IEnumerable<string> voterIds, long version)
    {
        lock (_writing)
        {
            Volatile.Write(ref _version, version);
            _invited = _invited.Clear();
            _voters = [.. voterIds];
            Write(_known);
        }
    }

    /// <summary>Sets the new addresses of replicas that have moved, including this one. The change is on the disk when the method returns.</summary>
    public void Move(IEnumerable<KnownReplica> replicas) => Merge(replicas, static (_, _) => true);

    /// <summary>
    /// Adds the replicas that another replica knows. The change is on the disk when the method returns. Only the leader may change the Raft address of a voter,
    /// because a single replica may have new addresses in its folder that the cluster does not use.
    /// </summary>
    /// <returns>True when something has changed.</returns>
    public bool MergeFromPeer(IEnumerable<KnownReplica> replicas) => Merge(
        replicas,
        (present, received) => present.Since < received.Since
            && (!_voters.Contains(received.Address.Id) || present.Address.RaftEndPoint.Equals(received.Address.RaftEndPoint)));

    /// <summary>
    /// Adds the replicas that the leader knows. The change is on the disk when the method returns. If a replica is newer than the current configuration, the
    /// cluster is adding this replica, so it counts as a member.
    /// </summary>
    public void MergeFromLeader(IEnumerable<KnownReplica> replicas)
    {
        var received = replicas.ToArray();
        Merge(received, static (present, received) => present.Since < received.Since);
        foreach (var known in received)
        {
            if (known.Since >= Volatile.Read(ref _version) && !_voters.Contains(known.Address.Id)) Invite(known.Address.Id);
        }
    }

    private static bool IsNewer(KnownReplica present, KnownReplica received) =>
        present.Since < received.Since || (present.Since == received.Since && !present.Address.RaftEndPoint.Equals(received.Address.RaftEndPoint));

    private bool Merge(IEnumerable<KnownReplica> replicas, Func<KnownReplica, KnownReplica, bool> isBetter)
    {
        lock (_writing)
            return Write(_known.SetItems(replicas.Select(AsSelf).Where(IsNews).Select(received => KeyValuePair.Create(received.Address.Id, received))));

        bool IsNews(KnownReplica received) =>
            (received.Address.Id != Self.Id || received.Address == Self)
            && (!_known.TryGetValue(received.Address.Id, out var present) || isBetter(present, received));
    }

    private bool Write(ImmutableSortedDictionary<string, KnownReplica> all)
    {
        var known = all.RemoveRange(FormerOf(all).Skip(FormerMax).Select(replica => replica.Address.Id));
        var isSame = known.Count == _known.Count && known.Values.All(replica => _known.GetValueOrDefault(replica.Address.Id) == replica);
        if (!isSame || _isFileBehind) Store(known);
        _known = known;
        return !isSame;
    }

    private void Store(ImmutableSortedDictionary<string, KnownReplica> known)
    {
        try
        {
            CheckedFile.Replace(_file, Encoding.UTF8.GetBytes(string.Join('\n', known.Values.Select(replica => replica.ToText()))));
            _isFileBehind = false;
        }
        catch (Exception e) when (WriteFailed is not null && e is IOException or UnauthorizedAccessException)
        {
            _isFileBehind = true;
            WriteFailed(e);
        }
    }

    // Returns the former voters, the latest first. Returns none while the voters are unknown.
    private IEnumerable<KnownReplica> FormerOf(ImmutableSortedDictionary<string, KnownReplica> all) => _voters.IsEmpty
        ? []
        : all.Values.Where(known => known.Address.Id != Self.Id && !_voters.Contains(known.Address.Id))
            .OrderByDescending(known => known.Since).ThenBy(known => known.Address.Id, StringComparer.Ordinal);

    // For this replica, its own options replace the received addresses, because the options may change its peer port.
    private KnownReplica AsSelf(KnownReplica received) =>
        received.Address.Id == Self.Id && received.Address.RaftEndPoint.Equals(Self.RaftEndPoint) ? received with { Address = Self } : received;

    // The file contains only hints, so an unreadable file is ignored. The configuration contains the voters, and peers report the other replicas.
    private static IEnumerable<KnownReplica> Read(string file, ILogger logger)
    {
        if (!File.Exists(file)) return [];
        try
        {
            return [.. ReadText(file).Split('\n').Select(KnownReplica.Parse)];
        }
        catch (FormatException e)
        {
            logger.DirectoryUnreadable(file, e.Message);
            return [];
        }
    }

    // The former format consists only of the text, which begins with a digit.
    private static string ReadText(string file)
    {
        ReadOnlyMemory<byte> bytes = File.ReadAllBytes(file);
        var isFormer = bytes.Length > 0 && char.IsAsciiDigit((char)bytes.Span[0]);
        return Encoding.UTF8.GetString(((isFormer ? bytes : CheckedFile.Unseal(bytes)) ?? throw new FormatException("its checksum does not match")).Span);
    }
}
