using System.Net;
using FsCheck;
using FsCheck.Fluent;
using Membership.Queries;
using Membership.State;
using Membership.Testing.Rules;
using static Membership.Testing.FsCheck.Picker;

namespace Membership.Testing.FsCheck;

/// <summary>Generates the commands about the addresses, names and approval of machines.</summary>
internal static class MachineGenerators
{
    // Most ranges are small, so that they fill up.
    private static readonly string?[] Ranges =
        ["10.8.0.0/30", "10.8.0.0/30", "10.8.0.0/29", "10.8.0.0/29", "10.9.0.0/29", "10.8.0.0/16", "fd00::/125", "fd00::/64", null];

    private static readonly string[] Addresses =
    [
        "1", "1", "2", "2", "3", "6", "7", "0", "300",
        "10.8.0.1", "10.8.0.2", "10.8.0.3", "10.9.0.5", "10.8.1", "10.8.0.01", "fd00::2", "FD00:0::0:1", "fd01::1",
    ];

    private static readonly string[] HostNames = ["laptop", "laptop", "Laptop.corp.example", "db", "42", "Zoë PC", "日本", new('h', 70)];

    /// <summary>Returns the host name of an enrolment, in a subject that has hosts.</summary>
    public static Gen<Request> WithHostName(Picker pick, Request enrolment) =>
        HostName(pick).SelectMany(name => Maybe(enrolment, pick.Subject.HasHosts ? 60 : 0, Field.HostName(name)));

    public static Gen<Command> SetRange(Picker pick) =>
        from range in Range(pick)
        from valueName in Prefer<string?>(85, [null], () => ValueName(pick).Select(string? (name) => name))
        from sent in pick.Send(Request.SetRange(range, valueName))
        select sent;

    /// <summary>Sets, allocates or removes the number of a member, with or without a stored range.</summary>
    public static Gen<Command> ChangeAddress(Picker pick) =>
        from pair in pick.Pair(Members(pick, _ => true))
        from content in Gen.Elements(Addresses)
        from last in Gen.Elements(2u, 6u, uint.MaxValue)
        let place = new Place(pair.Network, pair.Node)
        let name = pick.State.Tables.Machines.Settings?.ValueName ?? AddressPlan.DefaultValueName
        from request in Gen.Frequency(
            (6, Gen.Constant(Request.SetValue(place, name, content))), (4, Gen.Constant(Request.Allocate(place, name, 0, last))),
            (2, Gen.Constant(Request.RemoveValue(place, name))), (1, Mostly.Select(unique => Request.Declare(name, unique, quiet: last == 2))))
        from sent in pick.Send(request)
        select sent;

    public static Gen<Command> Approve(Picker pick) =>
        from prefers in Mostly
        from pair in pick.Pair(Members(pick, member => prefers ? member.AwaitsApproval : !member.AwaitsApproval))
        from sent in pick.Manage(pair.Network, Request.Approve(pair.Network, pair.Node))
        select sent;

    /// <summary>Some names are those that a conflict would give to another member.</summary>
    public static Gen<Command> Rename(Picker pick) =>
        from pair in pick.Pair(Members(pick, _ => true))
        from suffix in Gen.Choose(2, 8)
        from name in pick.OrMistake(Gen.Elements("laptop", "laptop", "db", $"laptop-{suffix}", "42"), 10, "", "Laptop", "db-", "a.b", new string('n', 64))
        from sent in pick.Manage(pair.Network, Request.RenameMember(pair.Network, pair.Node, name))
        select sent;

    public static Gen<Command> Claim(Picker pick) => OfHost(pick, () => pick.Node().SelectMany(_ => HostName(pick), Request.Claim));

    public static Gen<Command> Finish(Picker pick) => OfHost(pick, () =>
        from pair in pick.Pair(Members(pick, member => member.AdmittedBy is not null))
        let admitting = pick.State.Tables.Machines.Pending.GetValueOrDefault(new(pick.Names.Node(pair.Node)!.Value, pick.IdOf(pair.Network)))
        from key in Prefer(90, [admitting?.Key.KeyId ?? 1], () => Gen.Constant(99u))
        select Request.Finish(pair.Network, pair.Node, key));

    public static Gen<Command> Serve(Picker pick) => OfHost(pick, () =>
        from range in Range(pick)
        from valueName in ValueName(pick)
        from isChosen in Mostly
        from hasSteps in Chance(60)
        select Request.Serve(range, valueName, isChosen, hasSteps));

    private static Gen<Command> OfHost(Picker pick, Func<Gen<Request>> request) =>
        pick.Subject.HasHosts ? request().SelectMany(pick.Send) : pick.Subject.Draw(pick);

    private static Gen<IPNetwork?> Range(Picker pick) =>
        pick.OrMistake(Gen.Elements(Ranges), 5, "10.8.0.0/31").Select(text => text is null ? (IPNetwork?)null : IPNetwork.Parse(text));

    // The other commands about values use the name "host".
    private static Gen<string> ValueName(Picker pick) =>
        pick.OrMistake(Gen.Constant(AddressPlan.DefaultValueName), 50, "host", "host", "host", "note", "No name");

    private static Gen<string> HostName(Picker pick) => pick.OrMistake(Gen.Elements(HostNames), 6, "", "a\nb", new string('h', 257));

    private static IEnumerable<(NetworkId Network, NodeId Node)> Members(Picker pick, Func<MemberAnswer, bool> fits) =>
        from network in pick.State.Networks()
        from member in pick.State.Members(network.Id)
        where fits(member)
        select (network.Id, member.Address.Node);
}
