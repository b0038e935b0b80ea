using System.Net;
using Membership.Client;
using Membership.Registry.Tests.Handlers;

namespace Membership.Registry.Tests.Machines;

/// <summary>Saves, logouts and rotations that a restart or a failure interrupts, against a scripted host.</summary>
public sealed class MachineLifeTests : IDisposable
{
    private const string Logout = "/me/logout";
    private const string Rotation = "/me/key";

    private readonly TestFolder _folder = new();
    private readonly ScriptedHost _host = new() { Lifetime = 0 };
    private readonly LogLines _log = new();

    public void Dispose()
    {
        _folder.Dispose();
        _host.Dispose();
        _log.Dispose();
    }

    [Fact]
    public async Task Disposal_saves_a_change_that_the_next_save_was_waiting_for()
    {
        await using var first = await ConnectAsync();
        await _host.SendAsync("""{"peers":[{"node":2}],"removed":[1],"cursor":"last"}""");
        await Wait.UntilAsync(() => first.Current.Cursor == "last", "the page");
        await first.DisposeAsync();
        _host.IsSilent = _ => true;

        await using var second = Start();

        Assert.Equal(("last", new NodeId(2)), (second.Current.Cursor, second.Current.Peers.Keys.Single()));
        Assert.Empty(_log.Text);
    }

    [Fact]
    public async Task A_change_of_the_own_record_alone_is_saved_without_a_disposal()
    {
        await using var machine = await ConnectAsync();
        await WaitForSaveAsync();

        await _host.SendAsync("""{"peers":[],"removed":[],"self":5,"cursor":"last"}""");
        await Wait.UntilAsync(() => machine.Current.Cursor == "last", "the page");

        await WaitForSaveAsync();

        Task WaitForSaveAsync()
        {
            var file = new StateFile(new(_folder["agent"]));
            return _host.Time.RunUntilAsync(
                () => file.TryLoad(machine.PublicKey, next: null) && file.Saved == machine.Current, TimeSpan.FromMilliseconds(5), "the save");
        }
    }

    [Fact]
    public async Task A_burst_of_changes_is_saved_once_after_a_second()
    {
        await using var machine = await ConnectAsync();
        var file = new StateFile(new(_folder["agent"]));
        await Wait.UntilAsync(() => File.Exists(Path.Combine(_folder["agent"], StateFile.Name)), "the first save");
        var saved = await File.ReadAllBytesAsync(Path.Combine(_folder["agent"], StateFile.Name));

        for (var node = 2; node <= 20; node++) await _host.SendAsync($$"""{"peers":[{"node":{{node}}}],"removed":[],"cursor":"{{node}}"}""");
        await Wait.UntilAsync(() => machine.Current.Cursor == "20", "the pages");

        Assert.Equal(saved, await File.ReadAllBytesAsync(Path.Combine(_folder["agent"], StateFile.Name)));
        Assert.Equal(1, await _host.Time.SkipPauseAsync());
        await Wait.UntilAsync(() => file.TryLoad(machine.PublicKey, next: null) && file.Saved.Peers.Count == 20, "the second save");
    }

    // The enrolment could otherwise register the machine after its logout.
    [Fact]
    public async Task A_logout_waits_for_an_enrolment_that_is_under_way()
    {
        _host.IsSilent = request => request.RequestUri!.AbsolutePath == "/enrol";
        await using var machine = Start();
        await Wait.UntilAsync(() => _host.Count("/enrol") == 1, "the enrolment");

        var leaving = machine.LeaveAsync();
        _host.Time.Advance(TimeSpan.FromSeconds(19));
        await _host.Time.RunUntilAsync(() => leaving.IsCompleted, TimeSpan.FromMilliseconds(5), "the logout");

        Assert.True(_host.Requests.Single(request => request.Uri.AbsolutePath == Logout).At >= _host.Time.Start.AddSeconds(20));
        Assert.Equal((1, MachineStatus.Left), (_host.Count("/enrol"), machine.Current.Status));
    }

    // The disk fails before the record is written, or after it.
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_logout_that_cannot_be_recorded_changes_nothing_even_after_a_restart(int failingProbe)
    {
        var (options, probes) = (_host.Options("https://a.invalid"), 0);
        options.FileProbe = file =>
        {
            if (file == "node.leaving" && Volatile.Read(ref probes) > 0 && Interlocked.Decrement(ref probes) == 0) throw new IOException("The disk is full.");
        };
        await using var first = new MachineClient(_folder["agent"], options);
        await Wait.UntilAsync(() => first.Current.IsCurrent, "the first list");

        Volatile.Write(ref probes, failingProbe);
        Assert.Contains("stays logged in", (await Assert.ThrowsAsync<IOException>(() => first.LeaveAsync())).Message, StringComparison.Ordinal);
        await first.DisposeAsync();

        await using var second = await ConnectAsync();
        Assert.Equal((MachineStatus.Member, 0), (second.Current.Status, _host.Count(Logout)));
    }

    [Fact]
    public async Task The_application_s_saved_state_counts_until_the_folder_has_its_own()
    {
        _host.IsSilent = _ => true;
        await (await StartWithAsync("imported", expected: "imported")).DisposeAsync();
        await (await StartWithAsync("stale", expected: "imported")).DisposeAsync();

        async Task<MachineClient> StartWithAsync(string cursor, string expected)
        {
            var machine = Start(saved: new() { Cursor = cursor });
            Assert.Equal(expected, (await machine.ReadChangesAsync().FirstAsync()).Cursor);
            return machine;
        }
    }

    [Theory]
    [InlineData("key", MachineStatus.Left)]
    [InlineData("another", MachineStatus.Member)]
    public async Task An_interrupted_logout_is_finished_with_its_cursor_before_any_enrolment(string joinKey, MachineStatus end)
    {
        await using var first = await ConnectAsync();
        var cursor = first.Current.Cursor;
        _host.IsSilent = _ => true;
        var leaving = first.LeaveAsync();
        await first.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => leaving);
        _host.Requests.Clear();
        _host.IsSilent = _ => false;

        await using var second = Start(joinKey);

        await Wait.UntilAsync(() => second.Current.Status == end, "the end of the logout");
        Assert.Equal((Logout, cursor), (_host.Requests.First().Uri.AbsolutePath, _host.Requests.First().Cursor));
    }

    [Fact]
    public async Task A_machine_that_never_had_a_join_key_can_log_out()
    {
        await using var machine = await ConnectAsync(joinKey: null);

        await machine.LeaveAsync();

        Assert.Equal(MachineStatus.Left, machine.Current.Status);
        await Assert.ThrowsAsync<InvalidOperationException>(() => machine.RotateKeyAsync());
    }

    [Fact]
    public async Task A_logout_that_a_suspension_has_rejected_is_not_resumed_after_a_restart()
    {
        _host.Reject = request => request.RequestUri!.AbsolutePath == Logout ? ScriptedHost.Coded(HttpStatusCode.Forbidden, "suspended") : null;
        await using (var first = await ConnectAsync()) await Assert.ThrowsAsync<MembershipRequestException>(() => first.LeaveAsync());

        await using var second = await ConnectAsync();

        Assert.Equal(1, _host.Count(Logout));
    }

    [Fact]
    public async Task Another_join_key_ends_a_logout_for_the_former_key_too()
    {
        await using (var first = await ConnectAsync()) await first.LeaveAsync();
        _host.IsSilent = _ => true;
        await Start("another").DisposeAsync();

        await using var third = Start();

        Assert.Equal(MachineStatus.Joining, third.Current.Status);
    }

    // The registry has the new key, so it rejects the old one until a renewal has shown that.
    [Fact]
    public async Task After_a_lost_response_it_finds_the_new_key_and_does_not_rotate_again()
    {
        await using var machine = await ConnectAsync();
        var former = machine.PublicKey;
        _host.Reject = request => request.RequestUri!.AbsolutePath != Rotation ? null
            : _host.Count(Rotation) == 1 ? new(HttpStatusCode.BadGateway)
            : ScriptedHost.Coded(HttpStatusCode.Unauthorized, "stale_credential");

        Task[] rotations = [machine.RotateKeyAsync(), machine.RotateKeyAsync()];
        await _host.Time.RunUntilEndedAsync(Task.WhenAll(rotations), TimeSpan.FromMilliseconds(1));

        await Task.WhenAll(rotations);
        Assert.Equal((2, 1, 1), (_host.Count(Rotation), _host.Count("/me/renewal"), _host.Count("/enrol")));
        Assert.Equal((false, 1, null), (machine.PublicKey == former, machine.Current.Peers.Count, machine.Current.Failure));
    }

    [Fact]
    public async Task A_client_without_a_folder_cannot_rotate_and_a_disposed_one_does_nothing()
    {
        using var key = Handlers.TestNode.NewKey();
        await using var machine = new MachineClient(key, _host.Options("https://a.invalid"));
        await Assert.ThrowsAsync<InvalidOperationException>(() => machine.RotateKeyAsync());

        await machine.DisposeAsync();

        Assert.Throws<ObjectDisposedException>(() => machine.Publish("at", "1"));
        await Assert.ThrowsAsync<ObjectDisposedException>(() => machine.LeaveAsync());
        await Assert.ThrowsAsync<ObjectDisposedException>(() => machine.RotateKeyAsync());
        await Assert.ThrowsAsync<ObjectDisposedException>(() => machine.Http.GetAsync("own"));
        Assert.NotEqual(MachineStatus.Leaving, machine.Current.Status);
    }

    private MachineClient Start(string? joinKey = "key", MachineState? saved = null)
    {
        var options = _host.Options("https://a.invalid");
        (options.JoinKey, options.SavedState, options.Logger) = (joinKey, saved, _log);
        return new(_folder["agent"], options);
    }

    private async Task<MachineClient> ConnectAsync(string? joinKey = "key")
    {
        var machine = Start(joinKey);
        await Wait.UntilAsync(() => machine.Current.IsCurrent, "the first list");
        return machine;
    }
}
