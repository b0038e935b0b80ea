using Membership.Entries;
using Membership.Tests.Golden;
using Xunit;

namespace Membership.Tests;

/// <summary>A new type of mutation needs a row in the table, a scenario and a golden file.</summary>
public sealed class MutationTableTests
{
    private static readonly Type[] Types =
        [.. typeof(Mutation).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(Mutation)))];

    [Fact]
    public void Each_mutation_has_a_row_a_scenario_and_a_golden_file()
    {
        var missing = new List<string>();
        foreach (var type in Types)
        {
            if (!Enum.TryParse(type.Name, out MutationKind kind) || MutationTable.Find(kind) is not { } row)
            {
                missing.Add($"{type.Name}: a row in MutationTable");
                continue;
            }

            if (!File.Exists(Path.Combine(AppContext.BaseDirectory, "Scenarios", $"{row.Name}.txt")))
                missing.Add($"{type.Name}: Scenarios/{row.Name}.txt");
            if (!GoldenFile.Names($"mutation.{row.Name}.").Any())
                missing.Add($"{type.Name}: Golden/data/mutation.{row.Name}.*.hex");
        }

        Assert.True(missing.Count == 0, $"Missing:\n{string.Join('\n', missing)}");
    }

    [Fact]
    public void Each_kind_has_one_row_and_one_type()
    {
        var kinds = Enum.GetValues<MutationKind>();
        Assert.Equal(kinds, MutationTable.Rows.Select(row => row.Kind));
        Assert.Equal(kinds.Select(kind => kind.ToString()).Order(), Types.Select(type => type.Name).Order());
        Assert.Equal(kinds.Length, MutationTable.Rows.Select(row => row.Name).Distinct().Count());
    }

    // During an upgrade, a replica relies on SinceVersion to propose only what all replicas understand.
    [Fact]
    public void A_mutation_needs_the_first_state_version_that_can_read_it()
    {
        var register = new RegisterNode(GoldenValues.Key(1));
        Mutation[] optionalFields =
        [
            register with { RequireNew = true }, register with { AuditReason = "a" }, register with { OnBehalfOf = "a" },
            new CorrectClusterTime { Confirms = true }, new RunTransaction([register, new RenewNode(new(1))]),
            new DeclareValue(new("a") { Scopes = ScopeKinds.All }), new DeclareValue(new("a") { Readers = ValueAccess.Peers }),
            new CreateNetwork { Creator = new(1), Name = "a", JoinRule = JoinRule.Approval }, new SetJoinRule(new(1), JoinRule.Approval),
        ];
        Assert.All(GoldenProposals.All.Values.Select(proposal => proposal.Mutation).Concat(optionalFields), mutation =>
        {
            var bytes = new Proposal(new(1, 1), default, Actor.Admin(), mutation).Encode();
            var first = (uint)Enumerable.Range(1, 99).First(version => ProposalFormat.Read(bytes, (uint)version).Mutation is not null);

            // Every version can read an unknown join rule, and rejects it when it applies the mutation.
            var usesApproval = mutation is CreateNetwork { JoinRule: JoinRule.Approval } or SetJoinRule { JoinRule: JoinRule.Approval };
            Assert.Equal(usesApproval ? Math.Max(first, 7) : first, mutation.SinceVersion());
        });
    }

    [Fact]
    public void An_undefined_kind_has_no_row()
    {
        Assert.Null(MutationTable.Find(0));
        Assert.Null(MutationTable.Find(Enum.GetValues<MutationKind>().Max() + 1));
        Assert.Null(MutationTable.Find((MutationKind)99));
        Assert.Null(MutationTable.Find((MutationKind)byte.MaxValue));
        Assert.Equal("unknown", ((MutationKind)99).ToText());
    }
}
