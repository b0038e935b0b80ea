using Microsoft.AspNetCore.Http;

namespace Membership.Registry.Admission;

/// <summary>Lets another thread abort a request until it ends. After that, its context is disposed, or already serves the connection's next request.</summary>
internal sealed class RequestEviction(HttpContext context) : IDisposable
{
    private readonly Lock _sync = new();
    private bool _hasEnded;

    public void Abort()
    {
        lock (_sync)
        {
            if (!_hasEnded) context.Abort();
        }
    }

    public void Dispose()
    {
        lock (_sync) _hasEnded = true;
    }
}
