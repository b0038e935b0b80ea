using System.Collections.Immutable;

namespace Membership.Tests.Model;

// The commands for values and for single tags.
internal sealed partial class MutationGenerator
{
    private static readonly string[] ValueNames = ["a", "a", "a", "b", "b", "c/d:e", "._-0"];

    private static readonly string[] OddValueNames = ["", "A", "a b", "ä", new('v', 128), new('v', 129)];

    private (Actor, Mutation) OfVersion5() => _chance.Weighted([3, 2, 5, 11, 3, _isInTransaction ? 0 : 12]) switch
    {
        0 => MemberCommand((network, target, node) => new AddMemberTags(network, target, _chance.Percent(25) ? ManyTags() : AnyTags(), node)),
        1 => MemberCommand((network, target, node) => new RemoveMemberTags(network, target, AnyTags(), node)),
        2 => (AdminMostly(), new DeclareValue(AnyDeclaration())),
        3 => ValueCommand(AnyValue(25), (scope, name) => new SetValue(scope, name, AnyContent()) { Verdict = Verdict(Code.ValueInvalid) }),
        4 => ValueCommand(AnyValue(65), (scope, name) => new RemoveValue(scope, name)),
        _ => Transaction(),
    };

    private ImmutableArray<string> ManyTags() => [.. Enumerable.Range(_chance.Between(0, 2), _chance.Between(9, 10)).Select(number => $"t{number}")];

    private (Actor, Mutation) ValueCommand((Scope Scope, string Name) value, Func<Scope, string, Mutation> command) =>
        (_chance.Percent(_model.RulesOf(value.Name).Writers == ValueAccess.Admins ? 85 : 30) ? Actor.Admin() : HolderOf(value.Scope),
            command(value.Scope, value.Name));

    /// <summary>Returns an actor that usually holds the values of this scope, or has held them.</summary>
    private Actor HolderOf(Scope scope) => scope switch
    {
        { Node: { } node } when _chance.Percent(scope.Network is null ? 80 : 40) => AsNode(node),
        { Network: { } network } => ManagerOf(network),
        _ => AnyActor(),
    };

    private ValueDeclaration AnyDeclaration() => _chance.Percent(12) ? new(AnyValueName()) : new(AnyValueName())
    {
        Unique = _chance.Percent(45),
        Readers = _chance.Pick(ValueAccess.Admins, ValueAccess.Holder, ValueAccess.Viewers, ValueAccess.Viewers),
        Writers = _chance.Percent(3) ? ValueAccess.Viewers : _chance.Pick(ValueAccess.Admins, ValueAccess.Holder, ValueAccess.Holder),
        MaxBytes = _chance.Percent(75) ? 0 : _chance.Pick<uint>(1, 4, 16, 17, uint.MaxValue),
        Quiet = _chance.Percent(15),
    };

    private (Scope Scope, string Name) AnyValue(int percentExisting) =>
        _model.Values.Count > 0 && _chance.Percent(percentExisting) && _chance.Pick(_model.Values) is var held
            ? (held.Scope, _chance.Percent(70) ? held.Name : AnyValueName())
            : (AnyScope(), AnyValueName());

    private string AnyValueName() => _chance.Pick(_chance.Percent(94) ? ValueNames : OddValueNames);

    private Scope AnyScope() => _chance.Between(0, 9) switch
    {
        0 => Scope.Cluster,
        < 4 => AnyNode(),
        < 6 => AnyNetwork(),
        _ => MemberScope(AnyNetwork()),
    };

    private Scope MemberScope(NetworkId network) => Scope.Of(network, MemberOf(network, 85));

    private ValueContent AnyContent() => new(
        _chance.Percent(2) ? (ValueKind)9 : _chance.Pick(ValueKind.Text, ValueKind.Text, ValueKind.Text, ValueKind.Bytes, ValueKind.Json),
        Enumerable.Repeat(_chance.Percent(4) ? (byte)0xFF : _chance.Pick<byte>(49, 49, 50), _chance.Percent(75) ? 1 : _chance.Pick(0, 4, 5, 16, 17)).ToArray());
}
