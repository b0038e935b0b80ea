using System.Globalization;
using System.Text.Json;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.State;
using Microsoft.Extensions.Logging;

namespace Membership.Replication;

/// <summary>
/// The reason why a replica is in quarantine: its state differs, or may differ, from that of a majority. A replica in quarantine serves no reads and no
/// changes, and does not lead. It keeps its log and its vote.
/// </summary>
/// <param name="Stage">The stage of the repair.</param>
/// <param name="Index">The applied index at which the states were compared.</param>
/// <param name="Own">This replica's digest at that index.</param>
/// <param name="Expected">The digest of another replica, or of a majority, at that index.</param>
public sealed record ReplicaDivergence(DivergenceStage Stage, long Index, StateDigest Own, StateDigest Expected)
{
    /// <summary>The folder with a copy of the differing state; null until it is written.</summary>
    public string? Evidence { get; init; }

    /// <summary>The obstacle to the repair, such as peers that do not respond; null when none is known.</summary>
    public string? Obstacle { get; init; }

    /// <summary>A description of the problem for the operator.</summary>
    public string Message
    {
        get
        {
            var stage = Stage switch
            {
                DivergenceStage.Comparing => "the other replicas are asked which of them is right",
                DivergenceStage.Diverged => "a majority has the other one; the state is to be replaced by another replica's snapshot",
                DivergenceStage.Split => "no majority agrees, so that no replica serves; the state has to be restored by hand",
                _ => "the state was replaced and is catching up",
            };
            var obstacle = Obstacle is null ? "" : $" ({Obstacle})";
            return $"The state at index {Index} has digest {Own}, another replica's is {Expected}: {stage}{obstacle}.";
        }
    }
}

/// <summary>The stage of a replica whose state differs from that of others.</summary>
public enum DivergenceStage
{
    /// <summary>
    /// States differ, and the replica asks the others which state the majority has. It still applies entries, so that a correct state stays up to date.
    /// </summary>
    Comparing,

    /// <summary>A majority has another state. Entries are skipped until a peer's snapshot has replaced this state.</summary>
    Diverged,

    /// <summary>All states are known and no majority agrees. An operator has to decide.</summary>
    Split,

    /// <summary>The state was replaced and catches up with the log.</summary>
    Rebuilt,
}
