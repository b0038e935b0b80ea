using Membership.State;
using Xunit;

namespace Membership.Tests.State;

/// <summary>A new kind of record needs a share, and a row in the manual that states it.</summary>
public sealed class ShareTableTests
{
    [Fact]
    public void Each_kind_of_record_has_one_row_in_the_table_of_shares()
    {
        var rows = File.ReadLines(Path.Combine(SourceTree.Root, "src/docs/reference/limits.md"))
            .SkipWhile(line => !line.StartsWith("| Resource |", StringComparison.Ordinal)).Skip(2).TakeWhile(line => line.Length > 0);
        var kinds = rows.SelectMany(row => row.Split('|')[2].Split([' ', ',', '`'], StringSplitOptions.RemoveEmptyEntries));

        Assert.Equal(Enum.GetNames<RecordKind>().Order(StringComparer.Ordinal), kinds.Order(StringComparer.Ordinal));
    }
}
