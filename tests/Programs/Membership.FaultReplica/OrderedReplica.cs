using System.Globalization;
using Membership.Replication;
using Membership.Server.Hosting;
using Membership.Testing.Replicas;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Membership.FaultReplica;

/// <summary>
/// The replica program with a clock and a disk that follow orders, one per line on standard input. The process ends with the replica's exit code when
/// the replica ends without an order, and at the end of the input.
/// </summary>
/// <remarks>
/// <list type="bullet">
/// <item><c>start</c> and <c>stop</c> open and close the replica's folder, any number of times. The replies are <c>@up</c> and <c>@stopped</c>.</item>
/// <item><c>clock MS</c> sets the error of the clock. <c>skip MS</c> lets time pass at once.</item>
/// <item><c>disk ok</c>, <c>disk slow MS</c>, <c>disk stall</c>, <c>disk full</c> and <c>disk broken</c> affect later writes to the log.</item>
/// </list>
/// </remarks>
internal sealed class OrderedReplica(string[] args) : IDisposable
{
    // Console.In would block the thread that waits for a line.
    private readonly StreamReader _orders = new(Console.OpenStandardInput());
    private readonly ShiftedTime _clock = new();
    private FaultyDisk _disk = new();
    private IHostApplicationLifetime? _lifetime;

    public async Task<int> RunAsync()
    {
        Task<int>? replica = null;
        while (true)
        {
            var order = _orders.ReadLineAsync();
            if (replica is not null && await Task.WhenAny(order, replica) == replica) return await replica;
            switch ((await order)?.Split(' '))
            {
                case ["start"]:
                    replica = StartAsync();
                    break;
                case ["stop"] or null when replica is not null:
                    _lifetime?.StopApplication();
                    if (await replica is not 0 and var code) return code;
                    replica = null;
                    Console.WriteLine("@stopped");
                    break;
                case null:
                    return 0;
                case ["clock", var ms]:
                    _clock.Offset = TimeSpan.FromMilliseconds(long.Parse(ms, CultureInfo.InvariantCulture));
                    break;
                case ["skip", var ms]:
                    _clock.Advance(TimeSpan.FromMilliseconds(long.Parse(ms, CultureInfo.InvariantCulture)));
                    break;
                case ["disk", var state, .. var delay]:
                    _disk.Apply(state, delay is [var each] ? int.Parse(each, CultureInfo.InvariantCulture) : 0);
                    break;
                case var other:
                    throw new FormatException($"Not an order: {string.Join(' ', other!)}");
            }
        }
    }

    public void Dispose() => _orders.Dispose();

    // Runs as a separate task, because a long start on this thread would delay orders.
    private Task<int> StartAsync()
    {
        _disk = new();
        return Task.Run(() => ReplicaProgram.RunAsync(args, services =>
        {
            services.AddSingleton<TimeProvider>(_clock);
            services.Configure<MembershipReplicaOptions>(options => options.DiskFaults = _disk.Faults);
            services.AddHostedService(provider => new Announcer(_lifetime = provider.GetRequiredService<IHostApplicationLifetime>()));
        }));
    }

    /// <summary>Prints a line when the replica serves.</summary>
    private sealed class Announcer(IHostApplicationLifetime lifetime) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken)
        {
            lifetime.ApplicationStarted.Register(() => Console.WriteLine("@up"));
            return Task.CompletedTask;
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
