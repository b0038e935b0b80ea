using System.Formats.Tar;
using System.Globalization;
using System.IO.Compression;
using System.Net;
using Membership.Registry.Tests.Client;
using Membership.Replication;
using Membership.Replication.Offline;

namespace Membership.Registry.Tests.Golden;

/// <summary>
/// A change that is repeated after an upgrade finds its idempotency key. <c>folders.tar.br</c> of a release has the folders of three voters and a reader after
/// the <see cref="CommandStory"/>, and a backup. <c>MEMBERSHIP_ARCHIVE</c> names a new file for the archive of the version in work.
/// </summary>
public sealed class ArchivedKeyTests : IDisposable
{
    private static readonly string[] Voters = ["r1", "r2", "r4"];

    private static readonly Dictionary<string, Mutation> Proposed = new()
    {
        ["once.create_network"] = new CreateNetwork { Creator = new(1), Name = "once", JoinRule = JoinRule.Open, Enterprise = false },
        ["once.set_member_tags"] = new SetMemberTags(new(2), new(2), ["once"]) { AuditReason = "größe" },
    };

    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("0.4.0")]
    [InlineData("0.5.0")]
    [InlineData("0.6.0")]
    [InlineData("0.6.1")]
    [InlineData("0.7.0")]
    [InlineData("0.8.0")]
    [InlineData("0.9.0")]
    [InlineData("1.0.0-rc.1")]
    [InlineData("1.0.0")]
    [InlineData("1.1.0")]
    [InlineData("2.0.0")]
    public async Task The_keys_of_a_release_still_match(string release)
    {
        await using var archive = new BrotliStream(File.OpenRead(Path.Combine(GoldenRows.Folder, release, "folders.tar.br")), CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(archive, _folder.Path, overwriteFiles: false);
        await RepeatAsync();
    }

    [Fact]
    public async Task The_keys_of_this_version_match_after_a_restart()
    {
        await WriteAsync();
        if (Environment.GetEnvironmentVariable("MEMBERSHIP_ARCHIVE") is { } file)
        {
            await using var archive = new BrotliStream(File.Open(file, FileMode.CreateNew), CompressionLevel.SmallestSize);
            await TarFile.CreateFromDirectoryAsync(_folder.Path, archive, includeBaseDirectory: false);
        }

        await RepeatAsync();
    }

    private static ReplicaAddress AddressOf(string id) =>
        new(id, new IPEndPoint(IPAddress.Loopback, 21_810 + id[1] - '0'), new IPEndPoint(IPAddress.Loopback, 21_820 + id[1] - '0'));

    private static RegistryHandlers HandlersOf(ReplicaGroup group, Protocol.Tokens.ClusterSecret secret) =>
        new(group["r1"], new() { AdminTokens = { CommandStory.AdminToken } }, secret, group.Clocks["r1"]);

    private ReplicaGroup NewGroup(DateTimeOffset time)
    {
        var group = new ReplicaGroup(null, 0, clusterId: CommandStory.ClusterId) { PeerKey = null };
        foreach (var id in Voters) group.Add(AddressOf(id));
        foreach (var clock in group.Clocks.Values) clock.Offset = time - DateTimeOffset.UtcNow;
        group.Configure = options => (options.DataFolder, options.SecretId, options.SnapshotBytes) = (_folder[options.ReplicaId], "first", 64 << 10);
        return group;
    }

    private async Task WriteAsync()
    {
        using var secret = CommandStory.NewSecret();
        await using var group = NewGroup(CommandStory.Time);
        await group.FoundAsync();
        var reader = group.NewReader("far");
        group.Clocks[reader.Id] = group.Clocks["r1"];
        await group["r1"].AddReaderAsync(reader);
        await group.StartAsync(reader.Id);

        var story = new CommandStory(HandlersOf(group, secret).CreateClient(), signs: false);
        await story.ChangeAsync();
        await story.ChangeMoreAsync();
        await story.FinishAsync();

        // The records so far go into a snapshot, and the remaining changes stay in the log.
        var padding = new SetValue(Scope.Cluster, "note", new string('x', 1000));
        for (var revision = group["r1"].Status.AppliedIndex; group.Running.Any(replica => replica.Status.SnapshotIndex < revision);)
            Assert.True((await group["r1"].ProposeAsync(padding, Actor.Admin())).IsOk);
        foreach (var (key, mutation) in Proposed) story.Revisions.Add(key, (await group["r1"].ProposeOnceAsync(key, mutation, Actor.Admin())).Revision);
        await group.AgreeAsync(story.Revisions.Values.Max());
        await group.StopAllAsync();

        var state = Backup.Write(Survivor.Examine(_folder["r1"]).Replay.State, _folder["backup.snapshot"]).State;
        await File.WriteAllTextAsync(_folder["expected"], $"{state.Revision} {state.Digest} {group.Clocks["r1"].GetUtcNow():O}");
        await File.WriteAllLinesAsync(_folder["keys"], story.Revisions.Select(change => $"{change.Key} {change.Value}"));
    }

    private async Task RepeatAsync()
    {
        var expected = (await File.ReadAllTextAsync(_folder["expected"])).Split(' ');
        var revisions = File.ReadLines(_folder["keys"]).Select(line => line.Split(' '))
            .ToDictionary(words => words[0], words => ulong.Parse(words[1], CultureInfo.InvariantCulture));
        using var secret = CommandStory.NewSecret();
        await using var group = NewGroup(DateTimeOffset.Parse(expected[2], CultureInfo.InvariantCulture));
        await Task.WhenAll(Voters.Select(id => group.StartAsync(id, bootstrap: false)));
        await group["r1"].ReadAsync();
        var handlers = HandlersOf(group, secret);
        await using var served = await ServedReplica.StartAsync(handlers, CommandStory.ClusterId, group.Clocks["r1"], CommandStory.AdminToken, null);

        // A repetition is answered with the revision of the first change.
        foreach (var (client, signs) in new[] { (handlers.CreateClient(), false), (served.Admin, true) })
        {
            var story = new CommandStory(client, signs) { Includes = revisions.ContainsKey };
            await story.ChangeAsync();
            await story.ChangeMoreAsync();
            await story.FinishAsync();
            foreach (var (key, mutation) in Proposed) story.Revisions.Add(key, (await group["r1"].ProposeOnceAsync(key, mutation, Actor.Admin())).Revision);
            Assert.Equal(revisions, story.Revisions);
        }
    }
}
