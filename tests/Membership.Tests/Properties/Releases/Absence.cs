using Membership.State;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;

namespace Membership.Tests.Properties.Releases;

/// <summary>The time from the last departure of a machine until it shows a key that has admitted it.</summary>
/// <param name="Use">The step with the key.</param>
/// <param name="Departure">The step in which the membership has ended.</param>
/// <param name="Node">The node that was the member.</param>
internal sealed record Absence(KeyUse Use, Step Departure, NodeId Node)
{
    public bool IsLifted => Lift is not null;

    /// <summary>True when another caller has removed the machine, and no admin has lifted this.</summary>
    public bool IsRemoval => (!IsLifted && IsRemovalIn(Departure)) || (EndOfNode is { } end && IsRemovalIn(end));

    /// <summary>An enrolling key refuses a node that has left, as long as this node exists.</summary>
    public bool HasLeft => Use.Key.Enrols && !IsLifted && EndOfNode is null;

    /// <summary>True when the node has ended by its lease or by a cleanup.</summary>
    public bool IsLapse => EndOfNode is { } end && (end.Proposals.IsEmpty || IsCleanup(end));

    /// <summary>The imposed expiries at the departure.</summary>
    public ImposedExpiries Former => ImposedExpiries.Of(Departure.Before, Use.Network, Node);

    /// <summary>The expiry of the membership that still counts.</summary>
    public long MemberExpiry => IsLifted || IsCutShort ? ExpiryTables.Never : Former.OfMembership;

    /// <summary>The fixed expiry that the node had at its end.</summary>
    public long NodeExpiry => EndOfNode is { } end ? ImposedExpiries.OfNodeIn(end.Before, Node).Fixed : ExpiryTables.Never;

    public bool HasExpired => Math.Min(MemberExpiry, NodeExpiry) <= Use.Step.After.ClusterTime;

    public bool IsBarred => IsRemoval || HasLeft || HasExpired;

    private Step? Lift => From(Departure).LastOrDefault(step => step.Outcomes is [{ Results.Flag: true }]
        && step.Had<LiftRemoval>(Code.Ok, lift => lift.Network == Use.Network && lift.PublicKey == Names.Key(Use.Machine)));

    // A lift also undoes an earlier end of the node.
    private Step? EndOfNode =>
        From(Lift ?? Departure).FirstOrDefault(step => step.Before.AsAdmin().GetNode(Node).IsOk && !step.After.AsAdmin().GetNode(Node).IsOk);

    private bool IsCutShort => (Departure.Proposals.IsEmpty || IsCleanup(Departure)) && Former.OfMembership > Departure.After.ClusterTime
        && Departure.Before.Member(Use.Network, Node)!.ExpirySetBy is { Kind: SetterKind.JoinKey };

    /// <summary>Returns null for a step without a live key, for a member, and for a key that has never admitted the machine.</summary>
    public static Absence? Of(Step step)
    {
        if (KeyUse.Of(step) is not { } use || !use.Admissions.Any() || IsMember(use, step.Earlier)) return null;
        var departure = step.Earlier.Steps.FindLast(earlier => IsMember(use, earlier.Earlier))!;
        return new(use, departure, departure.Earlier.Names.Nodes[use.Machine]);
    }

    private static bool IsMember(KeyUse use, History history) =>
        history.Names.Node(use.Machine) is { } node && history.State.Member(use.Network, node) is not null;

    private static bool IsCleanup(Step step) => step.Had<DeregisterNode>(Code.Ok, request => request.AllowReturn);

    private bool IsRemovalIn(Step step) => step.Proposals is [var proposal] && proposal.Actor.Node != Node && !IsCleanup(step);

    private IEnumerable<Step> From(Step first) => Use.Step.Earlier.Steps.Skip(first.Earlier.Steps.Count);
}
