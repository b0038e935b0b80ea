namespace Membership.Benchmarks.Watch;

/// <summary>The peer rules of a network in which the nodes 1 to 5 are hubs, and each other node is in one of 50 teams. Hubs see all members.</summary>
/// <param name="Together">The number of teams whose members are peers of each other.</param>
internal sealed record TeamRules(int Together)
{
    public const int Hubs = 5;

    private const int Teams = 50;
    private const string Hub = "hub";

    public static TeamRules Apart { get; } = new(1);

    public static TeamRules InPairs { get; } = new(2);

    public static TeamRules Mesh { get; } = new(Teams);

    public static bool IsHub(NodeId node) => node.Value <= Hubs;

    public static string TagOf(NodeId node) => IsHub(node) ? Hub : TagOfTeam((int)(node.Value % Teams));

    /// <summary>Decides without the library's code, so that the benchmark can check the lists.</summary>
    public bool Connects(NodeId one, NodeId other) =>
        one != other && (IsHub(one) || IsHub(other) || one.Value % Teams / Together == other.Value % Teams / Together);

    public PeerRules ToPeerRules() => Together == Teams ? PeerRules.Everybody : new(
        (from teams in Enumerable.Range(0, Teams).Chunk(Together)
         from one in teams
         from other in teams
         select new TagPair(TagOfTeam(one), TagOfTeam(other))).Append(new(Hub, TagPair.Any)));

    private static string TagOfTeam(int team) => $"team-{team}";
}
