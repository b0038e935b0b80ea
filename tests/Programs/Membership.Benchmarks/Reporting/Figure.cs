using System.Globalization;

namespace Membership.Benchmarks.Reporting;

/// <summary>A result with a target. It is printed on one line that scripts can find.</summary>
/// <param name="Name">The name of the result.</param>
/// <param name="Unit">The unit; <c>x</c> for a ratio.</param>
/// <param name="Aim">The desired value, such as <c>5</c>, or <c>&lt;=20</c> for an upper bound; null when there is none.</param>
internal sealed record Figure(string Name, string Unit, string? Aim = null)
{
    /// <summary>Prints the line.</summary>
    public void Print(double value) => Console.WriteLine(
        $"figure {Name} {value.ToString(FormatOf(value), CultureInfo.InvariantCulture)} {Unit}" + (Aim is null ? "" : $" aim {Aim}"));

    /// <summary>Prints the rounds, and the line with their median.</summary>
    public void Print(Spread rounds)
    {
        Console.WriteLine($"{Name}: {rounds.ToText(FormatOf(rounds.Median))} {Unit}");
        Print(rounds.Median);
    }

    private static string FormatOf(double value) => Math.Abs(value) < 1000 ? "0.###" : "0";
}

/// <summary>The rounds of one measurement.</summary>
internal sealed class Spread(IEnumerable<double> rounds)
{
    private readonly double[] _sorted = [.. rounds.Order()];

    public double Min => _sorted[0];

    public double Median => _sorted.Length % 2 == 1
        ? _sorted[_sorted.Length / 2]
        : (_sorted[_sorted.Length / 2 - 1] + _sorted[_sorted.Length / 2]) / 2;

    public double Max => _sorted[^1];

    /// <summary>Returns the value below which the given percentage of rounds lies.</summary>
    public double Percentile(double percent) => _sorted[Math.Clamp((int)Math.Ceiling(percent / 100 * _sorted.Length) - 1, 0, _sorted.Length - 1)];

    public string ToText(string format = "N0") => $"{Min.ToString(format, null)} / {Median.ToString(format, null)} / {Max.ToString(format, null)}";
}
