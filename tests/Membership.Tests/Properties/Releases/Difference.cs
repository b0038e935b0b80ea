using Membership.State;
using Membership.Testing.FsCheck;

namespace Membership.Tests.Properties.Releases;

/// <summary>A fact that differs after one command. All facts were equal before the command.</summary>
/// <param name="Released">The command on the state version of an earlier release.</param>
/// <param name="Newest">The command on the newest state version.</param>
/// <param name="Fact">The fact.</param>
/// <param name="Old">Its value in the earlier release.</param>
/// <param name="New">Its value in the newest state version.</param>
internal sealed record Difference(Step Released, Step Newest, Fact Fact, object? Old, object? New)
{
    /// <summary>The request; null for a wait.</summary>
    public Mutation? Mutation => Newest.Proposals.FirstOrDefault()?.Mutation;

    /// <summary>The node that has sent the request; node 0 for other callers.</summary>
    public NodeId Caller => Newest.Proposals[0].Actor.Node;

    /// <summary>True when the command has changed the fact only in the earlier release.</summary>
    public bool IsKept => Fact.Aspect != Aspect.Outcome && Equals(New, Facts.Of(Newest.Before).FirstOrDefault(pair => pair.Fact == Fact).Value);

    public long OldExpiry => Old as long? ?? ExpiryTables.Never;

    public long NewExpiry => New as long? ?? ExpiryTables.Never;

    /// <summary>Compares the results of a command. A refusal by only one side is the only difference of its command.</summary>
    public static List<Difference> Between(Step released, Step newest)
    {
        if ((CodeOf(released) == Code.Ok) != (CodeOf(newest) == Code.Ok)) return [new(released, newest, new(Aspect.Outcome), CodeOf(released), CodeOf(newest))];
        if (CodeOf(released) != Code.Ok) return [];
        if (Facts.Of(released.After).SequenceEqual(Facts.Of(newest.After))) return [];

        var oldFacts = Facts.Of(released.After).ToDictionary();
        var newFacts = Facts.Of(newest.After).ToDictionary();
        var pairs = oldFacts.Keys.Union(newFacts.Keys)
            .Select(fact => new Difference(released, newest, fact, oldFacts.GetValueOrDefault(fact), newFacts.GetValueOrDefault(fact)));
        return [.. pairs.Where(pair => !Equals(pair.Old, pair.New))];
    }

    /// <summary>Returns the end of a lifetime that begins with the command.</summary>
    public long EndIn(uint lifetimeS) => lifetimeS == 0 ? ExpiryTables.Never : Newest.After.ClusterTime + (lifetimeS * 1000L);

    public override string ToString()
    {
        var names = Released.Earlier.Names;
        var network = Fact.Network.IsBackbone ? "" : $" network={names.Of(Fact.Network)}";
        var node = Fact.Node.IsNobody ? "" : $" node={names.Of(Fact.Node)}";
        var key = Fact.Key == 0 ? "" : $" key={Fact.Key}";
        return $"{Fact.Aspect}{network}{node}{key}: {Old ?? "none"} in version {Released.After.Version}, but {New ?? "none"} in {Newest.After.Version}";
    }

    private static Code CodeOf(Step step) => step.Outcomes is [var outcome] ? outcome.Code : Code.Ok;
}
