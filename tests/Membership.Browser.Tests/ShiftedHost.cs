using System.Security.Cryptography;
using Membership.Client;
using Membership.EndToEnd.Infrastructure;
using Membership.Registry;
using Membership.Replication;
using Membership.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Membership.Browser.Tests;

/// <summary>A host with one replica and the dashboard. A test can advance its clock, and restart it at the same address.</summary>
internal sealed class ShiftedHost : IAsyncDisposable
{
    public const string Token = "open-sesame-42";

    private readonly string _folder = Directory.CreateTempSubdirectory("membership-page-").FullName;
    private readonly ReplicaPorts _ports = ReplicaPorts.Take();
    private readonly string _secret = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));
    private readonly ShiftedClock _clock = new();
    private WebApplication? _web;

    public Uri Address { get; } = new($"http://127.0.0.1:{LoopbackPorts.Take(1)[0].Port}/");

    /// <summary>The options of the machine routes; null for no such routes.</summary>
    public MachineRouteOptions? Machines { get; set; }

    public TimeProvider Time => _clock;

    public IMembership Client => _web!.Services.GetRequiredService<IMembership>();

    public void Advance(TimeSpan time) => _clock.Advance(time);

    public async Task StartAsync(bool bootstrap = false)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls($"{Address}");
        builder.Services.AddSingleton<TimeProvider>(_clock);
        builder.Configuration["Registry:Secret"] = _secret;
        builder.Services.AddMembership(builder.Configuration).Configure<MembershipReplicaOptions>(options =>
        {
            (options.ClusterId, options.ReplicaId, options.DataFolder, options.Bootstrap) = ("fleet", "a", Path.Combine(_folder, "data"), bootstrap);
            HostedReplica.Shrink(options);
            options.Replicas.Add(new("a", _ports.Raft, _ports.Peer));
        });
        builder.Services.Configure<RegistryOptions>(options => options.AdminTokens.Add(Token));
        if (Machines is not null) builder.Services.AddAuthorization().AddAuthentication().AddNodeSignatures(options => options.Hosts.Add(Address.Authority));
        _web = builder.Build();
        if (Machines is not null) _web.MapMembershipMachines(Machines);
        _web.MapMembershipPage("/");
        await _web.StartAsync();
    }

    public async Task StopAsync()
    {
        if (_web is null) return;
        await _web.StopAsync();
        await _web.DisposeAsync();
        _web = null;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        Directory.Delete(_folder, recursive: true);
    }

    // Timers stay real, because Raft needs them to run.
    private sealed class ShiftedClock : TimeProvider
    {
        private long _ticks;

        private TimeSpan Skipped => new(Interlocked.Read(ref _ticks));

        public void Advance(TimeSpan time) => Interlocked.Add(ref _ticks, time.Ticks);

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Skipped;

        public override long GetTimestamp() => base.GetTimestamp() + (long)(Skipped.TotalSeconds * TimestampFrequency);
    }
}
