using System.Reflection;

namespace Membership.Simulator.World;

/// <summary>The random decisions of a run.</summary>
internal sealed class Chance(int seed) : Random(Mix(seed))
{
    /// <summary>Seeds <see cref="Random.Shared"/> for the present thread. The library draws its timeouts from it.</summary>
    public void SeedShared()
    {
        const BindingFlags Hidden = BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;
        Shared.Next();
        var generator = Shared.GetType().GetField("t_random", Hidden)!.GetValue(null)!;
        foreach (var word in generator.GetType().GetFields(Hidden).Where(field => field.FieldType == typeof(ulong))) word.SetValue(generator, (ulong)NextInt64());
    }

    public bool OneIn(int count) => Next(count) == 0;

    public T Pick<T>(params IReadOnlyList<T> choices) => choices[Next(choices.Count)];

    /// <summary>Returns a time between two numbers of milliseconds.</summary>
    public TimeSpan Ms(double min, double max) => TimeSpan.FromMilliseconds(min + NextDouble() * (max - min));

    // Neighbouring seeds of the base class give similar first numbers.
    private static int Mix(int seed) => (int)System.IO.Hashing.XxHash32.HashToUInt32(BitConverter.GetBytes(seed));
}
