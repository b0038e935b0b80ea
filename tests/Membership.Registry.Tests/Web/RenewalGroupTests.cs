using Membership.Client;
using Membership.Protocol.Signing;
using Membership.Testing;
using Membership.Web.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Registry.Tests.Web;

/// <summary>Which requests wait for company, on a clock that only the test moves.</summary>
public sealed class RenewalGroupTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider _time = new();
    private readonly FakeTimeProvider _backstop = new();
    private readonly RenewalGroups _groups;

    public RenewalGroupTests() => _groups = new(_time) { Backstop = _backstop };

    [Fact]
    public void A_lone_renewal_does_not_wait()
    {
        for (var second = 0; second < 5; second++, _time.Advance(Second)) Assert.True(_groups.WaitAsync().IsCompleted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Frequent_renewals_wait_for_the_next_second_even_if_the_clock_has_stopped(bool hasStopped)
    {
        BeBusy();
        _time.Advance(0.4 * Second);
        var first = _groups.WaitAsync();
        _time.Advance(0.5 * Second);
        Assert.Same(first, _groups.WaitAsync());
        Assert.False(first.IsCompleted);

        if (hasStopped) _backstop.Advance(Second);
        else _time.Advance(0.1 * Second);

        await first.WaitAsync(Wait.Limit);
    }

    [Fact]
    public void A_full_group_proceeds_at_once()
    {
        BeBusy();

        var waits = Enumerable.Range(0, 100).Select(_ => _groups.WaitAsync()).ToList();

        Assert.Equal(64, waits.TakeWhile(wait => wait.IsCompleted).Count());
    }

    [Fact]
    public async Task Only_a_renewal_with_time_to_spare_waits_and_its_replay_is_still_rejected()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await SignedService.StartAsync(
            services => services.AddSingleton(_groups).UseMembershipTestReplica(cluster.Leader).AddAuthentication()
                .AddNodeSignatures(options => options.Hosts.Add(SignedService.Host)),
            web => web.MapMembershipRenewal("/renewal"));
        var (patient, hurried) = (await SignedService.AddMemberAsync(cluster), await SignedService.AddMemberAsync(cluster));
        (await cluster.Client.SetNodeEphemeralAsync(hurried, TimeSpan.FromSeconds(30))).Require();
        BeBusy();

        var renewal = await SignAsync(patient.Key, "/renewal");
        Task<string>[] copies = [service.AskAsync(renewal), service.AskAsync(renewal)];
        Assert.Equal("", await service.AskAsync(await SignAsync(hurried.Key, "/renewal")));
        Assert.EndsWith(":x", await service.AskAsync(await SignAsync(patient.Key, "/echo")), StringComparison.Ordinal);
        Assert.DoesNotContain(copies, copy => copy.IsCompleted);

        await Wait.UntilAsync(() => Pass() && copies.All(copy => copy.IsCompleted), "the renewals");
        Assert.Equal(["", "401 request_id_reused"], (await Task.WhenAll(copies)).Order());

        Task<Recorded> SignAsync(NodeKey key, string route) => SignedService.SignAsync(key, cluster.Time, route, body: "x");

        bool Pass()
        {
            _time.Advance(Second);
            return true;
        }
    }

    private void BeBusy()
    {
        for (var i = 0; i < 2; i++) Assert.True(_groups.WaitAsync().IsCompleted);
        _time.Advance(Second);
    }
}
