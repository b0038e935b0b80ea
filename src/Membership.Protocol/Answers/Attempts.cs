namespace Membership.Protocol.Answers;

/// <summary>Decides whether a change may have happened, from the answers to its attempts. Every layer that tries again asks this type.</summary>
internal readonly record struct Attempts
{
    /// <summary>A request without an id, before its first attempt. A query changes nothing, so its outcome is never unknown.</summary>
    public static Attempts OfQuery => default;

    /// <summary>A client's mutation, before its first attempt.</summary>
    public static Attempts OfMutation => new() { IsChange = true };

    /// <summary>A replica's proposal, before its first attempt.</summary>
    public static Attempts OfProposal => new() { IsChange = true, AsksLog = true };

    /// <summary>True when an attempt has ended without an outcome, although it may have reached the log.</summary>
    public bool MayHaveHappened { get; private init; }

    private bool IsChange { get; init; }

    private bool AsksLog { get; init; }

    /// <summary>Adds an attempt that was not final. Pass <see cref="Code.OutcomeUnknown"/> for one that was sent and not answered.</summary>
    public Attempts After(Code? code) => IsChange && code.Row().Kind == CodeKind.Unknown ? this with { MayHaveHappened = true } : this;

    /// <summary>Returns true when the caller must be told that the outcome is unknown, if the attempts end with this code.</summary>
    public bool EndUnknown(Code? last)
    {
        if (!After(last).MayHaveHappened) return false;

        // The state machine looks for a stored outcome before it finds a fault. The handlers do not, so their faults describe only one attempt.
        if (last.Row().Kind == CodeKind.Fault) return !AsksLog;
        return !last.Row().IsOutcome;
    }
}
