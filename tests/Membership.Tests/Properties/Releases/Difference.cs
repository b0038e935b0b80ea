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

    /// <summary>Compares the results of a command that has succeeded in the earlier release. A refusal is the only difference of its command.</summary>
    public static List<Difference> Between(Step released, Step newest)
    {
        if (newest.Outcomes is [{ IsOk: false } refusal]) return [new(released, newest, new(Aspect.Outcome), Code.Ok, refusal.Code)];
        if (Facts.Of(released.After).SequenceEqual(Facts.Of(newest.After))) return [];

        var oldFacts = Facts.Of(released.After).ToDictionary();
        var newFacts = Facts.Of(newest.After).ToDictionary();
        var pairs = oldFacts.Keys.Union(newFacts.Keys)
            .Select(fact => new Difference(released, newest, fact, oldFacts.GetValueOrDefault(fact), newFacts.GetValueOrDefault(fact)));
        return [.. pairs.Where(pair => !Equals(pair.Old, pair.New))];
    }

    public override string ToString()
    {
        var names = Released.Earlier.Names;
        var network = Fact.Network.IsBackbone ? "" : $" network={names.Of(Fact.Network)}";
        var node = Fact.Node.IsNobody ? "" : $" node={names.Of(Fact.Node)}";
        var key = Fact.Key == 0 ? "" : $" key={Fact.Key}";
        return $"{Fact.Aspect}{network}{node}{key}: {Old ?? "none"} in version {Released.After.Version}, but {New ?? "none"} in {Newest.After.Version}";
    }
}
