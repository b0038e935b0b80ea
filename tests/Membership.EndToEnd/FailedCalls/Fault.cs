using System.Runtime.InteropServices;
using System.Text.RegularExpressions;

namespace Membership.EndToEnd.FailedCalls;

/// <summary>Identifies a call in each run of a story, although the threads and the numbers in the names of files differ.</summary>
/// <param name="Kind">The system call.</param>
/// <param name="Pattern">The path on the disk, without numbers and hashes.</param>
/// <param name="Ordinal">The position among the calls of this kind and pattern, from 1.</param>
internal sealed partial record RecordedCall(CallKind Kind, string Pattern, int Ordinal)
{
    /// <summary>Returns the call that follows the earlier ones.</summary>
    public static RecordedCall After(IEnumerable<RecordedCall> earlier, CallKind kind, string path)
    {
        var first = new RecordedCall(kind, Numbers().Replace(path, "#"), 1);
        return first with { Ordinal = earlier.Count(first.IsLike) + 1 };
    }

    public bool IsLike(RecordedCall other) => Kind == other.Kind && Pattern == other.Pattern;

    public override string ToString() => $"{Kind} {Ordinal} of {Pattern}";

    [GeneratedRegex("[0-9a-f]{16,}|[0-9]+")]
    private static partial Regex Numbers();
}

/// <summary>A call that fails.</summary>
/// <param name="Call">The call.</param>
/// <param name="IsFull">True for a full disk, which also fails the next two such calls of the process. False for a single I/O error.</param>
internal sealed record Fault(RecordedCall Call, bool IsFull)
{
    private const int IoError = 5;
    private const int NoSpace = 28;

    public int Error => IsFull ? NoSpace : IoError;

    /// <summary>The system's text for the error.</summary>
    public string Text => Marshal.GetPInvokeErrorMessage(Error);

    private int Repetitions => IsFull ? 2 : 0;

    public bool Hits(RecordedCall call) => call.IsLike(Call) && call.Ordinal >= Call.Ordinal && call.Ordinal <= Call.Ordinal + Repetitions;

    public override string ToString() => $"{Call}: {Text}";
}
