using Membership.Replication.Requests;
using Xunit;

namespace Membership.Cluster.Tests.Transport;

/// <summary>When the answer of another voter confirms a leader.</summary>
public sealed class TermWitnessTests
{
    private const long Term = 7;
    private readonly Dictionary<string, long?> _terms = new() { ["r2"] = Term, ["r3"] = Term };
    private readonly List<string> _asked = [];
    private List<string> _voters = ["r2", "r3"];
    private long? _leadership = Term;
    private long _present = Term;

    [Fact]
    public async Task One_other_voter_is_enough_and_a_silent_one_is_asked_only_once()
    {
        var witness = Open();
        _terms["r2"] = null;
        Assert.True(await witness.TryConfirmAsync(CancellationToken.None));
        Assert.True(await witness.TryConfirmAsync(CancellationToken.None));
        Assert.Equal(["r2", "r3", "r3"], _asked);
    }

    [Fact]
    public async Task A_former_voter_confirms_nothing()
    {
        var witness = Open();
        Assert.True(await witness.TryConfirmAsync(CancellationToken.None));

        // It was replaced and does not know of the election that the others held since then.
        _voters = ["r3", "r4"];
        (_terms["r3"], _terms["r4"]) = (Term + 1, Term + 1);
        Assert.False(await witness.TryConfirmAsync(CancellationToken.None));
    }

    [Fact]
    public async Task Only_a_leader_of_the_current_term_is_confirmed()
    {
        var witness = Open();
        _leadership = null;
        Assert.False(await witness.TryConfirmAsync(CancellationToken.None));
        (_leadership, _present) = (Term, Term + 1);
        Assert.False(await witness.TryConfirmAsync(CancellationToken.None));
        (_present, _voters) = (Term, []);
        Assert.False(await witness.TryConfirmAsync(CancellationToken.None));
        Assert.Empty(_asked);
    }

    [Theory]
    [InlineData(4, 1, false)]
    [InlineData(4, 2, true)]
    [InlineData(5, 1, false)]
    [InlineData(5, 2, true)]
    public async Task The_leader_and_the_confirming_voters_must_be_a_majority(int voters, int confirming, bool isConfirmed)
    {
        _voters = [.. Enumerable.Range(2, voters - 1).Select(number => $"r{number}")];
        foreach (var voter in _voters) _terms[voter] = _voters.TakeLast(confirming).Contains(voter) ? Term : null;

        Assert.Equal(isConfirmed, await Open().TryConfirmAsync(CancellationToken.None));
    }

    [Fact]
    public void A_follower_confirms_its_own_reads_only_if_it_makes_a_majority_with_the_leader()
    {
        var witness = Open();
        Assert.True(witness.IsConfirmedBy("r2", Term));
        Assert.False(witness.IsConfirmedBy("r2", Term + 1));
        Assert.False(witness.IsConfirmedBy("r2", Term - 1));
        Assert.False(witness.IsConfirmedBy("r4", Term));
        _present = Term + 1;
        Assert.False(witness.IsConfirmedBy("r2", Term));
        (_present, _voters) = (Term, ["r2", "r3", "r4"]);
        Assert.False(witness.IsConfirmedBy("r2", Term));
    }

    private TermWitness Open() => new(() => _leadership, () => _present, () => _voters, (voter, _) =>
    {
        _asked.Add(voter);
        return new(_terms[voter]);
    });
}
