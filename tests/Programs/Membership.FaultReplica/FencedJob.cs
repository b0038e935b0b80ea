using Membership.Replication;
using Microsoft.Extensions.Hosting;

namespace Membership.FaultReplica;

/// <summary>A leader job that ignores the end of its leadership, so only its fence stops it. It prints what happens, each time with its term.</summary>
internal sealed class FencedJob(MembershipReplica replica, IHostApplicationLifetime lifetime) : ILeaderJob
{
    /// <summary>With this first argument, the program runs the job and takes no orders.</summary>
    public const string Argument = "--fenced-job";

    public async Task RunAsync(Leadership leadership)
    {
        var (term, stopping, writes) = (leadership.Term, lifetime.ApplicationStopping, 0);
        leadership.Ended.Register(() => Console.WriteLine($"@ended {term}."));
        while (true)
        {
            var change = new RunTransaction([new(new SetValue(Scope.Cluster, $"term.{term}", $"{Guid.NewGuid()}"))]) { Conditions = [leadership.Fence] };
            var outcome = await replica.ProposeAsync(change, Actor.Admin(), stopping);
            if (outcome.Code == Code.ConditionFailed) break;
            if (outcome.IsOk && ++writes == 1) Console.WriteLine($"@writes {term}.");
            await Task.Delay(5, stopping);
        }

        Console.WriteLine($"@refused {term}.");
    }
}
