namespace Membership.Client;

/// <summary>Holds a property that the equality of its record ignores. So values that were equal in an earlier release stay equal.</summary>
internal readonly record struct Uncompared<T>(T Value)
{
    public bool Equals(Uncompared<T> other) => true;

    public override int GetHashCode() => 0;
}
