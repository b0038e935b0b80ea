namespace Membership;

/// <summary>Holds a property that the equality of its record ignores, such as a time that changes with every renewal.</summary>
internal readonly record struct Uncompared<T>(T Value)
{
    public bool Equals(Uncompared<T> other) => true;

    public override int GetHashCode() => 0;
}
