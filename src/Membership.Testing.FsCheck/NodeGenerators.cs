using FsCheck;
using FsCheck.Fluent;
using Membership.Testing.Rules;
using static Membership.Testing.FsCheck.Picker;

namespace Membership.Testing.FsCheck;

/// <summary>Generates the commands about nodes.</summary>
internal static class NodeGenerators
{
    /// <summary>The names of the keys that nodes rotate to.</summary>
    public static readonly string[] SpareKeys = [.. Enumerable.Range(1, 9).Select(number => $"key{number}")];

    private static readonly Gen<string> SpareKey = Gen.Elements(SpareKeys[..3]);

    public static Gen<Command> Register(Picker pick) =>
        from node in pick.OrMistake(Usually([NewName(pick)], () => UsedKey(pick)), 10, () => SpareKey)
        from id in ExternalId(pick)
        from sender in pick.OrMistake(Gen.Constant(Request.Admin), 50, () => Usually([$"{Senders.NewKey} {node}"], pick.Anyone))
        from request in Maybe(
            Request.Register(node),
            sender == Request.Admin ? 40 : 8,
            Field.Of<RegisterNode>($"external_id={Field.Quote(id)}", m => m with { ExternalId = id }),
            Field.Of<RegisterNode>("require_new", m => m with { RequireNew = true }))
        from checkedKey in pick.Spoil(request, 3, Field.Verdict(Code.KeyInvalid))
        select (Command)(checkedKey with { Sender = sender });

    /// <summary>Prefers owners, because they need a successor.</summary>
    public static Gen<Command> Deregister(Picker pick) =>
        from network in pick.Network()
        from node in Gen.OneOf(pick.Node(), pick.Member(network, Role.Owner))
        from request in Maybe(Request.Deregister(node), 20, Field.AllowReturn)
        from sender in Prefer(request.Fields.IsEmpty ? 25 : 75, [Request.Admin], () => Gen.Constant(node))
        from sent in pick.Send(request with { Sender = sender })
        select sent;

    public static Gen<Command> RotateKey(Picker pick) =>
        from node in pick.Node()
        from key in pick.OrMistake(SpareKey, 40, () => Gen.OneOf(UsedKey(pick), Gen.Elements(SpareKeys[3..])))
        from request in pick.Spoil(Request.RotateKey(node, key), 6, Field.Verdict(Code.KeyInvalid), Field.Verdict(Code.SignatureInvalid))
        from sent in pick.Send(request)
        select sent;

    /// <summary>Often gives a member or an invited node an id that has a pre-assigned role in its network. An owner must keep its role.</summary>
    public static Gen<Command> SetExternalId(Picker pick) => Prefer(
        70,
        from network in pick.State.Networks()
        from assigned in pick.State.AsAdmin().GetRbacPreassignments(network.Id).Answer?.Roles ?? []
        from node in pick.State.Members(network.Id).Where(member => member.Role != assigned.Role).Select(member => member.Address.Node)
            .Concat(pick.State.AsAdmin().ListInvites(network.Id).Answer!.Items.Select(invite => invite.Target))
        select Request.SetExternalId(pick.Names.Of(node), assigned.ExternalId),
        () => pick.Node().SelectMany(_ => ExternalId(pick), Request.SetExternalId)).SelectMany(pick.Send);

    public static Gen<Command> SetTaskExec(Picker pick) => pick.Node().SelectMany(_ => Mostly, Request.SetTaskExec).SelectMany(pick.Send);

    public static Gen<string> ExternalId(Picker pick) =>
        pick.OrMistake(Gen.Elements("ann", "ANN", "bob"), 25, "böb", "BÖB", "carol", "", new string('e', 256), new string('é', 129));

    public static string NewName(Picker pick) => $"n{pick.Names.Nodes.Count + 1}";

    // A node gets the key with its name.
    public static Gen<string> UsedKey(Picker pick) => Gen.Elements(pick.Names.Nodes.Keys.DefaultIfEmpty("n1"));
}
