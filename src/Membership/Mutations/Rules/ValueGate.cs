using Membership.State;

namespace Membership.Mutations;

/// <summary>The first checks of the commands that change a value.</summary>
/// <remarks>Source: reference/commands/declare_value.md.</remarks>
internal static class ValueGate
{
    /// <summary>Checks the name, the right of the actor, and that the scope exists.</summary>
    public static Code Check(MutationContext c, Scope scope, string name, out ValueDeclaration? declaration)
    {
        declaration = c.State.Tables.Values.DeclarationOf(name);
        if (!NameRules.IsValueName(name)) return Code.ValueNameInvalid;
        return Access.Grants(c.State.Tables, c.Actor, scope, declaration?.Writers) ? Access.Find(c.State.Tables, scope) : Code.NotAuthorized;
    }

    /// <summary>Also checks that a node with no access does not store a value of its own, which could take a unique name from a member.</summary>
    public static Code CheckStore(MutationContext c, Scope scope, string name, out ValueDeclaration? declaration)
    {
        if (Check(c, scope, name, out declaration) is var gate and not Code.Ok) return gate;
        if (c.Actor.IsAdmin || c.StateVersion < StateVersions.MemberValues) return Code.Ok;
        return scope is { Network: null, Node: { } node } ? c.State.Tables.CheckActiveAnywhere(node) : Code.Ok;
    }
}
