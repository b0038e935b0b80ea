using Membership.Protocol.Requests;
using Membership.Registry.Requests;
using Membership.Replication;

namespace Membership.Registry.Admission;

/// <summary>Decides which requests and responses must fit in the budget of <see cref="BufferedBytes"/>, alike for TCP and HTTP.</summary>
internal static class Buffering
{
    // A connection may always have one request and response up to this size. So clients that fill the memory cannot keep an admin from authenticating.
    private const int SmallBytes = 4096;

    /// <summary>Counts further bytes of a request. Returns false, and does not count them, when the memory budget is exhausted.</summary>
    /// <param name="account">The account of the connection.</param>
    /// <param name="held">The bytes of the request that are counted already.</param>
    /// <param name="received">The bytes of the request that have arrived.</param>
    /// <param name="caller">The caller of the connection; null until it has shown a valid credential.</param>
    /// <param name="isOnly">True when the connection has no other request.</param>
    public static bool TryHoldRequest(this BufferedBytes.Account account, long held, long received, Payer? caller, bool isOnly)
    {
        if (!isOnly || received > SmallBytes) return account.TryAdd(received - held, held, caller);
        account.Add(received - held);
        return true;
    }

    /// <summary>
    /// Counts a response, and returns it. A large response to a query is replaced by <see cref="Code.Overloaded"/> while the memory is used up. The caller must
    /// release the bytes of the result.
    /// </summary>
    public static RegistryAnswer HoldAnswer(this BufferedBytes.Account account, in ReadRequest request, RegistryAnswer answer, Payer? caller)
    {
        if (request.Request?.Command is Query && answer.Content.Length > SmallBytes)
        {
            if (account.TryAddAnswer(answer.Content.Length, caller)) return answer;
            account.ReportRefusal();
            answer = ErrorContent.Of(new(Code.Overloaded), call: request.Call);
        }

        account.Add(answer.Content.Length);
        return answer;
    }

    /// <summary>Counts a page of a watch until the result is disposed.</summary>
    /// <exception cref="ReplicaUnavailableException">The memory is used up. The watcher continues later, or at another replica.</exception>
    public static HeldBytes HoldPage(this BufferedBytes.Account account, ReadOnlyMemory<byte> page, Payer? caller)
    {
        if (page.Length <= SmallBytes)
        {
            account.Add(page.Length);
        }
        else if (!account.TryAddAnswer(page.Length, caller))
        {
            account.ReportRefusal();
            throw new ReplicaUnavailableException("The memory budget for responses is exhausted.");
        }

        return new(account, page.Length);
    }
}
