using System.Collections.Immutable;
using System.Globalization;

namespace Membership.Cluster.Tests.Faults.Histories;

/// <summary>
/// A model of an open enterprise network, written from the command specification, not from the tested code: members in join order, roles, tags and
/// the policy.
/// </summary>
internal sealed class NetworkModel : ISequentialObject
{
    private const string Ok = "ok";
    private const string NotAMember = "not_a_member";

    private readonly ImmutableList<Member> _members;
    private readonly int _maxMembers;
    private readonly string _description;
    private readonly string _text;

    private NetworkModel(ImmutableList<Member> members, int maxMembers, string description)
    {
        (_members, _maxMembers, _description) = (members, maxMembers, description);
        _text = $"{Policy} {Members}";
    }

    private string Members => string.Join(' ', _members);

    private string Policy => string.Create(CultureInfo.InvariantCulture, $"{_maxMembers} '{_description}'");

    /// <summary>A newly created network.</summary>
    public static NetworkModel New(uint creator) => new([new(creator, Role.Owner, "")], 0, "");

    public (string Answer, ISequentialObject Next) Apply(Request request) => request.Command switch
    {
        Command.ListMembers => (Members, this),
        Command.GetPolicy => (Policy, this),
        Command.GetRole => (Find(request.Node) is { } member ? NameOf(member.Role) : NotAMember, this),
        Command.Join => Join(request.Node),
        Command.Leave => Leave(request.Node),
        Command.Transaction => Run(request),
        _ => Refuse(request) is { } refusal ? (refusal, this) : (Ok, Change(request)),
    };

    public bool Equals(ISequentialObject? other) => other is NetworkModel network && network._text == _text;

    public override bool Equals(object? obj) => Equals(obj as ISequentialObject);

    public override int GetHashCode() => _text.GetHashCode(StringComparison.Ordinal);

    public override string ToString() => _text;

    /// <summary>Returns a role's name in answers.</summary>
    public static string NameOf(Role role) => role switch
    {
        Role.Owner => "owner",
        Role.Admin => "admin",
        _ => "member",
    };

    // A rejection names its culprit, and leaves the network as it was before the first step.
    private (string Answer, ISequentialObject Next) Run(Request transaction)
    {
        var isViewer = transaction.Network != Workload.TokenNetwork || transaction.Actor == 0 || Find(transaction.Actor) is not null;
        foreach (var (index, (node, isMember)) in transaction.Conditions.Index())
        {
            if (!isViewer && transaction.Actor != node) return ($"not_authorized at condition {index}", this);
            if (Find(node) is not null != isMember) return ($"condition_failed at condition {index}", this);
        }

        ISequentialObject next = this;
        List<string> answers = [];
        foreach (var (index, step) in transaction.Steps.Index())
        {
            (var answer, next) = next.Apply(step);
            if (answer is not (Ok or "owner" or "member")) return ($"{answer} at step {index}", this);
            answers.Add(answer);
        }

        return ($"{Ok}: {string.Join(' ', answers)}", next);
    }

    private (string Answer, ISequentialObject Next) Join(uint node)
    {
        if (Find(node) is not null) return ("already_member", this);
        if (_maxMembers > 0 && _members.Count >= _maxMembers) return ("network_full", this);
        var role = _members.IsEmpty ? Role.Owner : Role.Member;
        return (NameOf(role), With(_members.Add(new(node, role, ""))));
    }

    private (string Answer, ISequentialObject Next) Leave(uint node) => Find(node) switch
    {
        null => (NotAMember, this),
        { Role: Role.Owner } => ("cannot_leave", this),
        var member => (Ok, With(_members.Remove(member))),
    };

    // The checks follow the order of the specification: first the permission, then the preconditions.
    private string? Refuse(Request request)
    {
        var actor = Find(request.Actor);
        if (request.Actor != 0 && actor is null) return NotAMember;
        var isForOwners = request.Command is Command.Promote or Command.Demote or Command.Transfer;
        if (actor is { Role: Role.Member } || (isForOwners && actor is { Role: Role.Admin })) return "role_required";
        if (request.Command == Command.SetDescription) return null;
        if (request.Command == Command.SetMaxMembers)
            return Limit(request) > 0 && Limit(request) < _members.Count ? "max_members_below_count" : null;
        return (request.Command, Find(request.Node)?.Role) switch
        {
            (_, null) => NotAMember,
            (Command.SetTags, _) => null,
            (Command.Transfer, Role.Owner) => "already_owner",
            (Command.Kick, Role.Owner) => "cannot_kick_owner",
            (_, Role.Owner) => "cannot_change_owner",
            (Command.Kick, Role.Admin) when actor is { Role: Role.Admin } => "cannot_kick_admin",
            (Command.Promote, Role.Admin) => "already_admin",
            (Command.Demote, Role.Member) => "already_plain_member",
            _ => null,
        };
    }

    private NetworkModel Change(Request request)
    {
        if (request.Command == Command.SetDescription) return new(_members, _maxMembers, request.Value);
        if (request.Command == Command.SetMaxMembers) return new(_members, Limit(request), _description);
        var target = Find(request.Node)!;
        return request.Command switch
        {
            Command.Kick => With(_members.Remove(target)),
            Command.Promote => With(_members.Replace(target, target with { Role = Role.Admin })),
            Command.Demote => With(_members.Replace(target, target with { Role = Role.Member })),
            Command.SetTags => With(_members.Replace(target, target with { Tags = request.Value })),
            Command.Transfer => With(_members.ConvertAll(member =>
                member == target ? member with { Role = Role.Owner } : member.Role == Role.Owner ? member with { Role = Role.Admin } : member)),
            _ => throw new ArgumentOutOfRangeException(nameof(request), request, "Not a request for a network."),
        };
    }

    private NetworkModel With(ImmutableList<Member> members) => new(members, _maxMembers, _description);

    private Member? Find(uint node) => _members.Find(member => member.Node == node);

    private static int Limit(Request request) => int.Parse(request.Value, CultureInfo.InvariantCulture);

    private sealed record Member(uint Node, Role Role, string Tags)
    {
        public override string ToString() => $"{Node}:{NameOf(Role)}:{Tags}";
    }
}
