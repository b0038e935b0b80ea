using System.Runtime.CompilerServices;

namespace Membership.Registry.Requests;

/// <summary>Records the age of a connection, and the credentials that it has shown.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ConnectionHistory
{
    private volatile StrongBox<Payer>? _caller;
    private volatile string? _validToken;

    /// <summary>The timestamp of the system clock at which the connection was accepted.</summary>
    public long AcceptedAt { get; } = TimeProvider.System.GetTimestamp();

    /// <summary>True when the connection must be closed after the next answer, because it may hold old requests.</summary>
    public bool IsStale { get; set; }

    /// <summary>True when the connection has shown a valid credential.</summary>
    public bool IsAuthenticated => _caller is not null;

    /// <summary>The last caller that has shown a valid credential; null for none.</summary>
    public Payer? Caller => _caller?.Value;

    /// <summary>The last valid admin token of the connection; null for none.</summary>
    public string? ValidToken
    {
        get => _validToken;
        set => _validToken = value;
    }

    /// <summary>Held while one token of the connection waits for its check, so that a connection waits for one check at a time.</summary>
    public SemaphoreSlim TokenCheck { get; } = new(1, 1);

    /// <summary>Records that the connection has shown a valid credential.</summary>
    public void SetAuthenticated(Actor? caller)
    {
        var payer = Payer.Of(caller);
        if (payer != Caller) _caller = new(payer);
    }
}
