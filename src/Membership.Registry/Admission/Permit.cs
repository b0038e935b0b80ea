using Membership.Protocol.Answers;

namespace Membership.Registry.Admission;

/// <summary>The decision of the <see cref="Gate"/> about one request. Disposing it releases what the request has held.</summary>
internal sealed class Permit : IDisposable
{
    public event Action? Ended;

    /// <summary>The permit of a request without a cost.</summary>
    public static Permit Free { get; } = new();

    /// <summary>The error for a rejected request; null when the request may run.</summary>
    public ErrorAnswer? Refusal { get; set; }

    /// <summary>True when the caller's next transaction waits for the end of this permit.</summary>
    public bool HoldsBackOthers { get; set; }

    /// <summary>The revision of the outcome; 0 when nothing was proposed.</summary>
    public ulong Revision { get; private set; }

    /// <summary>The code of the outcome; null when the request has ended without one.</summary>
    public Code? Code { get; private set; }

    /// <summary>True when the request has an outcome that is not a wrong guess of a join token. A duplicate request is not a new guess.</summary>
    public bool WasRight { get; private set; }

    /// <summary>Ends the permit of a request that has an outcome.</summary>
    public void End(in Outcome outcome)
    {
        if (Ended is null) return;
        Revision = outcome.Revision;
        Code = outcome.Code;
        WasRight = outcome.Code != Membership.Code.JoinTokenInvalid || outcome.Repeated;
        Dispose();
    }

    public void Dispose()
    {
        if (Ended is not { } ended) return;
        Ended = null;
        ended();
    }
}
