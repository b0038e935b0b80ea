using FsCheck;
using FsCheck.Fluent;
using Membership.State;
using Xunit;

namespace Membership.Tests.Properties;

/// <summary>A machine that has several join keys, and shows them in any order while an admin changes its membership.</summary>
internal sealed class MachineWithKeys(MachineWithKeys.Setting setting)
{
    private const int KeyCount = 4;
    private const string Replaced = "a key changes a member";
    private const string Declined = "a valid key is not applied";
    private const string AdmittedLater = "a key that was not applied admits the machine later";
    private const string KeptOut = "a used key refuses a kicked machine";

    private static readonly NetworkId Net = new(1);
    private static readonly NetworkId Other = new(2);

    private readonly LocalState _local = new(version: setting.Version);
    private readonly Dictionary<string, int> _reached = new() { [Replaced] = 0, [Declined] = 0, [AdmittedLater] = 0, [KeptOut] = 0 };
    private readonly HashSet<uint> _used = [];
    private readonly HashSet<(NodeId, uint)> _usedByNode = [];
    private readonly HashSet<uint> _declined = [];
    private readonly HashSet<uint> _barred = [];

    // True when an admin has set the tags or the expiry of the present membership.
    private bool _isAdjusted;

    // The last expiry that an admin has set. Since state version 13, it also applies to later memberships.
    private long _adminDate;

    public enum Act { Show, Wait, Kick, Leave, Promote, JoinOther, LeaveOther, MemberDate, Tag, Snapshot, KickAndLift }

    public static Gen<Setting> Settings { get; } = (
        from uses in Gen.Elements(0u, 1u, 2u)
        from tag in Gen.Elements("", "ci", "prod")
        from lifetime in Gen.Elements(0u, 0u, 50u, 3_600u)
        from lease in Gen.Elements(0u, 0u, 60u)
        select new Key(uses, tag, lifetime, lease)).ArrayOf(KeyCount).Zip(Plays.Versions, (keys, version) => new Setting(version, keys));

    public static Gen<(Act, uint)> Moves { get; } =
        Gen.Frequency((1, Gen.Constant(Act.Show)), (2, Gen.Elements(Enum.GetValues<Act>()))).Zip(Gen.Choose(1, KeyCount).Select(id => (uint)id));

    public IEnumerable<(string, int)> HardCases => _reached.Select(pair => ($"version {setting.Version}: {pair.Key}", pair.Value));

    private bool HasFormerRules => setting.Version < StateVersions.Guests;

    private Tables Tables => _local.State.Tables;

    private NodeId Node => Tables.KeyHolders.TryGetValue(Plays.Pair(2), out var holder) ? holder.Node : new(1000);

    private Terms? Present => Tables.TryGetMember(Net, Node, out var member)
        ? new(string.Join(',', member.Tags), Tables.Ends.OwnEndOf(Net, Node), Lease)
        : null;

    private uint Lease => Tables.Ends.Nodes.TryGetValue(Node, out var end) ? end.LifetimeS : 0;

    public void Play((Act Act, uint Key)[] moves)
    {
        _local.Register(1);
        _local.Change(Permissive.Network(new(1), "net", enterprise: true), Permissive.Network(new(1), "other"));
        _local.Change(setting.Keys.Select((key, i) => Permissive.JoinKey(Net, (uint)i + 1, Plays.Secret(i + 1)) with
        {
            Enrols = true, Uses = key.Uses, Tags = key.Tag == "" ? [] : [key.Tag], MemberLifetimeS = key.LifetimeS, NodeLifetimeS = key.LeaseS,
        }));
        foreach (var (act, key) in moves)
        {
            if (act == Act.Show) Show(key);
            if (act == Act.Wait) _local.Pass(20_000);
            if (act == Act.Kick && _local.Send(new KickMember(Net, Node)).IsOk) _barred.UnionWith(KeysOfRemoval());
            if (act == Act.Leave) _ = _local.Send(new LeaveNetwork(Node, Net), Actor.ForNode(Node, 0));
            if (act == Act.Promote) _ = _local.Send(new PromoteMember(Net, Node));
            if (act == Act.JoinOther) _ = _local.Send(new JoinNetwork(Node, Other));
            if (act == Act.LeaveOther) _ = _local.Send(new LeaveNetwork(Node, Other));
            if (act == Act.MemberDate && _local.Send(new SetMemberExpiry(Net, Node, TimeSpan.FromSeconds(70))).IsOk)
                (_isAdjusted, _adminDate) = (true, Present!.End);
            if (act == Act.Tag) _isAdjusted |= _local.Send(new AddMemberTags(Net, Node, ["db"])).IsOk;
            if (act == Act.Snapshot) _local.Restart();
            if (act == Act.KickAndLift && !HasFormerRules) KickAndLift(_declined.FirstOrDefault(key));
        }

        Assert.Empty(Invariants.Check(_local.State));
    }

    private void Show(uint id)
    {
        var (key, before, lease, uses) = (setting.Keys[id - 1], Present, Lease, UsesOf(id));
        var (isManager, hasOther) = (Tables.TryGetMember(Net, Node, out var member) && member.Role != Role.Member, Tables.HasMember(Other, Node));
        var outcome = _local.Send(new EnrolNode(Plays.Pair(2), Net, id, Plays.Secret((int)id).Mac), Actor.ForKey(Plays.Pair(2)));
        var (isNew, isApplied, isSpent) = (!_used.Contains(id), outcome.Results.Network.IsBackbone, UsesOf(id) != uses);

        if (isNew) Assert.True(outcome.IsOk, "A key that has not admitted the machine refuses it.");
        if (_barred.Contains(id)) Assert.False(isSpent, "A key undoes a kick.");
        if (_barred.Contains(id) && !outcome.IsOk) _reached[KeptOut]++;
        if (!outcome.IsOk) return;
        if (before is null) NoteAdmission();
        if (setting.Version >= StateVersions.KeptExpiries && Present!.End == _adminDate) _isAdjusted = true;
        if (hasOther) Assert.Equal(lease, Lease);
        if (isManager) Assert.Equal((before!.End, lease), (Present!.End, Lease));
        if (!isSpent) Assert.Equal(before!.End, Present!.End);

        // Today a key that has not taken effect wholly is tried again without a use, and a key can replace some of its terms.
        if (!isSpent && (isNew || HasFormerRules)) Assert.Equal(before, Present);
        if (before is not null && isSpent && !isApplied) Assert.True(!HasFormerRules && before != Present, "A key that has changed nothing has lost a use.");
        if (isNew && isApplied)
        {
            Assert.True(isSpent, "A key has taken effect without a use.");
            var leavesTags = key.Tag.Length == 0 && setting.Version >= StateVersions.KnownMachines;
            Assert.Equal(
                new(leavesTags ? before?.Tags ?? "" : key.Tag, key.LifetimeS == 0 ? ExpiryTables.Never : _local.Clock + (key.LifetimeS * 1000L), key.LeaseS),
                Present);
        }

        var keepsGuestTags = key.Tag.Length == 0 && before is { Tags.Length: > 0, End: not ExpiryTables.Never }
            && setting.Version >= StateVersions.KnownMachines;
        var mayKeepTerms = isManager || hasOther || keepsGuestTags || (_isAdjusted && !HasFormerRules);
        if (isNew && !isApplied) Assert.True(mayKeepTerms, "A new key is not applied to an ordinary member.");
        if (isSpent) Assert.True(_usedByNode.Add((Node, id)), "A key takes effect twice for one node.");
        if (isSpent || !HasFormerRules) _used.Add(id);
        if (isSpent && before is not null && before != Present) _reached[Replaced]++;
        if (isSpent && before is null && _declined.Contains(id)) _reached[AdmittedLater]++;
        if (isNew && !isSpent && _declined.Add(id)) _reached[Declined]++;
    }

    // State version 11 remembers only the keys of the present node.
    private IEnumerable<uint> KeysOfRemoval() => _used.Where(id => !HasFormerRules || _usedByNode.Contains((Node, id)));

    private void KickAndLift(uint nextKey)
    {
        _ = _local.Send(new KickMember(Net, Node));
        if (!_local.Send(new LiftRemoval(Net, Plays.Pair(2))).Results.Flag) return;
        _barred.Clear();
        _usedByNode.Clear();
        Show(nextKey);
    }

    private void NoteAdmission()
    {
        _isAdjusted = false;

        // Readmission ends a kick. In state version 11, the old keys still reject this node, but the machine's next node may use them.
        _barred.ExceptWith(KeysOfRemoval());
    }

    private uint? UsesOf(uint id) => Tables.Joins.Keys.TryGetValue(new(Net, id), out var key) ? key.Used : null;

    public sealed record Key(uint Uses, string Tag, uint LifetimeS, uint LeaseS);

    public sealed record Setting(uint Version, Key[] Keys)
    {
        public override string ToString() => $"version {Version}\n{string.Join<Key>('\n', Keys)}";
    }

    private sealed record Terms(string Tags, long End, uint LeaseS);
}
