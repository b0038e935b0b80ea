namespace Membership.Benchmarks.Real;

/// <summary>Finds the size of the pool with which PostgreSQL is fastest.</summary>
internal static class PostgresPools
{
    private const double TrialSeconds = 2;

    private static readonly int[] Sizes = [8, 16, 32, 64];

    /// <summary>Returns a system that uses the best size for each load. The sizes are tried in both directions, because the machine's speed drifts.</summary>
    public static async Task<Contender> ChooseAsync(Contender postgres, params RealOrder[] loads)
    {
        Dictionary<RealOperation, int> best = [];
        await Turns.WarmUpAsync(postgres, loads[0] with { PoolSize = Sizes[1] });
        foreach (var load in loads)
        {
            var rates = Sizes.ToDictionary(size => size, _ => 0.0);
            foreach (var size in Sizes.Concat(Sizes.Reverse()))
                rates[size] += (await postgres.Run(load with { PoolSize = size, Seconds = TrialSeconds })).RateWithoutFailures() / 2;
            Console.WriteLine($"{postgres.Name}, {load.Operation} by size of pool: {string.Join(", ", rates.Select(one => $"{one.Key}: {one.Value:N0}"))}");
            best[load.Operation] = rates.MaxBy(one => one.Value).Key;
        }

        return postgres with { Run = load => postgres.Run(load with { PoolSize = best[load.Operation] }) };
    }
}
