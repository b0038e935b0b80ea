namespace Membership.Replication;

/// <summary>Describes the exception that has ended a start.</summary>
internal static class FailureText
{
    /// <summary>Returns the message, and the innermost cause unless the message contains it. A failed type initializer, for example, names no cause.</summary>
    public static string Of(Exception failure)
    {
        var innermost = failure;
        while (innermost.InnerException is { } inner) innermost = inner;
        var cause = innermost.Message.Trim();
        return failure.Message.Contains(cause.TrimEnd('.'), StringComparison.OrdinalIgnoreCase)
            ? failure.Message
            : $"{failure.Message.TrimEnd('.')}. Cause: {cause.ReplaceLineEndings(" ")}";
    }
}
