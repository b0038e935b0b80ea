using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Numerics;
using System.Text;

namespace Membership.Tests.Model;

// The address range, and the members' numbers in it. The model parses addresses with the runtime, which the state machine must not do.
// Source: reference/machines.md.
internal sealed partial class MembershipModel
{
    private IPNetwork? Range => Hosts?.Range;

    private uint LastNumber => Range is { } range ? (uint)(BigInteger.Min(SizeOf(range), 1L << 32) - 2) : 0;

    private (ushort Network, string Name) AddressPool => (0, Hosts!.ValueName);

    /// <summary>The numbers of all members, usable or not, including those of the leftovers of deleted networks.</summary>
    private List<(uint Number, uint Node, ushort Network)> Numbers =>
    [
        .. from value in Values
           where IsAddress(value.Scope, value.Name) && NumberOf(value) is not null
           select (NumberOf(value)!.Value, value.Scope.Node!.Value.Value, value.Scope.Network!.Value.Value),
    ];

    private bool IsAddress(Scope scope, string name) => Range is not null && name == Hosts!.ValueName && scope is (not null, not null);

    private bool IsUsable(uint? number) => number >= 1 && number <= LastNumber;

    private uint? AddressOf(ushort network, uint node) =>
        Value(Scope.Of(new(network), new(node)), Hosts!.ValueName) is { } value && IsUsable(NumberOf(value)) ? NumberOf(value) : null;

    private Code SetRange(SetAddressRange m)
    {
        if (m.ValueName is not null && !IsValueName(m.ValueName)) return Code.InvalidArgument;
        if (!IsAdmin) return Code.AdminRequired;
        var valueName = m.ValueName ?? Hosts?.ValueName ?? "address.number";
        if (valueName != Hosts?.ValueName && Numbers is not []) return Code.ValueNameInUse;

        var (restore, former, addressed) = (Save(), Range, Numbers.Count(held => IsUsable(held.Number) && IsLive(held)));
        StoreRange(m.Range, valueName);
        var beyond = Numbers.Where(held => held.Number > LastNumber && Network(new(held.Network)) is not null).Order().ToList();
        if (beyond.Exists(held => GiveAddress(Network(new(held.Network))!, held.Node) != Code.Ok))
        {
            restore();
            return Code.RangeFull;
        }

        var movesAll = former is { } old && !old.BaseAddress.Equals(Range?.BaseAddress);
        _results = new(Number: (uint)(movesAll ? addressed : beyond.Count(IsLive)));
        return Code.Ok;

        bool IsLive((uint Number, uint Node, ushort Network) held) => Network(new(held.Network))?.Member(held.Node) is { } member && !IsExpired(member);
    }

    private void StoreRange(IPNetwork? range, string valueName)
    {
        if (Hosts is { IsChosen: true } && (Hosts.Range, Hosts.ValueName) == (range, valueName)) return;
        var isFirst = Range is null && range is not null;
        if (range is not null) MakeUnique(valueName);
        Hosts = new(valueName) { Range = range, IsChosen = true, HasSteps = Hosts is { HasSteps: true } };
        Own("address_range.set", ("range", range is { } some ? TextOf(some) : "none"), ("value_name", valueName));
        if (!isFirst) return;

        if (Numbers is not [])
        {
            Pools = Pools.SetItem(AddressPool, new(Numbers.Select(held => held.Number).Where(number => IsUsable(number)).DefaultIfEmpty().Max(), []));
            return;
        }

        // An owner often stands for a person or a service.
        var present = Networks.SelectMany(network => network.Members, (network, member) => (network, member))
            .Where(one => one.member.Role != Role.Owner && !IsIsolated(one.network, one.member));
        foreach (var (network, member) in present.OrderBy(one => one.member.JoinRevision)) GiveAddress(network, member.Node);
    }

    /// <summary>Of two equal values, the one in the lower scope stays.</summary>
    private void MakeUnique(string name)
    {
        var rules = Declarations.Find(declaration => declaration.Name == name) ?? new(name) { Readers = ValueAccess.Peers, Scopes = ScopeKinds.Member };
        if (rules.Unique) return;
        SetRules(rules with { Unique = true });

        var existing = Values.Where(value => value.Name == name).OrderBy(value => (value.Scope.Network?.Value, value.Scope.Node?.Value)).ToList();
        foreach (var value in existing.Where((value, at) => existing.Take(at).Any(earlier => Collide(earlier, value))))
        {
            Values.Remove(value);
            Own("value.removed", [.. AttributesOf(value)]);
        }
    }

    private Code GiveAddress(ModelNetwork network, uint node, uint first = 1, uint last = uint.MaxValue)
    {
        if (AddressOf(network.Id, node) is not null) return Code.Ok;
        if (ChooseAddress(network, node, Math.Max(1, first), Math.Min(last, LastNumber)) is not { } number) return Code.RangeFull;

        var isOwn = Numbers.Exists(held => (held.Number, held.Node) == (number, node));
        var stored = Store(Scope.Of(new(network.Id), new(node)), Hosts!.ValueName, number.ToString(CultureInfo.InvariantCulture), "allocate_value");
        if (stored == Code.Ok && !isOwn) NoteAllocation(AddressPool, number);
        return stored;
    }

    /// <summary>Prefers a number that is unique in the registry to a shared one, and among either kind the machine's oldest own one.</summary>
    private uint? ChooseAddress(ModelNetwork network, uint node, uint first, uint last)
    {
        if (first > last) return null;
        var all = Numbers;
        var own = all.Where(held => held.Node == node && held.Number >= first && held.Number <= last)
            .OrderBy(held => Network(new(held.Network))?.Member(node)!.JoinRevision ?? LeftoverOf(held.Network, node)!.JoinRevision)
            .Select(held => (uint?)held.Number).ToList();
        var pool = Pools.GetValueOrDefault(AddressPool);
        var ownNetworks = Networks.Where(other => other.Member(node) is not null).Select(other => other.Id).ToList();
        return own.Find(number => all.TrueForAll(held => held.Number != number || held.Node == node))
            ?? NextFree(pool, first, last, number => all.Exists(held => held.Number == number))
            ?? own.Find(number => !all.Exists(held => (held.Number, held.Network) == (number, network.Id)))
            ?? NextFree(pool is null ? null : pool with { Released = [] }, first, last, IsTakenInOwnNetworks);

        bool IsTakenInOwnNetworks(uint number) => all.Exists(held => held.Number == number && ownNetworks.Contains(held.Network));
    }

    private Code AllocateAddress(AllocateValue m)
    {
        var (network, node) = (Network(m.Scope.Network!.Value)!, m.Scope.Node!.Value.Value);
        var existed = AddressOf(network.Id, node) is not null;
        if (GiveAddress(network, node, m.First, m.Last) is not Code.Ok and var refusal) return refusal;
        _results = new(Number: AddressOf(network.Id, node)!.Value, Flag: existed);
        return Code.Ok;
    }

    private Code SetAddress(SetValue m)
    {
        var (network, node) = (Network(m.Scope.Network!.Value)!, m.Scope.Node!.Value.Value);
        if (ReadAddress(m.Content) is not { } number || !IsUsable(number)) return Code.ValueInvalid;
        if (number == AddressOf(network.Id, node)) return Code.Ok;

        // Any member of this network would see the number twice if one of its networks has it for another node.
        var inSight = Networks.Where(other => network.Members.Exists(member => other.Member(member.Node) is not null)).Select(other => other.Id).ToList();
        if (Numbers.Exists(held => held.Number == number && held.Node != node && inSight.Contains(held.Network))) return Code.ValueTaken;
        return Store(m.Scope, m.Name, number.ToString(CultureInfo.InvariantCulture), "set_value");
    }

    private uint? ReadAddress(ValueContent content)
    {
        var text = Encoding.UTF8.GetString(content.Bytes.Span);
        if (NumberOf(text) is { } number) return number;
        if (!IPAddress.TryParse(text, out var address) || address.AddressFamily != Range!.Value.BaseAddress.AddressFamily) return null;

        // The runtime also accepts abbreviations, octal numbers, zones and brackets.
        var isPlain = address.AddressFamily == AddressFamily.InterNetwork ? text == $"{address}" : text.All(c => c == ':' || char.IsAsciiHexDigit(c));
        var offset = ValueOf(address) - ValueOf(Range.Value.BaseAddress);
        return isPlain && offset >= 0 && offset <= uint.MaxValue ? (uint)offset : null;
    }

    private static bool IsUsable(IPNetwork? range) => range is not { } some || SizeOf(some) >= 4;

    private static BigInteger SizeOf(IPNetwork range) => BigInteger.One << ((range.BaseAddress.GetAddressBytes().Length * 8) - range.PrefixLength);

    private static BigInteger ValueOf(IPAddress address) => new(address.GetAddressBytes(), isUnsigned: true, isBigEndian: true);

    // Events don't abbreviate IPv6.
    private static string TextOf(IPNetwork range) => range.BaseAddress.AddressFamily == AddressFamily.InterNetwork
        ? $"{range}"
        : $"{string.Join(':', range.BaseAddress.GetAddressBytes().Chunk(2).Select(group => $"{(group[0] << 8) | group[1]:x}"))}/{range.PrefixLength}";
}
