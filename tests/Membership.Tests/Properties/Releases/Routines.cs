using FsCheck;
using FsCheck.Fluent;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;
using static Membership.Testing.FsCheck.Request;

namespace Membership.Tests.Properties.Releases;

/// <summary>Generates the tasks of honest people and machines in one network. Each task is a few requests.</summary>
internal sealed class Routines(Staff staff)
{
    private const uint Day = 86_400;

    private static readonly Gen<Expiry> Expiries = Gen.Elements<Expiry>(default, TimeSpan.FromDays(20), TimeSpan.FromDays(90), TimeSpan.FromDays(365));
    private static readonly Gen<uint> Lifetimes = Gen.Elements(0u, 0u, 10 * Day, 30 * Day);

    private string Net => staff.Network;

    /// <summary>A machine is sometimes off for a week, and a short lease then lapses.</summary>
    public static Gen<IEnumerable<Request>> Renewals(History history)
    {
        var leased = history.State.Nodes().Where(node => history.State.AsAdmin().GetNode(node).Answer!.LifetimeS > 0).ToList();
        return Picker.Chance(85).ArrayOf(leased.Count).Select(isOn => leased.Where((_, i) => isOn[i]).Select(node => Renew(history.Names.Of(node))));
    }

    public Gen<Request[]> Any()
    {
        (int Weight, Func<Gen<Request[]>> Generate)[] routines =
        [
            (3, Hire), (2, AddMachine), (2, ReplaceFleetKey), (7, RestartMachine), (5, ReplaceToken), (3, ChangeTags), (3, ChangeRole), (4, ChangeExpiry),
            (3, ChangeLease), (3, CleanUp), (2, Maintain), (3, LendMachine), (2, WorkWithExpiry), (3, RetireOwner), (1, InstallAgent),
            (2, AdjustMachine), (2, ReturnMachine), (1, ReinstallMachine), (3, EndContract), (2, InterruptContract), (1, RestrictPeers),
        ];
        return Gen.Frequency(routines.Select(row => (row.Weight, Gen.Constant(row.Generate)))).SelectMany(generate => generate());
    }

    private Gen<Request[]> Hire() =>
        from boss in staff.OwnerOrAdmin
        let node = staff.NewNode
        from admission in OneOf(
            [Invite(Net, boss, node), Respond(Net, node, accept: true)],
            [Invite(Net, boss, node), AskToJoin(Net, node)],
            [AskToJoin(Net, node), By(boss, Decide(Net, node, approve: true))],
            [Join(Net, node, hasToken: true)],
            [SetMember(Net, node, Role.Member)])
        select (Request[])[Register(node), .. admission];

    private Gen<Request[]> AddMachine() =>
        from manager in staff.Manager
        from key in NewKey()
        from fleetKey in NewFleetKey()
        from requests in OneOf(
            [By(manager, key), Register(staff.NewNode), JoinWithKey(Net, staff.NewNode, staff.Serial)],
            [fleetKey, Enrol(Net, staff.NewNode, staff.Serial)])
        select requests;

    private Gen<Request[]> ReplaceFleetKey() =>
        from key in NewFleetKey()
        let machines = staff.Machines.Select(machine => machine.Node).Take(2).DefaultIfEmpty(staff.NewNode)
        let revocations = staff.Keys.Where(old => old.Enrols).Select(old => RevokeKey(Net, old.Id))
        select (Request[])[key, .. machines.Select(node => Enrol(Net, node, staff.Serial)), .. revocations];

    /// <summary>The machine may have signed off, or an admin may have removed it by mistake.</summary>
    private Gen<Request[]> RestartMachine() => !staff.Machines.Any() ? AddMachine() :
        from machine in Gen.Elements(staff.Machines.Take(3))
        let node = machine.Node
        from before in OneOf(
            [],
            [Leave(Net, node)],
            [Deregister(node)],
            [Kick(Net, node)],
            [Kick(Net, node), SetMember(Net, node, Role.Member)],
            [By(Admin, Deregister(node)), Register(node), SetMember(Net, node, Role.Member)])
        select (Request[])[.. before, machine.Start];

    /// <summary>An admin adjusts a new machine, and the fleet gets its next key.</summary>
    private Gen<Request[]> AdjustMachine() =>
        from first in NewFleetKey()
        let node = staff.NewNode
        from lifetime in Lifetimes
        from changes in Gen.SubListOf(
            Tag(Net, node, "quarantine"), SetMemberExpiry(Net, node, TimeSpan.FromDays(20)), By(Admin, SetEphemeral(node, lifetime)), Promote(Net, node))
        from next in NewFleetKey(staff.SecondSerial)
        select (Request[])[first, Enrol(Net, node, staff.Serial), .. changes, next, Enrol(Net, node, staff.SecondSerial)];

    /// <summary>A cleanup deregisters an idle machine, or an admin lifts a mistaken removal. The machine then starts again.</summary>
    private Gen<Request[]> ReturnMachine() =>
        from key in NewFleetKey()
        let node = staff.NewNode
        from absence in OneOf(
            [By(Admin, Deregister(node).With(Field.AllowReturn))],
            [By(Admin, Deregister(node).With(Field.AllowReturn))],
            [By(Admin, Deregister(node)), LiftRemoval(Net, node)],
            [Kick(Net, node), LiftRemoval(Net, node)])
        let start = Enrol(Net, node, staff.Serial)
        select (Request[])[key, start, .. absence, start];

    /// <summary>A machine is installed again with another key. After its kick, it starts from the former image.</summary>
    private Gen<Request[]> ReinstallMachine() =>
        from first in NewFleetKey()
        from next in NewFleetKey(staff.SecondSerial)
        let node = staff.NewNode
        let start = Enrol(Net, node, staff.Serial)
        select new[] { first, start, Deregister(node), next, Enrol(Net, node, staff.SecondSerial), Kick(Net, node), start };

    /// <summary>A contractor runs the network, often with its own token. It gets an expiry, works on, and hands the network back.</summary>
    private Gen<Request[]> EndContract() =>
        from limit in Expire(staff.NewNode, TimeSpan.FromDays(30))
        let node = staff.NewNode
        let helper = $"{node}b"
        from token in OneOf([], [], [SetAdminToken(Net, node)], [SetAdminToken(Net, node)], [SetJoinRule(Net, JoinRule.Token, node)])
        from member in staff.PlainMember
        from key in NewKey()
        let extension = SetMemberExpiry(Net, member, TimeSpan.FromDays(365))
        from farewell in OneOf([], [Leave(Net, node)], [Kick(Net, node)])
        select (Request[])
        [
            Register(node), SetMember(Net, node, Role.Owner), .. token.Select(request => By(node, request)), limit,
            SetMemberExpiry(Net, member, TimeSpan.FromDays(20)), By(staff.AdminToken, extension), By(node, extension), By(node, Promote(Net, member)),
            By(node, key), Register(helper), JoinWithKey(Net, helper, staff.Serial),
            By(node, Transfer(Net, staff.Owner)), .. farewell,
        ];

    /// <summary>A machine with an expiry is away for a while, and returns with its own key or the next one.</summary>
    private Gen<Request[]> InterruptContract() =>
        from first in NewFleetKey()
        from next in NewFleetKey(staff.SecondSerial)
        let node = staff.NewNode
        from limit in Expire(node, TimeSpan.FromDays(20))
        let cleanup = By(Admin, Deregister(node).With(Field.AllowReturn))
        from absence in OneOf([cleanup], [Kick(Net, node), LiftRemoval(Net, node)], [SuspendMember(Net, node), cleanup, LiftRemoval(Net, node)])
        from key in Gen.Elements(staff.Serial, staff.SecondSerial)
        select (Request[])[first, Enrol(Net, node, staff.Serial), limit, .. absence, next, Enrol(Net, node, key)];

    private Gen<Request[]> RestrictPeers() =>
        from node in staff.PlainMember
        let suspend = SuspendMember(Net, node)
        from requests in OneOf([SetPeerRules(Net, ("staff", "ci"))], [suspend], [suspend, SuspendMember(Net, node, @on: false)])
        select requests;

    /// <summary>An existing member begins to enrol at each start, and its key is revoked after the installation.</summary>
    private Gen<Request[]> InstallAgent() =>
        from node in staff.Member
        from key in NewFleetKey()
        let start = Enrol(Net, node, staff.Serial)
        select new[] { key, start, RevokeKey(Net, staff.Serial), start };

    /// <summary>A machine gets access for a few days, and may sign off and start again in that time.</summary>
    private Gen<Request[]> LendMachine() =>
        from key in NewFleetKey()
        let start = Enrol(Net, staff.NewNode, staff.Serial)
        from limit in Expire(staff.NewNode, TimeSpan.FromDays(5))
        from restart in OneOf([], [Deregister(staff.NewNode), start], [Deregister(staff.NewNode), start])
        select (Request[])[key, start, limit, .. restart];

    /// <summary>The owner's contract or laptop gets a distant expiry, and the owner continues its work.</summary>
    private Gen<Request[]> WorkWithExpiry() =>
        from limit in Expire(staff.Owner, TimeSpan.FromDays(300))
        from node in staff.PlainMember
        let extension = new[] { SetMemberExpiry(Net, node, TimeSpan.FromDays(20)), By(staff.Owner, SetMemberExpiry(Net, node, TimeSpan.FromDays(365))) }
        from work in Gen.OneOf(ReplaceToken(), ChangeRole(), Hire(), Gen.Constant(extension))
        select (Request[])[limit, .. work];

    /// <summary>The owner names new admins, of which the first one has an expiry. Then its laptop is deregistered.</summary>
    private Gen<Request[]> RetireOwner() =>
        from limit in Expire(staff.NewNode, TimeSpan.FromDays(90))
        let deputy = $"{staff.NewNode}b"
        from second in OneOf([], [Register(deputy), SetMember(Net, deputy, Role.Admin)])
        select (Request[])
        [
            .. staff.Admins.Select(admin => Demote(Net, admin)), Register(staff.NewNode), SetMember(Net, staff.NewNode, Role.Admin), limit, .. second,
            By(Admin, Deregister(staff.Owner)),
        ];

    private Gen<Request[]> ReplaceToken() =>
        from caller in Gen.Elements(staff.Owner, staff.Owner, Admin)
        from key in NewKey()
        from rule in Gen.Elements(JoinRule.Open, JoinRule.Approval, JoinRule.Approval)
        from requests in OneOf(
            [By(caller, SetAdminToken(Net, $"token{staff.Serial}")), By(staff.AdminToken, key)],
            [By(caller, SetJoinRule(Net, JoinRule.Token, $"token{staff.Serial}")), Register(staff.NewNode), Join(Net, staff.NewNode, $"token{staff.Serial}")],
            [By(caller, SetJoinRule(Net, rule))])
        select requests;

    private Gen<Request[]> ChangeTags() =>
        from manager in staff.Manager
        from node in staff.Member
        from request in Gen.Elements(Tag(Net, node, "quarantine"), AddTag(Net, node, "gateway"), RemoveTag(Net, node, "staff"))
        select new[] { By(manager, request) };

    private Gen<Request[]> ChangeRole() =>
        from caller in Gen.Elements(staff.Owner, staff.Owner, Admin)
        from junior in staff.PlainMember
        from senior in staff.OwnerOrAdmin
        from successor in staff.Member
        from request in Gen.Elements(Promote(Net, junior), Demote(Net, senior), Transfer(Net, successor))
        select new[] { By(caller, request) };

    /// <summary>Sets, extends or removes an expiry.</summary>
    private Gen<Request[]> ChangeExpiry() =>
        from manager in staff.Manager
        from node in Gen.OneOf(staff.Member, staff.OwnerOrAdmin)
        from expiry in Expiries
        from request in Gen.Elements(By(manager, SetMemberExpiry(Net, node, expiry)), SetMemberExpiry(Net, node, expiry), SetNodeExpiry(node, expiry))
        select new[] { request };

    /// <summary>An admin sets a lifetime, or the machine sets the one of its configuration, or both do.</summary>
    private Gen<Request[]> ChangeLease() =>
        from node in staff.Member
        from ofAdmin in Lifetimes.Select(lifetime => By(Admin, SetEphemeral(node, lifetime)))
        from ofMachine in Lifetimes.Select(lifetime => SetEphemeral(node, lifetime))
        from requests in OneOf([ofAdmin], [ofMachine], [ofAdmin, ofMachine], [ofAdmin, ofMachine])
        select requests;

    private Gen<Request[]> CleanUp() =>
        from manager in staff.Manager
        from node in staff.Member
        from requests in OneOf(
            [By(manager, Kick(Net, node))],
            [By(Admin, Leave(Net, node))],
            [By(Admin, Deregister(node))],
            [By(Admin, Deregister(node).With(Field.AllowReturn))],
            [.. staff.Keys.SkipLast(1).Select(key => By(manager, RevokeKey(Net, key.Id)))])
        select requests;

    private Gen<Request[]> Maintain() =>
        from manager in staff.Manager
        from node in staff.Member
        from requests in OneOf(
            [RotateKey(node, $"pair{staff.Serial}")],
            [SetExternalId(node, "operator")],
            [By(node, SetValue(new(Node: node), "endpoint", $"host{staff.Serial}"))],
            [By(manager, Transaction(Admin, [], [Rename(Net, $"{Net}-{staff.Serial}"), LimitMembers(Net, 50)]))],
            [Create("trial", node, JoinRule.Open, enterprise: false), By(node, Delete("trial"))])
        select requests;

    private Gen<Request> Expire(string node, Expiry expiry) => Gen.Elements(SetMemberExpiry(Net, node, expiry), SetNodeExpiry(node, expiry));

    private Gen<Request> NewKey(uint? id = null) =>
        from expiry in Expiries
        from uses in Gen.Elements(0u, 0u, 1u, 5u)
        from tag in Gen.Elements("staff", "staff", "ci")
        from lifetime in Lifetimes
        select CreateKey(Net, id ?? staff.Serial, expiry)
            .With(Field.Of<CreateJoinKey>($"uses={uses}", key => key with { Uses = uses }))
            .With(Field.Of<CreateJoinKey>($"tags={tag}", key => key with { Tags = [tag] }))
            .With(Field.Of<CreateJoinKey>($"member_lifetime={lifetime}s", key => key with { MemberLifetimeS = lifetime }));

    private Gen<Request> NewFleetKey(uint? id = null) =>
        from request in NewKey(id)
        from lifetime in Lifetimes
        select request.With(Field.Of<CreateJoinKey>($"enrols node_lifetime={lifetime}s", key => key with { Enrols = true, NodeLifetimeS = lifetime }));

    private static Gen<Request[]> OneOf(params Request[][] choices) => Gen.Elements(choices);

    private static Request By(string sender, Request request) => request with { Sender = sender };
}
