using FsCheck;
using FsCheck.Fluent;
using Membership.Queries;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;

namespace Membership.Tests.Properties.Releases;

/// <summary>Picks the nodes, callers and join keys of one network for the next routine.</summary>
internal sealed class Staff(History history, string network)
{
    public string Network => network;

    /// <summary>A number that no earlier routine has used in a name, a token or the id of a key.</summary>
    public uint Serial => (uint)history.Steps.Count;

    /// <summary>The id of a second key. A routine with two keys has more than two steps, so the next routine has a higher serial.</summary>
    public uint SecondSerial => Serial + 1;

    public string NewNode => $"n{Serial}";

    public string Owner => Members(Role.Owner).FirstOrDefault(NewNode);

    public Gen<string> Member => OneOf(Members(Role.Owner, Role.Admin, Role.Member));

    public Gen<string> PlainMember => OneOf(Members(Role.Member));

    public Gen<string> OwnerOrAdmin => OneOf(Members(Role.Owner, Role.Admin));

    public IEnumerable<string> Admins => Members(Role.Admin);

    /// <summary>A caller that may manage the members.</summary>
    public Gen<string> Manager => Gen.OneOf(OwnerOrAdmin, Gen.Elements(Request.Admin, HasAdminToken ? AdminToken : Request.Admin));

    public string AdminToken => $"{Senders.NetworkAdmin} {network}";

    public IEnumerable<JoinKeyAnswer> Keys => history.State.AsAdmin().ListJoinKeys(Id).Answer!;

    /// <summary>The latest request with a join key of each machine that has sent one. A machine repeats this request at each start.</summary>
    public IEnumerable<(string Node, Request Start)> Machines => history.Steps.Reverse()
        .Where(step => step.Had<EnrolNode>(Code.Ok, sent => sent.Network == Id) || step.Had<JoinWithKey>(Code.Ok, sent => sent.Network == Id))
        .Select(step => (Request)step.Command)
        .Select(request => (Node: request.NewName ?? request.Sender, request))
        .DistinctBy(machine => machine.Node);

    private NetworkId Id => history.Names.Networks[network];

    private bool HasAdminToken => new CredentialRecords(history.State).AdminToken(Id) is not null;

    private IEnumerable<string> Members(params Role[] roles) =>
        history.State.Members(Id).Where(member => roles.Contains(member.Role)).Select(member => history.Names.Of(member.Address.Node));

    // A history leaves out a request about an unknown node.
    private Gen<string> OneOf(IEnumerable<string> nodes) => Gen.Elements(nodes.DefaultIfEmpty(NewNode));
}
