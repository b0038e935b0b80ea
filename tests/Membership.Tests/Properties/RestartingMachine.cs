using FsCheck;
using FsCheck.Fluent;
using Membership.State;
using Membership.Testing.Rules;
using Xunit;

namespace Membership.Tests.Properties;

/// <summary>A machine that shows the same join key at each start, while an admin removes it in various ways.</summary>
internal sealed class RestartingMachine(RestartingMachine.Setting setting)
{
    private const string KeptOut = "a removed machine is refused";
    private const string Returned = "a machine returns after its lease";
    private const string ReturnedEarly = "a machine returns before its date";

    private static readonly NetworkId Net = new(1);

    private readonly LocalState _local = new(version: setting.Version);
    private readonly Dictionary<string, int> _reached = new() { [KeptOut] = 0, [Returned] = 0, [ReturnedEarly] = 0 };
    private int _pair = 2;
    private int _lastPair = 2;
    private (NodeId Node, int Pair) _admitted;
    private bool _hasLeft;

    // The time from which the machine must stay out.
    private long _end = long.MaxValue;

    public enum Act { Start, Wait, Leave, DeregisterItself, RotateKey, Snapshot, Kick, Dismiss, Deregister, MemberDate, NodeDate, CleanUp, Lift }

    public static Gen<Setting> Settings { get; } =
        from version in Plays.Versions
        from enrols in Gen.Elements(true, true, false)
        from lease in Gen.Elements(0u, 30u)
        from lifetime in Gen.Elements(0u, 0u, 100u)
        select new Setting(version, enrols, enrols ? lease : 0, lifetime);

    public static Gen<Act> Moves { get; } = Gen.Frequency((3, Gen.Elements(Act.Start, Act.Wait)), (2, Gen.Elements(Enum.GetValues<Act>())));

    public IEnumerable<(string, int)> HardCases => _reached.Select(pair => ($"version {setting.Version}: {pair.Key}", pair.Value));

    private bool HasRemovals => setting.Version >= StateVersions.Guests;

    private Tables Tables => _local.State.Tables;

    private NodeId Node => Tables.KeyHolders.TryGetValue(Plays.Pair(_pair), out var holder) ? holder.Node : new(1000);

    private bool IsMember => Tables.HasMember(Net, Node);

    private long NodeDate => Tables.Ends.Nodes.TryGetValue(Node, out var end) ? end.Fixed : long.MaxValue;

    private long Date => Math.Min(NodeDate, Tables.Ends.OwnEndOf(Net, Node));

    public void Play(Act[] moves)
    {
        _local.Register(1);
        _local.Change(
            new CreateNetwork { Creator = new(1), Name = "net", Enterprise = true, JoinRule = JoinRule.Invite },
            Permissive.JoinKey(Net, 1, Plays.Secret(1)) with { Enrols = setting.Enrols, NodeLifetimeS = setting.LeaseS, MemberLifetimeS = setting.LifetimeS });
        Start();
        foreach (var move in moves)
        {
            Make(move);
            if (IsMember) Assert.True(Date <= _end, $"After {move}, the machine is a member beyond its end.");
            _end = Math.Min(_end, Date);
            if (Node == _admitted.Node) _admitted.Pair = _pair;
        }
    }

    private void Make(Act act)
    {
        var (self, soon) = (Actor.ForNode(Node, 0), TimeSpan.FromSeconds(70));
        var isRemoved = act switch
        {
            Act.Kick => _local.Send(new KickMember(Net, Node)).IsOk,
            Act.Dismiss => _local.Send(new LeaveNetwork(Node, Net)).IsOk,
            Act.Deregister => _local.Send(new DeregisterNode(Node)).Results.Flag,
            _ => false,
        };
        if (isRemoved) _end = 0;
        if (act == Act.Start) Start();
        if (act == Act.Wait) Wait();
        if (act == Act.CleanUp && HasRemovals) AllowLapse(() => _ = _local.Send(new DeregisterNode(Node) { AllowReturn = true }));
        if (act == Act.Lift && HasRemovals) Lift();
        if (act == Act.Snapshot) _local.Restart();
        if (act == Act.Leave) _hasLeft |= _local.Send(new LeaveNetwork(Node, Net), self).IsOk;
        if (act == Act.DeregisterItself) _ = _local.Send(new DeregisterNode(Node), self);
        if (act == Act.RotateKey) RotateKey(self);
        if (act == Act.MemberDate && _end == long.MaxValue) _ = _local.Send(new SetMemberExpiry(Net, Node, soon));
        if (act == Act.NodeDate && _end == long.MaxValue) _ = _local.Send(new SetNodeExpiry(Node, soon));
    }

    private void Wait()
    {
        AllowLapse(() => _local.Pass(10_000));
        AllowLapse(() => _local.Pass(10_000));
    }

    // A node that ends by its lease or a cleanup loses a future expiry that its key has given.
    private void AllowLapse(Action change)
    {
        var hasDateOfKey = _local.State.Member(Net, Node) is { ExpirySetBy.Kind: SetterKind.JoinKey };
        var nodeDate = NodeDate;
        change();
        if (hasDateOfKey && !Tables.HasNode(Node) && _end > _local.Clock) _end = nodeDate;
    }

    private void Lift()
    {
        if (!_local.Send(new LiftRemoval(Net, Plays.Pair(_admitted.Pair))).Results.Flag) return;
        _end = long.MaxValue;
        _hasLeft = false;
        Start();
    }

    // A removal follows only the node that was admitted. The new pair of a later node is like any other new pair.
    private void RotateKey(Actor self)
    {
        if (HasRemovals && Node != _admitted.Node) return;
        if (_local.Send(new RotateNodeKey(Node, Plays.Pair(++_lastPair)), self).IsOk) _pair = _lastPair;
    }

    private void Start()
    {
        // A key pair that no admitted node has had is a new one, which the key would let in.
        var wasAdmitted = !_admitted.Node.IsNobody;
        if (wasAdmitted && !Tables.HasNode(Node)) _pair = _admitted.Pair;
        var (pair, proof, wasMember) = (Plays.Pair(_pair), Plays.Secret(1).Mac, IsMember);
        _ = _local.Send(setting.Enrols ? new EnrolNode(pair, Net, 1, proof) : new RegisterNode(pair), Actor.ForKey(pair));
        if (!setting.Enrols) _ = _local.Send(new JoinWithKey(Node, Net, 1, proof), Actor.ForNode(Node, 0));

        // An enrolling key refuses a node that has left, until that node is gone.
        if (_end > _local.Clock && !(setting.Enrols && _hasLeft)) Assert.True(IsMember, "The machine is refused before its end.");
        if (wasAdmitted && !wasMember) _reached[!IsMember ? KeptOut : _end == long.MaxValue ? Returned : ReturnedEarly]++;
        if (IsMember) _admitted = (Node, _pair);
        if (!wasAdmitted) _end = Date;
    }

    public sealed record Setting(uint Version, bool Enrols, uint LeaseS, uint LifetimeS);
}
