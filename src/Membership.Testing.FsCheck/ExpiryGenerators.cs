using FsCheck;
using FsCheck.Fluent;
using Membership.Testing.Rules;
using static Membership.Testing.FsCheck.Picker;

namespace Membership.Testing.FsCheck;

/// <summary>Generates the commands that give nodes and memberships an end. The subject has the lifetimes.</summary>
internal static class ExpiryGenerators
{
    public static Gen<Command> SetMemberExpiry(Picker pick) =>
        from network in pick.Network(network => network.Members > 1)
        from node in pick.Member(network)
        from end in End(pick)
        from sent in pick.Manage(network, Request.SetMemberExpiry(network, node, end))
        select sent;

    public static Gen<Command> SetNodeExpiry(Picker pick) => pick.Node().SelectMany(_ => End(pick), Request.SetNodeExpiry).SelectMany(pick.Send);

    public static Gen<Command> SetEphemeral(Picker pick) =>
        from node in pick.Node()
        let least = pick.State.Limits.EphemeralLifetimeMinS
        from seconds in pick.OrMistake(Lifetime(pick).Select(seconds => seconds == 0 ? 0 : Math.Max(seconds, least)), 20, least - 1, 600u)
        from sender in Gen.Elements(node, Request.Admin)
        from sent in pick.Send(Request.SetEphemeral(node, seconds) with { Sender = sender })
        select sent;

    /// <summary>Lets a member with an expiry use its role to set an expiry or the network's admin token, or change its own lease.</summary>
    public static Gen<Command> Lift(Picker pick) =>
        from pair in pick.Pair(
            from network in pick.State.Networks()
            from member in pick.State.Members(network.Id)
            where member is { ExpiresAt: not null, Role: >= Role.Admin }
            select (network.Id, member.Address.Node))
        from target in Gen.OneOf(Gen.Constant(pair.Node), pick.Member(pair.Network))
        from end in End(pick)
        from seconds in Lifetime(pick)
        let expiry = Request.SetMemberExpiry(pair.Network, target, end)
        from request in Gen.Elements(expiry, expiry, expiry, Request.SetAdminToken(pair.Network), Request.SetEphemeral(pair.Node, seconds))
        select (Command)(request with { Sender = pair.Node });

    public static Gen<Command> Renew(Picker pick) =>
        Prefer(60, pick.State.Nodes().Where(node => pick.State.AsAdmin().GetNode(node).Answer!.ExpiresAt is not null).Select(pick.Names.Of), pick.Node)
            .SelectMany(node => pick.Send(Request.Renew(node)));

    public static Gen<uint> Lifetime(Picker pick) =>
        pick.OrMistake(Gen.Elements(pick.Subject.Lifetimes), 5, pick.State.Limits.LifetimeMaxS, pick.State.Limits.LifetimeMaxS + 1);

    /// <summary>A date would have passed on a test cluster, which has another clock. So only histories with a moving clock have dates.</summary>
    public static Gen<Expiry> End(Picker pick) =>
        from seconds in Lifetime(pick)
        from isDate in Chance(pick.Subject.HasDates ? 30 : 0)
        select seconds == 0 ? Expiry.Never
            : isDate ? Expiry.At(DateTimeOffset.FromUnixTimeSeconds((pick.History.Clock / 1000) + seconds))
            : Expiry.In(TimeSpan.FromSeconds(seconds));
}
