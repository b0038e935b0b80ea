using FsCheck;
using FsCheck.Fluent;
using Membership.Queries;
using static Membership.Testing.FsCheck.Picker;

namespace Membership.Testing.FsCheck;

/// <summary>Chooses the senders of requests. Tokens of networks, new keys and stale credentials occur only if the subject has mistakes.</summary>
internal static class Senders
{
    public const string OtherAdmin = "admin#2";
    public const string NetworkAdmin = "network_admin";
    public const string NewKey = "key";

    /// <summary>Usually keeps the sender of a request. An admin often stands in for an unknown node, whose credential would hide the command.</summary>
    public static Gen<Command> Send(this Picker pick, Request request) => pick.From(
        request,
        request.Sender.StartsWith('#')
            ? Gen.Elements(request.Sender, Request.Admin)
            : pick.OrMistake(Usually([request.Sender], pick.Node), request.Sender == Request.Admin ? 5 : 20, pick.Anyone));

    /// <summary>Sends a request that needs a role in a network.</summary>
    public static Gen<Command> Manage(this Picker pick, string network, Request request) =>
        from sender in pick.Manager(network)
        from claim in pick.OrMistake(
            pick.OrMistake(Gen.Constant<string?>(null), 1, "#0"),
            20,
            () => Prefer(70, pick.LiveNodes().Where(node => node == sender), pick.Node).Select(string? (node) => node))
        from sent in pick.From(claim is null ? request : request.With(Field.Claim(claim)), Gen.Constant(sender))
        select sent;

    /// <summary>Usually picks the owner of a network or an admin.</summary>
    public static Gen<string> Manager(this Picker pick, string network) => pick.OrMistake(
        Usually(pick.Members(network, Role.Owner).Append(Request.Admin), () => pick.Member(network)),
        40,
        () => Gen.Frequency((2, pick.TokenOf(network)), (1, pick.Member(network, Role.Admin)), (1, pick.Member(network)), (1, pick.Anyone())));

    /// <summary>Gives a request a sender. The version 0 stands for the present key of a node.</summary>
    public static Gen<Command> From(this Picker pick, Request request, Gen<string> senders) =>
        from sender in senders
        from version in pick.OrMistake<ulong?>(Gen.Constant<ulong?>(null), HasVersion(sender) ? 8 : 0, 0, 0, 0, 1, 2)
        select (Command)(request with { Sender = sender, Version = version });

    public static bool HasVersion(string sender) => sender.Split(' ')[0] is not (Request.Admin or OtherAdmin or NewKey);

    public static Gen<string> Anyone(this Picker pick) => Gen.Frequency(
        (3, Gen.Elements(Request.Admin, OtherAdmin)), (2, pick.Network().SelectMany(pick.TokenOf)), (4, pick.Node()), (1, Gen.Constant($"{NewKey} key1")));

    // The token of a network that has none is stale, and would hide the command.
    private static Gen<string> TokenOf(this Picker pick, string network) => new CredentialRecords(pick.State).AdminToken(pick.IdOf(network)) is null
        ? Usually([Request.Admin], () => Gen.Constant($"{NetworkAdmin} {network}"))
        : Mostly.Select(isAdmin => $"{NetworkAdmin} {network}{(isAdmin ? "" : " as_owner")}");
}
