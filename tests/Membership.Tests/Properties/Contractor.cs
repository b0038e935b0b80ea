using FsCheck;
using FsCheck.Fluent;
using Membership.Queries;
using Membership.State;
using Membership.Testing.Rules;

namespace Membership.Tests.Properties;

/// <summary>A machine that comes and goes in every possible way. The expected dates come from the admin's requests, not from the kept expiries.</summary>
internal sealed class Contractor(uint version)
{
    public const string LostExpiry = "a key gives access beyond the admin's date";
    public const string SurvivingToken = "a token outlives its guest";

    private const string Returned = "the machine returns with the admin's date";
    private const string Shortened = "a key gives less time than the admin did";
    private const string TokensDue = "the expiry of a guest with tokens passes";
    private const long Never = ExpiryTables.Never;
    private const int KeyCount = 12;

    private static readonly NetworkId Net = new(1);
    private static readonly TokenVerifier Token = Plays.Secret(100);

    private readonly LocalState _local = new(version: version);
    private readonly Dictionary<string, int> _reached = new() { [Returned] = 0, [Shortened] = 0, [TokensDue] = 0 };
    private readonly HashSet<string> _violations = [];
    private int _pair = 2;
    private NodeId _tokenSetter;
    private long _memberDate = Never;
    private long _nodeDate = Never;

    // The expiry that the machine had when it departed with live tokens.
    private long _tokenDate = Never;

    public enum Act
    {
        Enrol, Join, Register, Rotate, SetMember, MemberDate, NodeDate, SetTokens, Leave, Kick, SignOff, Deregister, CleanUp, Suspend, SuspendNode, Lift, Wait,
        Snapshot,
    }

    /// <summary>The number selects a key, a duration, or whether to suspend.</summary>
    public static Gen<(Act, int)> Moves { get; } =
        Gen.Elements([.. Enum.GetValues<Act>(), Act.Enrol, Act.Enrol, Act.Enrol, Act.MemberDate, Act.Wait, Act.SetTokens]).Zip(Gen.Choose(1, KeyCount));

    public IEnumerable<(string, int)> HardCases => _reached.Select(pair => (pair.Key, pair.Value));

    private PublicKey Pair => Plays.Pair(_pair);

    private NodeId Node => _local.State.Tables.KeyHolders.TryGetValue(Pair, out var holder) ? holder.Node : new(1000);

    private Actor Itself => Actor.ForNode(Node, 0);

    private bool IsMember => _local.State.Tables.HasMember(Net, Node);

    private ImposedExpiries Expiries => ImposedExpiries.Of(_local.State, Net, Node);

    private bool HasTokens
    {
        get
        {
            var credentials = new CredentialRecords(_local.State);
            return credentials.AdminToken(Net) is not null || credentials.JoinToken(Net)?.Verifier.Mac == Token.Mac;
        }
    }

    /// <summary>Returns the rules that the moves have violated.</summary>
    public HashSet<string> Play((Act Act, int Number)[] moves)
    {
        _local.Register(1);
        _local.Change(Permissive.Network(new(1), "net", enterprise: true));
        _local.Change(Enumerable.Range(1, KeyCount).Select(id => Permissive.JoinKey(Net, (uint)id, Plays.Secret(id)) with
        {
            Enrols = id > 1, MemberLifetimeS = id % 3 == 0 ? 50u : 0, NodeLifetimeS = id % 2 == 0 ? 30u : 0,
        }));
        foreach (var (act, number) in moves)
        {
            var tokenDate = HasTokens && Node == _tokenSetter ? Expiries.OfMembership : Never;
            Do(act, number);
            if (!IsMember) _tokenDate = Math.Min(_tokenDate, tokenDate);
            if (_tokenDate > _local.Clock) continue;
            _reached[TokensDue]++;
            _tokenDate = Never;
            if (HasTokens) _violations.Add(SurvivingToken);
        }

        return _violations;
    }

    private void Do(Act act, int number)
    {
        var seconds = number % 6 * 60;
        var expiry = seconds == 0 ? Expiry.Never : TimeSpan.FromSeconds(seconds);
        var date = seconds == 0 ? Never : _local.Clock + (seconds * 1000L);
        if (act == Act.Enrol) UseKey(new EnrolNode(Pair, Net, (uint)number, Plays.Secret(number).Mac));
        if (act == Act.Join) UseKey(new JoinWithKey(Node, Net, (uint)number, Plays.Secret(number).Mac));
        if (act == Act.Register) _ = _local.Send(new RegisterNode(Pair));
        if (act == Act.Rotate && _local.Send(new RotateNodeKey(Node, Plays.Pair(_pair + 1))).IsOk) _pair++;
        if (act == Act.SetMember && !IsMember && _local.Send(new SetMember(Net, Node, Role.Member)).IsOk) StartAfresh();
        if (act == Act.MemberDate && _local.Send(new SetMemberExpiry(Net, Node, expiry)).IsOk) _memberDate = date;
        if (act == Act.NodeDate && _local.Send(new SetNodeExpiry(Node, expiry)).IsOk) _nodeDate = date;
        if (act == Act.SetTokens && IsMember) SetTokens();
        if (act == Act.Leave) _ = _local.Send(new LeaveNetwork(Node, Net), Itself);
        if (act == Act.Kick) _ = _local.Send(new KickMember(Net, Node));
        if (act == Act.SignOff) _ = _local.Send(new DeregisterNode(Node), Itself);
        if (act is Act.Deregister or Act.CleanUp) _ = _local.Send(new DeregisterNode(Node) { AllowReturn = act == Act.CleanUp });
        if (act == Act.Suspend) _ = _local.Send(new SetMemberSuspended(Net, Node, number % 2 == 0));
        if (act == Act.SuspendNode) _ = _local.Send(new SetNodeSuspended(Node, number % 4 == 0));
        if (act == Act.Lift) Lift();
        if (act == Act.Wait) _local.Pass(40_000);
        if (act == Act.Snapshot) _local.Restart();
    }

    private void UseKey(Mutation use)
    {
        var before = IsMember ? Expiries.Fixed : 0;
        if (!_local.Send(use).IsOk || Expiries.Fixed == before) return;
        var date = new[] { _memberDate, _nodeDate, Never }.Where(one => one > _local.Clock).Min();
        if (Expiries.Fixed > date) _violations.Add(LostExpiry);
        else if (date != Never) _reached[Expiries.Fixed == date ? Returned : Shortened]++;
    }

    private void SetTokens()
    {
        _ = _local.Send(new SetMember(Net, Node, Role.Owner));
        if (_local.Send(new SetNetworkAdminToken(Net, Token), Itself).IsOk) (_tokenSetter, _tokenDate) = (Node, Never);
        _ = _local.Send(new SetJoinRule(Net, JoinRule.Token, Token), Itself);
        _local.Change(new SetMember(Net, new(1), Role.Owner), new SetMember(Net, Node, Role.Admin));
    }

    private void Lift()
    {
        if (_local.State.AsAdmin().ListRemovals(Net, Pair).Answer!.Items is [{ Cause: RemovalCause.Expired }]) StartAfresh();
        _local.Change(new LiftRemoval(Net, Pair));
    }

    private void StartAfresh() => (_memberDate, _nodeDate) = (Never, Expiries.OfNode);
}
