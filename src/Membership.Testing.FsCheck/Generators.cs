using FsCheck.Fluent;

namespace Membership.Testing.FsCheck;

/// <summary>The generator of each mutation, with its usual weight. A test fails when a kind of mutation has no row.</summary>
internal static class Generators
{
    public static IReadOnlyList<(MutationKind Kind, int Weight, Generator Generate)> Rows { get; } =
    [
        (MutationKind.RegisterNode, 3, NodeGenerators.Register),
        (MutationKind.DeregisterNode, 3, NodeGenerators.Deregister),
        (MutationKind.RotateNodeKey, 1, NodeGenerators.RotateKey),
        (MutationKind.SetExternalId, 3, NodeGenerators.SetExternalId),
        (MutationKind.SetTaskExec, 1, NodeGenerators.SetTaskExec),
        (MutationKind.CreateNetwork, 4, NetworkGenerators.Create),
        (MutationKind.DeleteNetwork, 2, NetworkGenerators.Delete),
        (MutationKind.RenameNetwork, 2, NetworkGenerators.Rename),
        (MutationKind.SetNetworkEnterprise, 1, NetworkGenerators.SetEnterprise),
        (MutationKind.SetJoinRule, 2, NetworkGenerators.SetJoinRule),
        (MutationKind.SetNetworkAdminToken, 1, NetworkGenerators.SetAdminToken),
        (MutationKind.SetNetworkPolicy, 8, NetworkGenerators.SetPolicy),
        (MutationKind.SetExprPolicy, 1, NetworkGenerators.SetExprPolicy),
        (MutationKind.SetRbacPreassignments, 2, NetworkGenerators.PreAssign),
        (MutationKind.JoinNetwork, 10, MemberGenerators.Join),
        (MutationKind.LeaveNetwork, 4, MemberGenerators.Leave),
        (MutationKind.KickMember, 4, MemberGenerators.Kick),
        (MutationKind.PromoteMember, 4, MemberGenerators.Promote),
        (MutationKind.DemoteMember, 4, MemberGenerators.Demote),
        (MutationKind.TransferOwnership, 3, MemberGenerators.Transfer),
        (MutationKind.SetMember, 3, MemberGenerators.SetMember),
        (MutationKind.SetMemberTags, 2, MemberGenerators.SetTags),
        (MutationKind.AddMemberTags, 2, MemberGenerators.AddTags),
        (MutationKind.RemoveMemberTags, 1, MemberGenerators.RemoveTags),
        (MutationKind.SetPeerRules, 2, PeerGenerators.SetRules),
        (MutationKind.SetMemberSuspended, 2, PeerGenerators.SuspendMember),
        (MutationKind.SetNodeSuspended, 1, PeerGenerators.SuspendNode),
        (MutationKind.InviteToNetwork, 9, InviteGenerators.Invite),
        (MutationKind.RespondInvite, 9, InviteGenerators.Respond),
        (MutationKind.RevokeInvite, 2, InviteGenerators.Revoke),
        (MutationKind.CreateJoinKey, 3, JoinGenerators.CreateKey),
        (MutationKind.RevokeJoinKey, 2, JoinGenerators.RevokeKey),
        (MutationKind.JoinWithKey, 3, JoinGenerators.UseKey),
        (MutationKind.EnrolNode, 3, JoinGenerators.Enrol),
        (MutationKind.LiftRemoval, 2, JoinGenerators.LiftRemoval),
        (MutationKind.RequestJoin, 3, JoinGenerators.Ask),
        (MutationKind.DecideJoinRequest, 3, JoinGenerators.Decide),
        (MutationKind.WithdrawJoinRequest, 2, JoinGenerators.Withdraw),
        (MutationKind.ApproveMember, 1, MachineGenerators.Approve),
        (MutationKind.RenameMember, 2, MachineGenerators.Rename),
        (MutationKind.SetAddressRange, 1, MachineGenerators.SetRange),
        (MutationKind.ClaimHostName, 1, MachineGenerators.Claim),
        (MutationKind.FinishEnrolment, 1, MachineGenerators.Finish),
        (MutationKind.ServeMachines, 1, MachineGenerators.Serve),
        (MutationKind.SetMemberExpiry, 2, ExpiryGenerators.SetMemberExpiry),
        (MutationKind.SetNodeExpiry, 1, ExpiryGenerators.SetNodeExpiry),
        (MutationKind.SetNodeEphemeral, 1, ExpiryGenerators.SetEphemeral),
        (MutationKind.RenewNode, 1, ExpiryGenerators.Renew),
        (MutationKind.DeclareValue, 2, ValueGenerators.Declare),
        (MutationKind.SetValue, 11, ValueGenerators.Set),
        (MutationKind.AllocateValue, 3, ValueGenerators.Allocate),
        (MutationKind.RemoveValue, 2, ValueGenerators.Remove),
        (MutationKind.RunTransaction, 20, TransactionGenerator.Transaction),
        (MutationKind.CorrectClusterTime, 1, ClockGenerators.Correct),
        (MutationKind.RotateSigningKey, 1, pick => Picker.Mostly.SelectMany(keeps => pick.Send(Request.RotateSigningKey(!keeps)))),
    ];

    /// <summary>All generators with their usual weights.</summary>
    public static (int Weight, Generator Generate)[] Weighted { get; } = [.. Rows.Select(row => (row.Weight, row.Generate))];

    /// <summary>Generates any mutation.</summary>
    public static Generator Any { get; } = Mix(Weighted);

    public static Generator Mix((int Weight, Generator Generate)[] rows)
    {
        Generator[] lots = [.. rows.SelectMany(row => Enumerable.Repeat(row.Generate, row.Weight))];
        return pick => Gen.Choose(0, lots.Length - 1).SelectMany(lot => lots[lot](pick));
    }
}
