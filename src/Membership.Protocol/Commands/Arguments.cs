using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Membership.Client;

namespace Membership.Protocol.Commands;

/// <summary>Checks and copies the arguments of a call. A call takes its fields only when it is sent, and by then the caller may have changed a list.</summary>
internal static class Arguments
{
    public static T Required<T>(T value, [CallerArgumentExpression(nameof(value))] string name = "")
        where T : class => value ?? throw new ArgumentNullException(name);

    public static ImmutableArray<T> Copy<T>(IReadOnlyList<T> items, [CallerArgumentExpression(nameof(items))] string name = "") => [.. Required(items, name)];

    public static NewJoinKey Copy(NewJoinKey key)
    {
        Seconds(Required(key).MemberLifetime);
        Seconds(key.NodeLifetime);
        if (key.Uses == 0) throw new ArgumentOutOfRangeException(nameof(key), "A join key needs at least one use. For any number, use NewJoinKey.Unlimited.");
        if (key.NodeLifetime is not null && (key.Uses is null || key.Expiry.IsImplied))
            throw new ArgumentException("A NodeLifetime needs Uses and Expiry, because a lapsed machine returns only with a valid key.", nameof(key));
        return key with { Tags = [.. key.Tags] };
    }

    /// <summary>Returns a lifetime in whole seconds; 0 for none.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The lifetime is too short.</exception>
    public static long Seconds(TimeSpan? lifetime) => lifetime is { } time ? Expiry.In(time).Seconds : 0;
}
