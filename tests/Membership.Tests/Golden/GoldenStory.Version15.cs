using System.Net;
using static Membership.Tests.Golden.GoldenValues;

namespace Membership.Tests.Golden;

internal static partial class GoldenStory
{
    /// <summary>The entries after <see cref="Approval"/> that store a range, and leave machines with and without their enrolment steps.</summary>
    public static byte[][] Machines =>
    [
        Upgrade(15),
        Entry(
            14_000,
            Admin(63, new ServeMachines(new("address.number", IPNetwork.Parse("10.8.0.0/16"), IsChosen: true, HasSteps: true))),
            Admin(64, Permissive.JoinKey(Ops, 21, Verifier(6)) with { Enrols = true, Label = "läptops", ExternalId = "böb@corp" }),
            Admin(65, new EnrolNode(Key(48), Ops, 21, Verifier(6).Mac) { HostName = "Böb's Laptop" }),
            Admin(66, new EnrolNode(Key(49), Ops, 21, Verifier(6).Mac)),
            Admin(67, new FinishEnrolment(Ops, new(15), 21)),
            Admin(68, new ApproveMember(Ops, new(13))),
            Admin(69, new ClaimHostName(new(13), "desk.corp.example")),
            Admin(70, new RenameMember(Ops, new(13), "front-desk")),
            Admin(71, new SetAddressRange(IPNetwork.Parse("fd00:0:0:a::/64"))),
            Admin(72, new SetValue(Scope.Of(Ops, new(15)), "address.number", "fd00:0:0:a::1:0"))),
    ];
}
