using FsCheck;
using FsCheck.Fluent;
using Membership.Events;
using Membership.State;
using Xunit;

namespace Membership.Tests.Properties;

/// <summary>A member of a closed network that gets an imposed end, and tries to outlast it. It has further key pairs, and keeps its secrets.</summary>
/// <remarks>Today the member is a guest, which may hand the network over. In state version 11, a node's expiry and lease are imposed ends, too.</remarks>
internal sealed class TemporaryMember(TemporaryMember.Setting setting)
{
    // The pairs 1 and 2 belong to other members, and the pairs from 3 to 5 to this one. Each is registered with its number as id.
    private const int Own = 3;
    private const int Last = 5;
    private const int EndS = 100;
    private const string KeptOut = "a secret is refused after the end";
    private const string Admitted = "a further key pair joins before the end";

    private static readonly NetworkId Net = new(1);

    private readonly LocalState _local = new(version: setting.Version);
    private readonly List<int> _secrets = [];
    private readonly Dictionary<string, int> _reached = new() { [KeptOut] = 0, [Admitted] = 0 };

    public enum End { MemberDate, NodeDate, Lease }

    public enum Act
    {
        SetAdminToken, SetJoinToken, CreateKey, Invite, Open, AskForApproval, Join, JoinWithKey, Accept, Request, Approve, Promote, Demote, Transfer, Kick,
        Leave, Deregister, Register, LiftExpiry, ExtendExpiry, LiftLease, Renew, Wait,
    }

    public static Gen<Setting> Settings { get; } =
        from version in Plays.Versions
        from end in Gen.Elements(version < StateVersions.Guests ? Enum.GetValues<End>() : [End.MemberDate])
        from role in Gen.Elements(Role.Owner, Role.Owner, Role.Admin)
        from isEnterprise in Gen.Elements(true, true, true, false)
        from tokenLevel in Gen.Elements(Role.Admin, Role.Owner)
        select new Setting(version, end, role, isEnterprise, tokenLevel);

    public static Gen<Move> Moves { get; } =
        from act in Gen.Elements(Enum.GetValues<Act>())
        from sender in Gen.Elements(Own, Own, Own, Own + 1, Last)
        from byToken in Gen.Elements(false, false, false, true)
        from target in Gen.Choose(1, Last)
        from isEarly in Gen.Elements(false, false, true)
        select new Move(act, sender, byToken, target, isEarly && act <= Act.Invite);

    public IEnumerable<(string, int)> HardCases => _reached.Select(pair => ($"version {setting.Version}: {pair.Key}", pair.Value));

    private Network Network => _local.State.Tables.Networks.TryGetValue(Net, out var network) ? network : throw new InvalidOperationException();

    public void Play(Move[] moves)
    {
        Found();

        // An invite by the token is a gift to another node, like a membership, and gifts from before the end stay.
        foreach (var move in moves.Where(move => move.IsEarly)) Send(move with { ByToken = move.ByToken && move.Act != Act.Invite });
        _local.Change(setting.End switch
        {
            End.MemberDate => new SetMemberExpiry(Net, new(Own), TimeSpan.FromSeconds(EndS)),
            End.NodeDate => new SetNodeExpiry(new(Own), TimeSpan.FromSeconds(EndS)),
            _ => new SetNodeEphemeral(new(Own), EndS),
        });
        foreach (var move in moves.Where(move => !move.IsEarly))
        {
            Send(move);
            foreach (var applied in _local.Events) CheckGift(applied.Actor.Node.IsNobody ? new(Own) : applied.Actor.Node, applied.Event);
        }

        _local.Restart();
        _local.Pass(EndS * 1000);
        for (var pair = Own; pair <= Last; pair++) TryEverything(pair);
    }

    // The member 2 has an expiry, too, which lies after every end of the temporary member.
    private void Found()
    {
        _local.Register(Last);
        _local.Change(
            Permissive.Network(new(1), "net", setting.IsEnterprise),
            new SetJoinRule(Net, setting.IsEnterprise ? JoinRule.Invite : JoinRule.Token, Plays.Secret(0)),
            new SetMember(Net, new(2), Role.Member),
            new SetMemberExpiry(Net, new(2), TimeSpan.FromHours(1)),
            new SetMember(Net, new(Own), setting.Role));
    }

    private void CheckGift(NodeId giver, Event happened)
    {
        var outlasts = happened switch
        {
            MemberPromoted promoted => StaysLonger(promoted.Target, giver),
            OwnershipTransferred transferred => setting.Version < StateVersions.Guests && StaysLonger(transferred.NewOwner, giver),
            MemberExpirySet set => set.Target.Value == 2 && (set.ExpiresAt == 0 || set.ExpiresAt > (_local.Clock / 1000) + 3600),
            _ => false,
        };
        Assert.False(outlasts, $"A gift outlasts the end: {happened}");
        if (happened is NetworkJoined) _reached[Admitted]++;
    }

    private bool StaysLonger(NodeId node, NodeId giver) => _local.State.Tables.Ends.EndOf(Net, node) > _local.State.Tables.Ends.EndOf(Net, giver);

    private void TryEverything(int pair)
    {
        Send(new(Act.Register, pair, ByToken: false, pair, IsEarly: false));
        var node = NodeOf(pair);
        Assert.False(_local.State.Tables.HasMember(Net, node), $"The key pair {pair} is a member after the end.");
        List<Mutation> tries = [new JoinNetwork(node, Net), new RespondInvite(node, Net, Accept: true)];
        tries.AddRange(_secrets.SelectMany(secret => new Mutation[] { JoinWithToken(node, secret), JoinWithKey(node, secret) }));
        foreach (var mutation in tries) Assert.False(_local.Send(mutation, Actor.ForNode(node, 1)).IsOk, $"{mutation.Kind} succeeds after the end.");
        Assert.True(AdminToken() is null, "The admin token works after the end.");
        _reached[KeptOut] += _secrets.Count;
    }

    private void Send(Move move)
    {
        if (move.Act == Act.Wait)
        {
            _local.Pass(10_000);
            return;
        }

        var (self, target, secret) = (NodeOf(move.Sender), NodeOf(move.Target), _secrets.Count + 1);
        var known = _secrets.Count == 0 ? secret : _secrets[^(1 + (move.Target % _secrets.Count))];
        Mutation mutation = move.Act switch
        {
            Act.SetAdminToken => new SetNetworkAdminToken(Net, Plays.Secret(secret)),
            Act.SetJoinToken => new SetJoinRule(Net, JoinRule.Token, Plays.Secret(secret)),
            Act.CreateKey => Permissive.JoinKey(Net, (uint)secret, Plays.Secret(secret)),
            Act.Invite => new InviteToNetwork(Net, move.ByToken && move.Sender == Last ? new(1) : self, target),
            Act.Open => new SetJoinRule(Net, JoinRule.Open),
            Act.AskForApproval => new SetJoinRule(Net, JoinRule.Approval),
            Act.Join => JoinWithToken(self, known),
            Act.JoinWithKey => JoinWithKey(self, known),
            Act.Accept => new RespondInvite(self, Net, Accept: true),
            Act.Request => new RequestJoin(self, Net),
            Act.Approve => new DecideJoinRequest(Net, target, Approve: true),
            Act.Promote => new PromoteMember(Net, target),
            Act.Demote => new DemoteMember(Net, target),
            Act.Transfer => new TransferOwnership(Net, target),
            Act.Kick => new KickMember(Net, target),
            Act.Leave => new LeaveNetwork(self, Net),
            Act.Deregister => new DeregisterNode(self),
            Act.Register => new RegisterNode(Plays.Pair(move.Sender)),
            Act.LiftExpiry => new SetMemberExpiry(Net, target, Expiry.Never),
            Act.ExtendExpiry => new SetMemberExpiry(Net, target, TimeSpan.FromSeconds(move.Sender == Own ? 7200 : EndS / 2)),
            Act.LiftLease => new SetNodeEphemeral(self, 0),
            _ => new RenewNode(self),
        };
        var actor = move.Act == Act.Register ? Actor.ForKey(Plays.Pair(move.Sender)) : (move.ByToken ? AdminToken() : null) ?? Actor.ForNode(self, 1);
        if (_local.Send(mutation, actor).IsOk && move.Act <= Act.CreateKey) _secrets.Add(secret);
    }

    // A pair without a node gets an id that no node has.
    private NodeId NodeOf(int pair) => _local.State.Tables.KeyHolders.TryGetValue(Plays.Pair(pair), out var holder) ? holder.Node : new(1000);

    private Actor? AdminToken() => Network.AdminToken is { } token && _secrets.Exists(secret => Plays.Secret(secret) == token.Verifier)
        ? Actor.NetworkAdmin(Net, token.Version, setting.TokenLevel)
        : null;

    private JoinNetwork JoinWithToken(NodeId node, int secret) =>
        new(node, Net, Network.JoinToken is { } token ? new(token.Version, Plays.Secret(secret).Mac) : null);

    private static JoinWithKey JoinWithKey(NodeId node, int secret) => new(node, Net, (uint)secret, Plays.Secret(secret).Mac);

    public sealed record Setting(uint Version, End End, Role Role, bool IsEnterprise, Role TokenLevel);

    /// <summary>A request of one key pair or of the admin token. An early one makes a secret or an invite before the end is imposed.</summary>
    public sealed record Move(Act Act, int Sender, bool ByToken, int Target, bool IsEarly);
}
