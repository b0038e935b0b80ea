namespace Membership.Replication.Telemetry;

/// <summary>Describes an exception of the state machine in the same words for a replica and for the offline commands.</summary>
internal static class ApplyFailure
{
    /// <summary>Returns the position, the cause and the next steps.</summary>
    /// <param name="cause">The exception.</param>
    /// <param name="index">The log index of the entry.</param>
    /// <param name="revision">The revision before the entry.</param>
    public static string Describe(Exception cause, long index, ulong revision) =>
        $"The entry at log index {index} cannot be applied: {cause.Message.TrimEnd('.')}. The last good revision is {revision}. Keep the data folder. "
        + $"Install a release that fixes the bug, or run 'membership replay FOLDER --to {revision} --out FILE' and restore that file.";
}
