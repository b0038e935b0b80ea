namespace Membership.Tests.Hostile;

/// <summary>Random choices from one seed.</summary>
internal sealed class Chance(int seed)
{
    private readonly Random _random = new(seed);

    public bool Percent(double percent) => _random.NextDouble() * 100 < percent;

    /// <summary>Returns a number in the range. Both ends are included.</summary>
    public int Between(int min, int max) => _random.Next(min, max + 1);

    public T Pick<T>(params IReadOnlyList<T> from) => from[_random.Next(from.Count)];

    /// <summary>Returns a random index, weighted.</summary>
    public int Weighted(IReadOnlyList<int> weights)
    {
        var at = _random.Next(weights.Sum());
        for (var i = 0; ; i++)
        {
            at -= weights[i];
            if (at < 0) return i;
        }
    }

    public byte[] Bytes(int count)
    {
        var bytes = new byte[count];
        _random.NextBytes(bytes);
        return bytes;
    }
}
