using Membership.Protocol.Answers;

namespace Membership.Registry.Tests.Handlers;

/// <summary>Tokens can be added and removed without a restart.</summary>
public sealed class AdminTokensFileTests : IAsyncLifetime
{
    private static readonly TimeSpan LookAgain = TimeSpan.FromSeconds(2);

    private readonly string _file = Path.GetTempFileName();
    private readonly FakeTimeProvider _fileClock = new();
    private ReplicaHost _host = null!;

    public async Task InitializeAsync() => _host = await ReplicaHost.StartAsync();

    public async Task DisposeAsync()
    {
        await _host.DisposeAsync();
        File.Delete(_file);
    }

    [Fact]
    public async Task Removed_tokens_become_invalid_and_added_ones_valid()
    {
        Save("former\nlasting\n");
        var client = Client();
        await AcceptsAsync(client, "former", "lasting");
        Save("\uFEFF# who has it\r\nlasting\r\n\r\n  new  \r\n");
        await AcceptsAsync(client, "lasting", "new");
        await RefusesAsync(client, Code.AdminTokenInvalid, "former", "", "# who has it");
    }

    // A mounted secret looks like this: a relative link in a folder that is itself behind a link. On Windows, creating a link needs a privilege.
    [FactNeeding(Needs.Unix)]
    public async Task A_file_behind_a_chain_of_links_is_read()
    {
        using var folder = new TestFolder();
        Directory.CreateDirectory(folder["real/mount"]);
        File.WriteAllText(folder["real/version-1"], "linked");
        File.CreateSymbolicLink(folder["real/mount/tokens"], "../version-1");
        Directory.CreateSymbolicLink(folder["settings"], "real/mount");
        await AcceptsAsync(_host.Client(new() { AdminTokensFile = new(folder["settings/tokens"]) }, ""), "linked");
    }

    [Fact]
    public async Task An_unreadable_file_keeps_the_last_tokens()
    {
        Save("lasting");
        var client = Client();

        // An editor has just emptied the file.
        File.WriteAllText(_file, "");
        File.SetLastWriteTimeUtc(_file, _fileClock.GetUtcNow().UtcDateTime);
        _host.Time.Advance(LookAgain);
        await AcceptsAsync(client, "lasting");
        File.Delete(_file);
        _host.Time.Advance(LookAgain);
        await AcceptsAsync(client, "lasting");
        Assert.Contains("cannot be read", _host.Log.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_empty_file_has_no_tokens()
    {
        Save("former");
        var client = Client();
        Save("\n");
        await RefusesAsync(client, Code.AdminDisabled, "former");
    }

    [Fact]
    public async Task A_waiting_watch_ends_when_its_token_is_removed()
    {
        Save("former\nlasting");
        var client = Client();
        var waiting = client.SendAsync(RegistryClient.Fields("watch", ("from_revision", _host.Replica.Status.Revision + 1), ("max", 10), ("wait_ms", 30_000),
            ("admin_token", "former")));
        Save("lasting");
        await AcceptsAsync(client, "lasting");
        Assert.Equal(Code.StaleCredential, (await waiting).Code);
    }

    private RegistryClient Client() => _host.Client(new() { AdminTokensFile = new(_file, _host.Time) { FileClock = _fileClock } }, "");

    // The replica reads a changed file only if its time is at least a second old.
    private void Save(string text)
    {
        File.WriteAllText(_file, text);
        File.SetLastWriteTimeUtc(_file, _fileClock.GetUtcNow().UtcDateTime);
        _fileClock.Advance(TimeSpan.FromSeconds(1));
        _host.Time.Advance(LookAgain);
    }

    private static async Task AcceptsAsync(RegistryClient client, params string[] tokens)
    {
        foreach (var token in tokens) Assert.Equal(Code.Ok, (await RegisterAsync(client, token)).Code);
    }

    private static async Task RefusesAsync(RegistryClient client, Code code, params string[] tokens)
    {
        foreach (var token in tokens) Assert.Equal(code, (await RegisterAsync(client, token)).Code);
    }

    private static Task<Answer> RegisterAsync(RegistryClient client, string token) =>
        client.SendAsync(RegistryClient.Fields("register_node", ("public_key", TestNode.NewKey().PublicKey.ToString()), ("admin_token", token)));
}
