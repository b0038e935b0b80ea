namespace Membership.State;

/// <summary>The use of a limit that all callers of a group share. When this quota is full, the state rejects callers that have taken none of it.</summary>
/// <param name="Name">
/// The quota: <c>caller_outcomes</c>, <c>admin_outcomes</c>, <c>new_node_outcomes</c>, <c>sessions</c>, <c>values</c>, <c>declarations</c>, <c>nodes</c> or
/// <c>networks</c>.
/// </param>
/// <param name="Percent">The percentage of the quota in use. It can exceed 100.</param>
public readonly record struct RoomUse(string Name, int Percent)
{
    internal const string OfCallers = "caller_outcomes";
    internal const string OfAdmins = "admin_outcomes";
    internal const string OfNewNodes = "new_node_outcomes";
    internal const string OfSessions = "sessions";

    /// <summary>Returns the fullest room of a state. The size of the state is reported by itself.</summary>
    internal static RoomUse Fullest(in Tables t, in StateHeader header, Limits limits)
    {
        var (admins, newNodes) = (SessionKey.First(ActorKind.Admin), SessionKey.First(ActorKind.Key));
        return FullestOfOutcomes(t.Shares, header)
            .Or(OfSessions, t.Sessions.Count, limits.SessionsMax)
            .Or(OfSessions, t.KeyedOutcomes.Count, limits.SessionsMax)
            .Or(OfSessions, t.Sessions.CountBetween(admins, SessionKey.First(ActorKind.Admin + 1)), limits.AdminSessionsMax)
            .Or(OfSessions, t.Sessions.CountBetween(newNodes, SessionKey.First(ActorKind.Key + 1)), limits.KeySessionsMax)
            .Or("values", t.Values.Bytes, limits.ValuesBytesMax)
            .Or("declarations", t.Values.Declarations.Count, limits.DeclarationsMax)
            .Or("nodes", t.Nodes.Count, limits.MaxNodes)
            .Or("networks", t.Networks.Count, limits.MaxNetworkId);
    }

    private static RoomUse FullestOfOutcomes(in OutcomeShares shares, in StateHeader header)
    {
        var (fullest, limit) = (new RoomUse(OfCallers, 0), header.Limit.BytesMax);
        if (limit == 0 || header.StateVersion < StateVersions.Shares) return fullest;
        var ofAdmins = shares.HeldByGroupOf(ActorKind.Admin);
        var ofCallers = shares.HeldByGroupOf(ActorKind.Node);
        var ofNewNodes = OutcomeShares.AmountOf(shares.BytesByCaller, SessionKey.First(ActorKind.Key).Caller);
        var free = shares.FreeFor(ActorKind.Node, limit);
        return fullest
            .Or(OfCallers, ofCallers, ofCallers + free)
            .Or(OfAdmins, ofAdmins, ofAdmins + shares.FreeFor(ActorKind.Admin, limit))
            .Or(OfNewNodes, ofNewNodes, (ofNewNodes + Math.Max(0, free)) / 2);
    }

    private RoomUse Or(string name, long used, long max)
    {
        var percent = (int)Math.Min(100 * used / Math.Max(1, max), int.MaxValue);
        return percent > Percent ? new(name, percent) : this;
    }
}
