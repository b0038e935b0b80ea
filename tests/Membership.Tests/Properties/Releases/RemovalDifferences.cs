using Membership.State;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;

namespace Membership.Tests.Properties.Releases;

/// <summary>Recognizes the intended differences for a machine that returns with a join key that has admitted it.</summary>
internal static class RemovalDifferences
{
    public static bool RefusesRemoved(Difference d) => d.New is Code.JoinTokenInvalid && Absence.Of(d.Newest) is { IsRemoval: true } or { HasLeft: true };

    public static bool RefusesExpired(Difference d) => d.New is Code.JoinTokenInvalid && Absence.Of(d.Newest) is { HasExpired: true };

    public static bool KeepsExpiry(Difference d)
    {
        if (d.NewExpiry >= d.OldExpiry || Absence.Of(d.Newest) is not { } absence || d.Fact.Node != absence.Use.Node) return false;
        if (d.Fact.Aspect == Aspect.NodeExpiry) return d.NewExpiry == absence.NodeExpiry;
        return d.Fact.Aspect == Aspect.MemberExpiry && (d.NewExpiry == absence.MemberExpiry || d.NewExpiry == absence.NodeExpiry);
    }

    public static bool IsLifted(Difference d) => Returns(d) is { IsLifted: true } || IsLiftedByRise(d);

    /// <summary>An admission has ended the removal of the machine, which is a member now, or has left again without a removal.</summary>
    public static bool IsReadmitted(Difference d)
    {
        if (d.Old is not Code.JoinTokenInvalid) return false;
        if (Returns(d) is { } absence) return absence.Use.Admissions.Last().Node != absence.Node;
        if (d.Mutation is not EnrolNode request || d.Newest.Outcomes is not [{ Results.Flag: true }]) return false;
        return d.Newest.Earlier.Steps.Exists(step => step.Had<EnrolNode>(Code.Ok, one => one.Network == request.Network && one.PublicKey == request.PublicKey));
    }

    /// <summary>State version 11 remembered only the keys that the last node had spent.</summary>
    public static bool CoversEarlierKey(Difference d) => (RefusesRemoved(d) || RefusesExpired(d) || KeepsExpiry(d))
        && !KeyUse.Of(d.Released)!.Admissions.Any(earlier => earlier.IsSpent && earlier.Node == Absence.Of(d.Newest)!.Node);

    public static bool ForgetsLapse(Difference d) =>
        Returns(d) is { IsLapse: true } absence && (d.Old is Code.JoinTokenInvalid || d.OldExpiry == absence.Former.OfMembership);

    /// <summary>State version 11 copied the expiry of the node at the departure, and gave it to the next membership.</summary>
    public static bool KeepsExpiryOfNode(Difference d)
    {
        if (d.Fact.Aspect == Aspect.NodeExpiry) return KeepsExpiry(d);
        if (Returns(d) is not { } absence) return false;
        var copied = Math.Min(absence.Former.OfNode, absence.NodeExpiry);
        return d.Old is Code.JoinTokenInvalid ? copied <= d.Newest.After.ClusterTime : d.OldExpiry == copied;
    }

    /// <summary>Returns true when the new value is later than the old one, and is an expiry that a new member gets today.</summary>
    public static bool IsExpiryOfNewMember(Difference d)
    {
        var ofGuest = ImposedExpiries.Of(d.Newest.Before, d.Fact.Network, Sponsors.OfAdmission(d)).OfMembership;
        var latest = Math.Min(ofGuest, d.EndIn(KeyUse.Of(d.Newest)?.Key.MemberLifetimeS ?? 0));
        var absence = Absence.Of(d.Newest);
        if (d.NewExpiry <= d.OldExpiry || d.NewExpiry > Math.Min(latest, absence?.MemberExpiry ?? ExpiryTables.Never)) return false;
        return d.NewExpiry == latest || d.NewExpiry == absence?.MemberExpiry || d.NewExpiry == absence?.NodeExpiry;
    }

    // In state version 10, a key also refused a node that had only shown it. The rise drops this, if no node has used the key.
    private static bool IsLiftedByRise(Difference d) => d.Old is Code.JoinTokenInvalid && Absence.Of(d.Newest) is { Use: { Key.Used: 0 } use }
        && use.Admissions.All(shown => shown.Step.After.Version == StateVersions.Enrolment);

    /// <summary>Returns the absence of a machine that may return, if the earlier release refuses it or gives it an earlier expiry.</summary>
    private static Absence? Returns(Difference d)
    {
        if (Absence.Of(d.Newest) is not { IsBarred: false } absence) return null;
        if (d.Old is Code.JoinTokenInvalid) return absence;
        return d.Fact == new Fact(Aspect.MemberExpiry, absence.Use.Network, absence.Use.Node) && IsExpiryOfNewMember(d) ? absence : null;
    }
}
