using System.Collections.Concurrent;
using Membership.Client;

namespace Membership.Testing.Requests;

/// <summary>Notes the cluster's time for each proof of enrolment that the system clock dates. So a proof ages only by later advances.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ProofTimes : IDisposable
{
    private readonly ConcurrentDictionary<string, long> _times = new(StringComparer.Ordinal);
    private readonly TimeProvider _clock;

    public ProofTimes(TimeProvider clock)
    {
        _clock = clock;
        Enrolment.DatedBySystemClock += Note;
    }

    /// <summary>Returns the cluster's time at the creation of a proof, in Unix seconds; null for a proof whose caller has chosen its time.</summary>
    public long? Find(string proof) => _times.TryGetValue(proof, out var time) ? time : null;

    public void Dispose() => Enrolment.DatedBySystemClock -= Note;

    private void Note(Enrolment enrolment) => _times[enrolment.Proof] = _clock.GetUtcNow().ToUnixTimeSeconds();
}
