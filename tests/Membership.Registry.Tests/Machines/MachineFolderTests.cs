using System.Collections.Immutable;
using System.Net;
using System.Text.Json;
using Membership.Client;
using Membership.Protocol.Signing;
using Membership.Registry.Tests.Handlers;

namespace Membership.Registry.Tests.Machines;

/// <summary>The files of a machine client, against a scripted host.</summary>
public sealed class MachineFolderTests : IDisposable
{
    private static readonly PublicKey Owner = new([.. Enumerable.Repeat((byte)1, 32)]);

    private readonly TestFolder _folder = new();
    private readonly ScriptedHost _host = new();
    private readonly LogLines _log = new();

    private string Home => _folder["agent"];

    private string KeyFile => Path.Combine(Home, "node.key");

    private string StatePath => Path.Combine(Home, "node.state");

    public void Dispose()
    {
        _folder.Dispose();
        _host.Dispose();
        _log.Dispose();
    }

    [Fact]
    public async Task It_adopts_an_existing_key_and_makes_every_file_private()
    {
        var seed = new byte[NodeKey.SeedBytes];
        using var key = NodeKey.Create(seed);
        Directory.CreateDirectory(Home);
        await File.WriteAllBytesAsync(KeyFile, seed);

        await using var machine = await ConnectAsync();
        Assert.Equal(key.PublicKey, machine.PublicKey);
        Assert.Equal(key.Sign("text"u8), machine.Sign("text"u8));
        if (!OperatingSystem.IsWindows()) Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(KeyFile));
        await machine.RotateKeyAsync();
        await machine.LeaveAsync();

        string[] expected = ["node.joined", "node.key", "node.key.former", "node.left", "node.lock", "node.state"];
        Assert.Equal(expected, Directory.GetFiles(Home).Select(Path.GetFileName).Order());
        if (OperatingSystem.IsWindows()) return;
        foreach (var file in Directory.GetFiles(Home)) Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(31, 1)]
    [InlineData(33, 1)]
    [InlineData(32, 0)]
    public async Task A_damaged_key_is_an_error_that_says_what_to_do(int length, byte content)
    {
        Directory.CreateDirectory(Home);
        await File.WriteAllBytesAsync(KeyFile, Enumerable.Repeat(content, length).ToArray());

        Assert.Contains("Restore it from a backup", Assert.Throws<InvalidDataException>(() => Start()).Message, StringComparison.Ordinal);
        Assert.Equal(length, new FileInfo(KeyFile).Length);

        File.Delete(KeyFile);
        await using var machine = await ConnectAsync();
    }

    [Fact]
    public async Task It_reads_a_key_in_PEM_as_the_CLI_writes_it()
    {
        using var key = NSec.Cryptography.Key.Create(NSec.Cryptography.SignatureAlgorithm.Ed25519, KeyFiles.Exportable);
        Directory.CreateDirectory(Home);
        await File.WriteAllBytesAsync(KeyFile, key.Export(NSec.Cryptography.KeyBlobFormat.PkixPrivateKeyText));

        await using var machine = Start();

        Assert.Equal(key.PublicKey.Export(NSec.Cryptography.KeyBlobFormat.RawPublicKey), machine.PublicKey.ToArray());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_key_that_is_a_link_is_not_rotated_and_no_host_hears_of_it(bool isHard)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux reports hard links.");
        await (await ConnectAsync()).DisposeAsync();
        File.Move(KeyFile, _folder["lasting"]);
        _ = isHard ? File.CreateHardLink(KeyFile, _folder["lasting"]) : File.CreateSymbolicLink(KeyFile, _folder["lasting"]);
        await using var machine = await ConnectAsync();

        Assert.Contains("cannot be replaced", (await Assert.ThrowsAsync<IOException>(() => machine.RotateKeyAsync())).Message, StringComparison.Ordinal);

        Assert.Equal((0, false), (_host.Count("/me/key"), File.Exists(KeyFile + ".next")));
    }

    [Fact]
    public async Task Former_keys_are_bounded_and_are_not_tried_while_the_cluster_stays_the_same()
    {
        _host.Cluster = "first";
        await using var machine = await ConnectAsync();
        for (var i = 0; i < 34; i++) await machine.RotateKeyAsync();
        Assert.Equal(32, (await File.ReadAllLinesAsync(KeyFile + ".former")).Length);
        var signers = new System.Collections.Concurrent.ConcurrentBag<string>();
        _host.Reject = request =>
        {
            if (request.Headers.TryGetValues("Signature-Input", out var input)) signers.Add(input.Single().Split("keyid=")[1]);
            return ScriptedHost.Coded(HttpStatusCode.Unauthorized, request.RequestUri!.AbsolutePath is "/enrol" ? "join_token_invalid" : "unknown_signer");
        };

        await _host.CloseAsync();
        await _host.Time.RunUntilAsync(() => _host.Count("/enrol") >= 3, TimeSpan.FromSeconds(1), "the enrolments");

        Assert.Single(signers.Distinct());
    }

    [Theory]
    [InlineData("node.state")]
    [InlineData("node.key")]
    public async Task A_logout_that_no_host_confirms_ends_with_the_move_to_another_registry(string deleted)
    {
        await using var first = await ConnectAsync();
        _host.Reject = _ => _host.Requests.Last().Cursor is null ? null : ScriptedHost.Coded(HttpStatusCode.Unauthorized, "wrong_cluster");
        _ = first.LeaveAsync();
        Assert.Contains("delete node.state", (await Wait.ForAsync(() => first.Current.Failure, "the rejection")).Message, StringComparison.Ordinal);
        await first.DisposeAsync();
        File.Delete(Path.Combine(Home, deleted));

        await using var moved = Start("another");

        await Wait.UntilAsync(() => moved.Current.IsCurrent, "the new registry's list");
    }

    [Fact]
    public async Task A_second_client_is_refused_until_the_first_has_stopped()
    {
        await using var first = Start();
        Assert.Contains("another agent", Assert.Throws<IOException>(() => Start()).Message, StringComparison.Ordinal);
        if (OperatingSystem.IsLinux()) File.Delete(Path.Combine(Home, "node.lock"));
        Assert.Throws<IOException>(() => Start());

        await first.DisposeAsync();
        await using var second = Start();
        Assert.Equal(first.PublicKey, second.PublicKey);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task It_boots_from_its_state_during_an_outage_also_after_a_rotation(bool rotates)
    {
        await using var first = await ConnectAsync();
        if (rotates) await first.RotateKeyAsync();
        await first.DisposeAsync();

        await using var second = StartInOutage();

        Assert.Equal((first.Current, first.PublicKey), (second.Current, second.PublicKey));
        Assert.Equal((MachineStatus.Member, "fleet", 1), (second.Current.Status, second.Current.Networks.Single().Name, second.Current.Peers.Count));
    }

    [Fact]
    public async Task A_crash_between_the_two_writes_of_a_rotation_keeps_the_state()
    {
        await using var first = await ConnectAsync();
        var former = await File.ReadAllBytesAsync(KeyFile);
        await first.RotateKeyAsync();
        await first.DisposeAsync();
        File.Copy(KeyFile, KeyFile + ".next");
        await File.WriteAllBytesAsync(KeyFile, former);

        await using var second = StartInOutage();

        Assert.Single(second.Current.Peers);
    }

    [Fact]
    public async Task The_state_of_another_key_is_discarded()
    {
        await (await ConnectAsync()).DisposeAsync();
        File.Delete(KeyFile);

        await using var clone = StartInOutage();

        Assert.Equal((new MachineState(), MachineStatus.Joining), (clone.Current, clone.Current.Status));
        Assert.Contains("belongs to another key", _log.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("key", MachineStatus.Left)]
    [InlineData("another", MachineStatus.Member)]
    [InlineData(null, MachineStatus.Member)]
    public async Task A_logout_bars_its_own_join_key_after_a_restart(string? joinKey, MachineStatus expected)
    {
        await using var first = await ConnectAsync();
        await first.LeaveAsync();
        await first.DisposeAsync();

        await using var second = Start(joinKey);

        Assert.Equal(expected, (await second.ReadChangesAsync().FirstAsync(state => state.Status is not MachineStatus.Joining)).Status);
        Assert.Equal(joinKey is "another" ? 2 : 1, _host.Count("/enrol"));
    }

    [Fact]
    public async Task A_logout_in_a_run_without_the_join_key_bars_that_key_too()
    {
        await (await ConnectAsync()).DisposeAsync();
        await using (var command = Start(joinKey: null))
        {
            await command.LeaveAsync();
            Assert.Equal(MachineStatus.Left, command.Current.Status);
        }

        await using var service = Start();

        Assert.Equal(MachineStatus.Left, service.Current.Status);
    }

    [Fact]
    public async Task A_logout_is_over_once_the_machine_has_been_admitted_again()
    {
        await using (var first = await ConnectAsync()) await first.LeaveAsync();
        await using (var admitted = Start(joinKey: null)) await Wait.UntilAsync(() => admitted.Current.IsCurrent, "the list");

        await using var service = Start();

        Assert.Equal(MachineStatus.Member, service.Current.Status);
    }

    [Fact]
    public async Task A_machine_without_a_node_enrols_with_its_old_key_so_that_its_removal_holds()
    {
        await using var machine = await ConnectAsync();
        var key = machine.PublicKey;
        _host.Reject = request => ScriptedHost.Coded(
            HttpStatusCode.Forbidden, request.RequestUri!.AbsolutePath is "/enrol" ? "join_token_invalid" : "unknown_signer");

        _ = machine.RotateKeyAsync();

        await _host.Time.RunUntilAsync(() => _host.Count("/enrol") >= 3, TimeSpan.FromSeconds(1), "the enrolments");
        Assert.Equal((key, 0), (machine.PublicKey, machine.Current.Peers.Count));
    }

    [Fact]
    public async Task A_failing_disk_is_reported_but_stops_no_update()
    {
        await using var machine = await ConnectAsync();
        await _host.Time.RunUntilAsync(() => File.Exists(StatePath), TimeSpan.FromSeconds(1), "the first save");
        await _host.Time.RunUntilAsync(() => TryBlock(StatePath), TimeSpan.FromSeconds(1), "a folder in place of the file");

        await _host.SendAsync("""{"peers":[{"node":2}],"removed":[],"cursor":"next"}""");
        await _host.Time.RunUntilAsync(() => machine.Current is { Peers.Count: 2, Failure: not null }, TimeSpan.FromSeconds(1), "the failure");

        Directory.Delete(StatePath);
        await _host.Time.RunUntilAsync(() => machine.Current.Failure is null && File.Exists(StatePath), TimeSpan.FromSeconds(1), "the next save");

        static bool TryBlock(string path)
        {
            File.Delete(path);
            return Record.Exception(() => Directory.CreateDirectory(path)) is null;
        }
    }

    // Each prefix is what a crash can leave. Any other damage must not pass for a state that was never saved.
    [Fact]
    public void A_cut_or_damaged_file_gives_an_earlier_state_or_none()
    {
        var (file, random) = (OpenState(), new Random(Seed.Value));
        List<MachineState> saved = [new(), StateOf(5)];
        file.Save(() => saved[^1]);
        for (var i = 0; i < 6; i++)
        {
            var peers = saved[^1].Peers.Remove(new((uint)random.Next(1, 9))).SetItem(new((uint)random.Next(1, 9)), JsonElement.Parse($"[{i},\n\"\\ud800\"]"));
            saved.Add(saved[^1] with { Peers = peers, Cursor = $"{i}" });
            file.Save(() => saved[^1]);
        }

        var content = File.ReadAllBytes(StatePath);
        var found = Enumerable.Range(0, content.Length + 1).Select(length => Load(content[..length])).ToList();
        Assert.Equal(saved, found.Distinct());
        for (var at = 0; at < content.Length; at++)
        {
            byte[] damaged = [.. content];
            damaged[at] ^= (byte)(1 << random.Next(8));
            Assert.Contains(Load(damaged), saved);
        }

        MachineState Load(byte[] bytes)
        {
            File.WriteAllBytes(StatePath, bytes);
            return OpenState().Saved;
        }
    }

    [Fact]
    public void One_change_among_50_000_peers_writes_only_that_change()
    {
        var (file, state) = (OpenState(), StateOf(50_000));
        file.Save(() => state);
        var whole = new FileInfo(StatePath).Length;

        state = state with { Peers = state.Peers.Remove(new(7)).SetItem(new(25_000), JsonElement.Parse("1")) };
        file.Save(() => state);

        Assert.InRange(new FileInfo(StatePath).Length - whole, 1, 300);
        Assert.Equal(state, OpenState().Saved);
    }

    [Fact]
    public void The_file_stays_within_a_bound_however_often_the_state_changes()
    {
        var (file, state) = (OpenState(), StateOf(1));
        for (var i = 0; i < 40; i++)
        {
            state = state with { Self = JsonElement.Parse($"\"{i}{new string('x', 10_000)}\"") };
            file.Save(() => state);
            Assert.InRange(new FileInfo(StatePath).Length, 10_000, 80_000);
        }

        Assert.Equal(state, OpenState().Saved);
    }

    [Fact]
    public void Each_change_of_the_peers_is_saved_and_a_damaged_last_record_gives_the_state_before_it()
    {
        const int Peers = 3;
        var subsets = Enumerable.Range(0, 1 << Peers).Select(Subset).ToList();
        var file = OpenState();
        foreach (var (before, after) in subsets.SelectMany(before => subsets.Select(after => (before, after))))
        {
            file.Save(() => before);
            file.Save(() => after);
            Assert.Equal(after, OpenState().Saved);
        }

        file.Save(() => subsets[0]);
        File.WriteAllBytes(StatePath, [.. File.ReadAllBytes(StatePath)[..^1], 0]);
        Assert.Equal(subsets[^1], OpenState().Saved);

        static MachineState Subset(int bits)
        {
            var all = StateOf(Peers);
            return all with { Peers = all.Peers.RemoveRange(all.Peers.Keys.Where((_, index) => (bits & (1 << index)) == 0)) };
        }
    }

    private static MachineState StateOf(int peers) => new()
    {
        Cursor = "first",
        Peers = Enumerable.Range(1, peers).ToImmutableSortedDictionary(id => new NodeId((uint)id), id => JsonElement.Parse($$"""{"node":{{id}}}""")),
    };

    private StateFile OpenState()
    {
        Directory.CreateDirectory(Home);
        var file = new StateFile(new(Home));
        file.TryLoad(Owner, next: null);
        return file;
    }

    private MachineClient Start(string? joinKey = "key")
    {
        var options = _host.Options("https://a.invalid");
        (options.JoinKey, options.Logger) = (joinKey, _log.CreateLogger("machine"));
        return new(Home, options);
    }

    private MachineClient StartInOutage()
    {
        _host.IsSilent = _ => true;
        return Start();
    }

    private async Task<MachineClient> ConnectAsync()
    {
        var machine = Start();
        await Wait.UntilAsync(() => machine.Current.IsCurrent, "the first list");
        return machine;
    }
}
