using System.Buffers;
using System.Globalization;
using Membership.Protocol.Tokens;
using Membership.Queries;
using Membership.Snapshots;
using Membership.State;

namespace Membership.Pilot.Tests;

/// <summary>The result of an import, as a test reads it. The state is the one that a replica loads from the backup.</summary>
internal sealed class Imported : IDisposable
{
    /// <summary>Every token in a test contains this text, which must not appear in a note.</summary>
    public const string Secret = "s3cret";

    private static readonly DateTimeOffset Now = Date("2026-12-20T12:00:00Z");

    private readonly ClusterSecret _secret = new(new byte[ClusterSecret.Bytes]);
    private MembershipState _state;
    private ulong _requests;

    private Imported(byte[] file, bool ignoreChecksum, Dictionary<NetworkId, NodeId> owners, Dictionary<NodeId, PublicKey> keys, bool acceptWiderAccess = false)
    {
        var options = new PilotImportOptions
        {
            Secret = _secret, IgnoreChecksum = ignoreChecksum, AcceptWiderAccess = acceptWiderAccess, Owners = owners, Keys = keys, Clock = new StoppedClock(),
        };
        var imported = PilotImport.Read(new MemoryStream(file), options);
        Assert.All(imported.Notes, note => Assert.DoesNotContain(Secret, note.Text, StringComparison.Ordinal));
        Assert.All(imported.Notes, note => Assert.InRange(note.Count, 1, long.MaxValue));
        Notes = [.. imported.Notes.Where(note => note.Code != PilotImportCodes.DateReplaced)];
        ReplacedDates = imported.Notes.Where(note => note.Code == PilotImportCodes.DateReplaced).Sum(note => note.Count);

        using var backup = new MemoryStream();
        SnapshotWriter.Write(imported.State, backup);
        backup.Position = 0;
        _state = SnapshotReader.Read(backup);
    }

    /// <summary>All notes except those about dates. Short files have few dates, so almost every import has such a note.</summary>
    public IReadOnlyList<PilotImportNote> Notes { get; }

    public long ReplacedDates { get; }

    /// <summary>The notes in short: the code, then the network and the node, then the count if it is not 1.</summary>
    public IEnumerable<string> ShortNotes => Notes.Select(note => note.Code
        + (note.Network is { } network ? $" network {network}" : "")
        + (note.Node is { } node ? $" node {node}" : "")
        + (note.Count == 1 ? "" : $" x{note.Count}"));

    public Viewer View => new(_state, Actor.Admin());

    public CredentialRecords Credentials => new(_state);

    public static Imported Of(OldState file) => Of(file.ToBytes());

    public static Imported Of(byte[] file, bool ignoreChecksum = false) => new(file, ignoreChecksum, [], []);

    public static Imported Of(OldState file, Dictionary<NetworkId, NodeId> owners) => new(file.ToBytes(), false, owners, []);

    public static Imported Of(OldState file, Dictionary<NodeId, PublicKey> keys) => new(file.ToBytes(), false, [], keys);

    public static Imported WithWiderAccess(OldState file) => WithWiderAccess(file.ToBytes());

    public static Imported WithWiderAccess(byte[] file) => new(file, false, [], [], acceptWiderAccess: true);

    public static DateTimeOffset Date(string text) => DateTimeOffset.Parse(text, CultureInfo.InvariantCulture);

    public static long Ms(string date) => Date(date).ToUnixTimeMilliseconds();

    /// <summary>Returns the members of a network in the order of joining, such as <c>1 owner, 2 member</c>.</summary>
    public string Members(ushort network) =>
        string.Join(", ", View.ListNodes(new(network)).Answer!.Items.Select(member => $"{member.Address.Node} {member.Role.ToText()}".TrimEnd()));

    public NetworkAnswer Network(ushort id) => View.GetNetwork(new(id)).Answer!;

    public NodeAnswer Node(uint id) => View.GetNode(new(id)).Answer!;

    public bool IsJoinToken(ushort network, string token) => Credentials.JoinToken(new(network)) is { } found && _secret.Verify(found.Verifier, token);

    public bool IsAdminToken(ushort network, string token) => Credentials.AdminToken(new(network)) is { } found && _secret.Verify(found.Verifier, token);

    /// <summary>A node asks to join by itself, with a token or without one.</summary>
    public Code Join(uint node, ushort network, string? token = null)
    {
        var proof = token is not null && Credentials.JoinToken(new(network)) is { } present ? _secret.MakeProof(token, present) : (TokenProof?)null;
        return Apply(new JoinNetwork(new(node), new(network), proof), Actor.ForNode(new(node))).Code;
    }

    /// <summary>Applies a request of an admin, or of another actor, to the imported state.</summary>
    public Outcome Apply(Mutation mutation, Actor? actor = null, DateTimeOffset? at = null)
    {
        var entry = new ArrayBufferWriter<byte>();
        var proposal = new Proposal(new(1, ++_requests), new(0, _requests), actor ?? Actor.Admin(), mutation);
        EntryFormat.Write(entry, (at ?? Now).ToUnixTimeMilliseconds(), [proposal.Encode()]);
        var done = StateMachine.Apply(_state, _state.AppliedIndex + 1, _state.AppliedTerm, new(entry.WrittenMemory));
        _state = done.State;
        return Assert.Single(done.Outcomes);
    }

    public void Dispose() => _secret.Dispose();

    private sealed class StoppedClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => Now;
    }
}
