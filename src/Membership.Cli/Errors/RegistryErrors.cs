using Membership.Client;

namespace Membership.Cli.Errors;

/// <summary>Turns failed requests into the error that ends the run.</summary>
internal static class RegistryErrors
{
    // The error omits these words from the text of a code, because the advice that follows ends with the same words.
    private const string TryAgain = ", try again";

    /// <summary>Returns the error for a request that was rejected or has an unknown outcome.</summary>
    /// <param name="refused">The failure.</param>
    /// <param name="endPoints">The replicas of the command line.</param>
    /// <param name="place">The file and line of the rejected step or condition; null for none.</param>
    public static ToolException Of(MembershipRequestException refused, IReadOnlyList<ReplicaEndPoint> endPoints, string? place = null)
    {
        var code = refused.CodeName ?? "error";
        if (refused.Code == Code.OutcomeUnknown)
        {
            var (request, check) = refused.RequestId is { } id
                ? ($"request {id}", $"run 'membership audit --request {id}' to check")
                : ("the request", "check what has changed");
            return new(ExitCode.OutcomeUnknown, code, $"{request} was sent, but no response arrived, {check}");
        }

        if (endPoints.All(endPoint => refused.Failures.Any(failure => failure.Replica == endPoint))) return NoReplica(refused.Failures);
        var message = refused.Code switch
        {
            Code.Unavailable => "no replica can serve the request now",
            { } known => known.ToText().Replace(TryAgain, "", StringComparison.Ordinal),
            null => "rejected with a code that this version of the CLI does not know",
        };
        var detail = refused.Detail?.TrimEnd('.') ?? refused.Field ?? (refused.Failures.Count > 0 ? string.Join("; ", refused.Failures) : null);
        if (detail is not null) message += $" ({detail})";
        if (place is not null) message = $"{place}: {message}";
        return new(refused.MayRetry ? ExitCode.Unavailable : ExitCode.Refused, code, $"{message}, {Advice.ForRequest(refused)}");
    }

    /// <summary>Returns the error for a rejection whose cause the command has found. Its code and exit code are the usual ones.</summary>
    public static ToolException Explained(MembershipRequestException rejected, string message) => new(ExitCode.Refused, rejected.CodeName ?? "error", message);

    /// <summary>Returns the error for the case that no replica can be used.</summary>
    /// <param name="failures">One failure for each replica, and at least one.</param>
    public static ToolException NoReplica(IReadOnlyList<ConnectionFailure> failures)
    {
        // In ConnectionFault, wrong settings, bad certificates and a missing vote have the highest values. Such a fault lasts until a user corrects it,
        // so the error shows the remedy for this fault.
        var remedy = Advice.For(failures.Max(failure => failure.Fault));
        var message = failures is [var only]
            ? only.Text
            : $"no replica responds at {string.Join(", ", failures.Select(failure => failure.Replica))} ({string.Join("; ", failures)})";
        return new(ExitCode.Unavailable, Code.Unavailable.ToName(), $"{message}, {remedy}");
    }
}
