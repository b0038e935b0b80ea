using System.Net;

namespace Membership.Tests.Scenarios;

// The commands since state version 15.
internal sealed partial class MutationParser
{
    private Mutation ParseOfMachines(MutationKind kind, Arguments a) => kind switch
    {
        MutationKind.SetAddressRange => new SetAddressRange(Range(a), a.Named("value_name")),
        MutationKind.ApproveMember => new ApproveMember(Network(a), Node(a), Claimed(a)),
        MutationKind.RenameMember => new RenameMember(Network(a), Node(a), a.Next("the name"), Claimed(a)),
        MutationKind.ClaimHostName => new ClaimHostName(Node(a), a.Next("the host name")),
        MutationKind.FinishEnrolment => new FinishEnrolment(Network(a), Node(a), KeyId(a)),
        MutationKind.ServeMachines => new ServeMachines(new(a.Named("value_name") ?? "address.number", Range(a), !a.Flag("undecided"), a.Flag("steps"))),
        _ => throw new ScenarioException($"the scenarios do not know {kind} yet: add it here"),
    };

    private static IPNetwork? Range(Arguments a) => a.Next("the range") switch
    {
        "none" => null,
        var text => IPNetwork.TryParse(text, out var range) ? range : throw new ScenarioException($"'{text}' is not a range: write 10.8.0.0/16 or none"),
    };
}
