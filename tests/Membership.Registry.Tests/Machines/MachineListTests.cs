using System.Net;
using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.Registry.Tests.Machines;

/// <summary>What the machine client makes of the events of its stream, against a scripted host.</summary>
public sealed class MachineListTests : IDisposable
{
    private const string FirstHalf = """{"reset":true,"partial":true,"peers":[{"node":8}],"removed":[],"cursor":"half","machine":{"node":7,"networks":[]}}""";

    private readonly NodeKey _key = Handlers.TestNode.NewKey();
    private readonly ScriptedHost _host = new() { Lifetime = 0 };

    public void Dispose()
    {
        _key.Dispose();
        _host.Dispose();
    }

    [Fact]
    public async Task A_partial_list_changes_nothing_and_the_next_stream_completes_it()
    {
        await using var machine = await ConnectAsync();
        await SendAsync(machine, """ "peers":[{"node":2}],"removed":[] """);
        var before = machine.Current;

        await _host.SendAsync(FirstHalf);
        await _host.CloseAsync();
        await Wait.UntilAsync(() => machine.Current.Failure is not null, "the end of the stream");
        Assert.Equal((before, false), (machine.Current, machine.Current.IsCurrent));

        await ReconnectAsync(machine);
        Assert.Equal(("half", "1 8"), (_host.Requests.Last().Cursor, PeersOf(machine)));
    }

    [Fact]
    public async Task During_a_list_the_machine_is_not_current_and_drops_lost_peers_and_follows_a_shorter_lease()
    {
        await using var machine = await ConnectAsync();
        await SendAsync(machine, """ "peers":[{"node":2},{"node":3}],"removed":[] """);

        await _host.SendAsync("""{"reset":true,"partial":true,"peers":[{"node":8}],"removed":[],"cursor":"a","kept":[2,3,8],"kept_cursor":"old"}""");
        await _host.SendAsync("""{"partial":true,"peers":[],"removed":[2],"cursor":"b","lifetime_s":30}""");

        await Wait.UntilAsync(() => PeersOf(machine) == "3", "the losses");
        Assert.Equal((false, "old"), (machine.Current.IsCurrent, machine.Current.Cursor));
        var began = _host.Time.GetUtcNow();
        await _host.Time.RunUntilAsync(() => _host.Count("/me/renewal") > 0, TimeSpan.FromSeconds(1), "a renewal");
        Assert.InRange(_host.Requests.Last().At - began, TimeSpan.Zero, TimeSpan.FromSeconds(20));
    }

    [Fact]
    public async Task A_rejected_value_is_retried_after_minutes_unless_it_changes()
    {
        await using var machine = await ConnectAsync();
        _host.Reject = request => request.Method == HttpMethod.Put ? ScriptedHost.Coded(HttpStatusCode.Forbidden, "admin_required") : null;
        machine.Publish("at", "1");
        await PassUntilAsync(() => _host.Count("/at") == 12);
        var times = _host.Requests.Where(request => request.Uri.AbsolutePath is "/at").Select(request => request.At).ToList();
        Assert.True(times[^1] - times[^2] >= TimeSpan.FromSeconds(90));

        machine.Publish("at", "2");

        await PassUntilAsync(() => _host.Count("/at") == 13);
        Assert.True(_host.Requests.Last(request => request.Uri.AbsolutePath is "/at").At - times[^1] < TimeSpan.FromSeconds(90));

        Task PassUntilAsync(Func<bool> condition) => _host.Time.RunUntilAsync(condition, TimeSpan.FromSeconds(2), "the publications");
    }

    [Theory]
    [InlineData("""{"code":"role_required"}""", "1")]
    [InlineData("""{"code":"invalid_argument","field":"cursor"}""", null)]
    [InlineData("""{"code":"not_a_member"}""", null)]
    public async Task A_lasting_rejection_discards_a_partial_list(string rejection, string? cursor)
    {
        await using var machine = await ConnectAsync();

        await _host.SendAsync(FirstHalf);
        await _host.SendAsync(rejection);
        await ReconnectAsync(machine);

        Assert.Equal((cursor, "1"), (_host.Requests.Last().Cursor, PeersOf(machine)));
    }

    [Fact]
    public async Task Events_add_replace_and_remove_peers_and_a_reset_replaces_all()
    {
        await using var machine = await ConnectAsync();

        await SendAsync(machine, """ "peers":[{"node":2},{"node":3}],"removed":[1],"reset":false,"partial":false """);
        await SendAsync(machine, """ "peers":[{"node":2,"at":"x"}],"removed":[] """);
        Assert.Equal(("2 3", "x"), (PeersOf(machine), machine.Current.Peers[new(2)].GetProperty("at").GetString()));

        await SendAsync(machine, """ "peers":[{"node":4}],"removed":[],"reset":true """);
        Assert.Equal("4", PeersOf(machine));
    }

    [Fact]
    public async Task Self_lasts_until_an_event_has_the_own_record_without_it()
    {
        await using var machine = await ConnectAsync();

        await SendAsync(machine, """ "peers":[],"removed":[],"self":5 """);
        await SendAsync(machine, """ "peers":[],"removed":[] """);
        Assert.Equal(5, machine.Current.Self?.GetInt32());

        await SendAsync(machine, """ "peers":[],"removed":[],"machine":{"node":7,"networks":[]} """);
        Assert.Null(machine.Current.Self);
    }

    [Fact]
    public async Task A_reader_gets_each_change_but_no_new_cursor()
    {
        await using var machine = await ConnectAsync();
        await using var changes = machine.ReadChangesAsync().GetAsyncEnumerator();
        await changes.MoveNextAsync();

        foreach (var change in new[] { """ "peers":[{"node":2}] """, """ "peers":[],"self":5 """ })
        {
            var next = changes.MoveNextAsync().AsTask();
            await SendAsync(machine, """ "peers":[],"removed":[] """);
            await SendAsync(machine, $"""{change},"removed":[]""");
            Assert.True(await next.WaitAsync(Wait.Limit));
            Assert.Equal(machine.Current, changes.Current);
        }

        await machine.DisposeAsync();
        Assert.False(await changes.MoveNextAsync());
        Assert.Equal(("1 2", false), (PeersOf(machine), machine.Current.IsCurrent));
    }

    [Fact]
    public async Task The_size_limit_applies_to_each_event_and_not_to_the_stream()
    {
        await using var machine = await ConnectAsync();
        var padding = new string(' ', (HostHandler.ResponseBytesMax / 2) + 1);
        for (var page = 0; page < 2; page++) await SendAsync(machine, $""" "peers":[],{padding}"removed":[] """);

        _ = _host.SendAsync(padding + padding);

        Assert.IsType<InvalidDataException>(await Wait.ForAsync(() => machine.Current.Failure, "the failure"));
        Assert.Equal("1", PeersOf(machine));
    }

    [Fact]
    public async Task Each_four_kibibytes_of_a_long_event_count_as_a_sign_of_life()
    {
        using var response = new MemoryStream(new byte[3 * 4096]);
        var signs = new List<long>();
        await using var body = new EventBody(response, () => signs.Add(response.Position));

        await body.CopyToAsync(Stream.Null, bufferSize: 1024);

        Assert.Equal([4096, 8192, 12288], signs);
    }

    // A repeated publication would overwrite a value that an admin has set since.
    [Fact]
    public async Task A_value_is_not_sent_again_after_a_suspension_a_broken_stream_or_a_presented_join_key()
    {
        var options = _host.Options("https://a.invalid");
        options.SavedState = new() { Cursor = "saved", Node = new(7) };
        _host.Reject = request => request.RequestUri!.AbsolutePath == "/enrol" && _host.Count("/enrol") == 1 ? new(HttpStatusCode.BadGateway) : null;
        await using var machine = new MachineClient(_key, options);
        machine.Publish("at", "1");
        await Wait.UntilAsync(() => _host.Count("/at") == 1, "the publication");

        await _host.Time.SkipPauseAsync();
        await Wait.UntilAsync(() => machine.Current is { Enrolment: not null, IsCurrent: true }, "the enrolment");
        await SendAsync(machine, OwnRecord(suspended: true));
        await _host.CloseAsync();
        await ReconnectAsync(machine);

        await machine.DisposeAsync();
        Assert.Equal(1, _host.Count("/at"));
    }

    [Fact]
    public async Task A_value_waits_for_the_end_of_a_suspension()
    {
        await using var machine = await ConnectAsync();
        await SendAsync(machine, OwnRecord(suspended: true));

        machine.Publish("at", "1");
        await SendAsync(machine, OwnRecord(suspended: true));
        Assert.Equal((MachineStatus.Suspended, 0), (machine.Current.Status, _host.Count("/at")));

        await SendAsync(machine, OwnRecord(suspended: false));
        await Wait.UntilAsync(() => _host.Count("/at") == 1, "the publication");
    }

    [Fact]
    public async Task A_value_is_sent_again_after_something_else_has_responded_in_place_of_the_host()
    {
        await using var machine = await ConnectAsync();
        machine.Publish("at", "1");
        await Wait.UntilAsync(() => _host.Count("/at") == 1, "the publication");
        _host.Reject = request => request.Method == HttpMethod.Get ? new() { Content = new StringContent("Back soon") } : null;

        await _host.CloseAsync();
        await _host.Time.SkipPauseAsync();

        await Wait.UntilAsync(() => _host.Count("/at") == 2, "the repetition");
        Assert.Equal("1", PeersOf(machine));
    }

    private static string OwnRecord(bool suspended)
    {
        var network = $$"""{"network":1,"name":"fleet","role":"member","tags":[],"values":{}{{(suspended ? ",\"suspended\":true" : "")}}}""";
        return $$""" "peers":[],"removed":[1],"machine":{"node":7,"networks":[{{network}}]} """;
    }

    private static string PeersOf(MachineClient machine) => string.Join(' ', machine.Current.Peers.Keys);

    private async Task<MachineClient> ConnectAsync()
    {
        var machine = new MachineClient(_key, _host.Options("https://a.invalid"));
        await Wait.UntilAsync(() => machine.Current.IsCurrent, "the first list");
        return machine;
    }

    private async Task ReconnectAsync(MachineClient machine)
    {
        await _host.Time.SkipPauseAsync();
        await Wait.UntilAsync(() => machine.Current.IsCurrent, "the next stream");
    }

    private async Task SendAsync(MachineClient machine, string fields)
    {
        var cursor = $"{Guid.NewGuid()}";
        await _host.SendAsync($$"""{{{fields}},"cursor":"{{cursor}}"}""");
        await Wait.UntilAsync(() => machine.Current.Cursor == cursor, "the page");
    }
}
