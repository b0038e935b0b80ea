using Membership.Serialization;
using Membership.State;

namespace Membership.Legacy;

/// <summary>State versions 7 and 8 measure expiries in running time, which stands still during an outage and the grace period after it.</summary>
internal static class Version8Clock
{
    public static void Advance(Draft state, long step)
    {
        ref var c = ref state.Header;
        var (grace, passed) = (Leases.GraceAfter(state, step), Math.Min(step, state.Limits.RunningStepMaxMs));
        var waited = Math.Min(passed, grace);
        c.RenewalWait = grace - waited;
        c.RunningTime = Math.Min(c.RunningTime + passed - waited, FieldReader.TimeMax);
    }

    /// <summary>Lets running time continue, because a renewal has succeeded.</summary>
    public static void EndGrace(Draft state) => state.Header.RenewalWait = 0;
}
