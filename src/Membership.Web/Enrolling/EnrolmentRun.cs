using Membership.Client;
using Membership.Registry.Admission;
using Membership.Registry.Handling;
using Membership.Web.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Web.Enrolling;

/// <summary>Runs the transactions of one enrolment request, each under a permit of the enrolment queue.</summary>
/// <remarks>The first one takes over the permit of the proof check, unless the request had to wait for something else in between. Thread-safe.</remarks>
internal sealed class EnrolmentRun(HttpContext context, HttpAdmission admission, EnrolmentPayment payment, Permit admitted)
{
    private Permit? _unused = admitted;

    /// <summary>Returns the permit of the proof check, unless a transaction is using it.</summary>
    public void ReleaseUnused() => Interlocked.Exchange(ref _unused, null)?.Dispose();

    public async Task<TransactionResult> RunAsync(Transaction change)
    {
        // A route that tries in a loop must end when its machine has gone.
        await payment.PayAsync(context.RequestAborted);
        using var permit = Interlocked.Exchange(ref _unused, null) ?? await admission.QueueAsync(context, admission.Gate.Load.Enrolments);
        if (permit.Refusal is { } refusal) throw new MembershipRequestException(Rejection.From(refusal), requestId: null);

        // Not cancellable, because a caller could otherwise close the connection to keep a wrong join key from being counted.
        var outcome = await context.RequestServices.GetRequiredService<IMembership>().RunTransactionAsync(change, CancellationToken.None);
        payment.Record(outcome.Code);
        return outcome.Require();
    }
}
