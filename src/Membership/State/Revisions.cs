namespace Membership.State;

/// <summary>Keeps the revisions of a restored cluster apart from those of the lost one, which went on after its backup.</summary>
/// <remarks>
/// A restore continues at the next multiple of a trillion, and event history never reaches back across such a multiple. Every earlier cursor therefore meets a
/// gap. The rule needs no record in the state, so it holds for backups of any state version.
/// </remarks>
internal static class Revisions
{
    // JSON numbers stay exact for 9 000 restores.
    private const ulong PerRestore = 1_000_000_000_000;

    /// <summary>Returns the revision at which the last restore left the state; 0 for a cluster that was never restored.</summary>
    public static ulong OfLastRestore(ulong revision) => revision - (revision % PerRestore);

    /// <summary>Returns the revision at which a restore leaves a state with this revision.</summary>
    public static ulong AfterRestore(ulong revision) => OfLastRestore(revision) + PerRestore;
}
