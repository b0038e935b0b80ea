namespace Membership.Mutations;

/// <summary>Checks the names of networks.</summary>
internal static class NetworkNames
{
    public static Code Check(MutationContext c, string name)
    {
        if (!NameRules.IsLabel(name, c.Limits.NameBytesMax)) return Code.NameInvalid;
        return name == NameRules.Backbone ? Code.NameReserved : Code.Ok;
    }

    /// <summary>Returns true when another network has this name.</summary>
    public static bool IsTaken(MutationContext c, string name, NetworkId self = default) =>
        c.State.Tables.NetworkNames.TryGetValue(new(name), out var holder) && holder != self;
}

/// <summary>Checks the requirements of a join rule: <c>token</c> needs a token, and <c>invite</c> and <c>approval</c> need the enterprise flag.</summary>
internal static class JoinRules
{
    /// <summary>
    /// The join rule of a request whose text is unknown. The mutation contains this value, so that Apply can reject it after the checks that come first in the
    /// specification.
    /// </summary>
    public const JoinRule Unknown = 0;

    public static Code Check(MutationContext c, JoinRule rule, bool hasToken, bool enterprise) => rule switch
    {
        JoinRule.Open => Code.Ok,
        JoinRule.Token => hasToken ? Code.Ok : Code.TokenRequired,
        JoinRule.Approval when c.StateVersion < StateVersions.Lifetimes => Code.JoinRuleInvalid,
        JoinRule.Invite or JoinRule.Approval => enterprise ? Code.Ok : Code.EnterpriseRequired,
        _ => Code.JoinRuleInvalid,
    };
}
