namespace Membership.Tests.Model;

/// <summary>Replaces the ids in the fields of any mutation.</summary>
internal static class MutationIds
{
    public static Mutation Replace(Mutation mutation, Func<NetworkId, NetworkId> network, Func<NodeId, NodeId> node)
    {
        var copy = mutation with { };
        foreach (var field in mutation.GetType().GetProperties())
        {
            object? replaced = field.GetValue(mutation) switch
            {
                NetworkId id => network(id),
                NodeId id => node(id),
                Scope scope => new Scope(scope.Network is { } outer ? network(outer) : null, scope.Node is { } inner ? node(inner) : null),
                _ => null,
            };
            if (replaced is not null) field.SetValue(copy, replaced);
        }

        return copy;
    }
}
