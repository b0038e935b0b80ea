using System.Globalization;
using Membership.Cluster.Tests.Faults.Histories;
using Membership.Queries;
using Membership.State;

namespace Membership.Simulator.Actors;

/// <summary>Translates between the requests of a history and the embedded API.</summary>
internal static class Translation
{
    public static Mutation ToMutation(Request request, Keys keys)
    {
        var (network, node) = (new NetworkId((ushort)request.Network), new NodeId(request.Node));
        return request.Command switch
        {
            Command.Join => new JoinNetwork(node, network),
            Command.Leave => new LeaveNetwork(node, network),
            Command.Kick => new KickMember(network, node),
            Command.Promote => new PromoteMember(network, node),
            Command.Demote => new DemoteMember(network, node),
            Command.Transfer => new TransferOwnership(network, node),
            Command.SetTags => new SetMemberTags(network, node, [request.Value]),
            Command.SetDescription => new SetNetworkPolicy { Network = network, Description = request.Value },
            Command.SetMaxMembers => new SetNetworkPolicy { Network = network, MaxMembers = uint.Parse(request.Value, CultureInfo.InvariantCulture) },
            Command.RotateKey => new RotateNodeKey(node, keys.Next()),
            Command.Transaction => new RunTransaction([.. request.Steps.Select(step => new TransactionStep(ToMutation(step, keys)))])
            {
                Conditions = [.. request.Conditions.Select(one => one.IsMember ? Condition.Exists(Member(one.Node)) : Condition.Absent(Member(one.Node)))],
            },
            _ => throw new ArgumentOutOfRangeException(nameof(request), request, "Not a change."),
        };

        Scope Member(uint member) => Scope.Of(network, new(member));
    }

    public static Reply ToReply(Request request, Outcome outcome, string requestId) => outcome switch
    {
        { IsOk: true, Transaction: { } done } => new(ReplyKind.Done, $"ok: {string.Join(' ', request.Steps.Zip(done.Steps, ToText))}", requestId),
        { IsOk: true } => new(ReplyKind.Done, ToText(request, outcome.Results), requestId),

        // Transactions need a state version that a new cluster does not have at once.
        { Code: Code.UnknownCommand } => new(ReplyKind.NothingHappened, outcome.Code.ToName(), requestId),
        { Transaction.FailedStep: { } step } => new(ReplyKind.Refused, $"{outcome.Code.ToName()} at step {step}", requestId),
        { Transaction.FailedCondition: { } condition } => new(ReplyKind.Refused, $"{outcome.Code.ToName()} at condition {condition}", requestId),
        _ => new(ReplyKind.Refused, outcome.Code.ToName(), requestId),
    };

    public static Reply Read(Request request, MembershipState state)
    {
        var (viewer, network, node) = (new Viewer(state, Actor.Admin()), new NetworkId((ushort)request.Network), new NodeId(request.Node));
        return request.Command switch
        {
            Command.ListMembers => ToReply(viewer.ListNodes(network), page => string.Join(' ', page.Items.Select(ToText))),
            Command.GetRole => ToReply(viewer.GetMemberRole(network, node), answer => NetworkModel.NameOf(answer.Role)),
            Command.GetPolicy => ToReply(viewer.GetNetworkPolicy(network), policy => $"{policy.MaxMembers} '{policy.Description}'"),
            Command.GetKeyVersion => ToReply(viewer.GetNode(node), answer => $"{answer.KeyVersion}"),
            _ => throw new ArgumentOutOfRangeException(nameof(request), request, "Not a read."),
        };
    }

    private static Reply ToReply<T>(QueryResult<T> result, Func<T, string> toText)
        where T : class => result.Answer is { } answer ? new(ReplyKind.Done, toText(answer), null) : new(ReplyKind.Refused, result.Code.ToName(), null);

    private static string ToText(MemberAnswer member) => $"{member.Address.Node.Value}:{NetworkModel.NameOf(member.Role)}:{string.Join(',', member.Tags)}";

    private static string ToText(Request request, MutationResults results) => request.Command switch
    {
        Command.Join => NetworkModel.NameOf(results.Role),
        Command.RotateKey => $"{results.Number}",
        _ => "ok",
    };
}
