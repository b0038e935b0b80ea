using Membership.Events;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;

namespace Membership.Tests.Properties.Releases;

/// <summary>Finds the member behind a request, a token or an admission in the requests of a history. Node 0 stands for an admin.</summary>
internal static class Sponsors
{
    /// <summary>Returns the sender, or the node that has set the admin token with which the request was sent.</summary>
    public static NodeId OfRequest(Step step) => step.Proposals switch
    {
        [{ Actor: { Kind: ActorKind.NetworkAdmin } token }] => OfLast<SetNetworkAdminToken>(step, token.Network),
        [var proposal] => proposal.Actor.Node,
        _ => default,
    };

    /// <summary>Returns the member whose invite, approval, join token or join key admits the node of the fact.</summary>
    public static NodeId OfAdmission(Difference d) => d.Mutation switch
    {
        RespondInvite request when request.Node == d.Fact.Node => d.Newest.Before.Inbox(request.Node).Single(one => one.Network == request.Network).Inviter,
        DecideJoinRequest request when request.Target == d.Fact.Node => OfRequest(d.Newest),
        JoinNetwork { Proof: not null } request when request.Node == d.Fact.Node => OfLast<SetJoinRule>(d.Newest, request.Network),
        JoinWithKey request when request.Node == d.Fact.Node => OfRequest(CreationOf(d.Newest, request.KeyId)!),
        _ => default,
    };

    /// <summary>Returns the node that has set the token of the fact, or the admin token that has created the join key of the fact.</summary>
    public static NodeId OfToken(Difference d) => d.Fact.Aspect switch
    {
        Aspect.AdminToken => OfLast<SetNetworkAdminToken>(d.Newest, d.Fact.Network),
        Aspect.JoinToken => OfLast<SetJoinRule>(d.Newest, d.Fact.Network),
        Aspect.JoinKey or Aspect.UsesLeft when CreationOf(d.Newest, d.Fact.Key) is { Proposals: [{ Actor.Kind: ActorKind.NetworkAdmin }] } creation =>
            OfRequest(creation),
        _ => default,
    };

    private static Step? CreationOf(Step later, uint key) => later.Earlier.Steps.FindLast(step => step.Emitted<JoinKeyCreated>().Any(one => one.KeyId == key));

    private static NodeId OfLast<T>(Step later, NetworkId network)
        where T : Mutation =>
        later.Earlier.Steps.FindLast(step => step.Had<T>(Code.Ok, request => request.Subject.Network == network)) is { } last ? OfRequest(last) : default;
}
