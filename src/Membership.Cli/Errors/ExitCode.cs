namespace Membership.Cli.Errors;

/// <summary>The exit code of a run. Scripts compare these numbers, so they never change.</summary>
internal enum ExitCode
{
    Ok = 0,
    Refused = 1,
    WrongArgument = 2,
    Unavailable = 3,
    OutcomeUnknown = 4,
    Corrupt = 5,
    Unhealthy = 6,
    FileFailed = 7,
    NotConfirmed = 8,
    MembersKeptOut = 9,

    // By convention, 70 is EX_SOFTWARE of sysexits.h, and 130 is 128 + SIGINT.
    Internal = 70,
    Interrupted = 130,
}

/// <summary>The meaning of each exit code, for the help and the manual.</summary>
internal static class ExitCodes
{
    public static IReadOnlyList<(ExitCode Code, string Meaning)> All { get; } =
    [
        (ExitCode.Ok, "success"),
        (ExitCode.Refused, "the registry rejected the request and nothing changed, except for finished parts of `apply`; the error line starts with the code"),
        (ExitCode.WrongArgument, "an argument is invalid or missing; nothing was sent"),
        (ExitCode.Unavailable, "timed out because all replicas were unreachable, overloaded or without a leader; the request had no effect, so retry it"),
        (ExitCode.OutcomeUnknown, "outcome unknown: the request was sent, but no response arrived; the error line says how to check"),
        (ExitCode.Corrupt, "a file or response is corrupt (bad checksum or format)"),
        (ExitCode.Unhealthy, "`health` found a problem"),
        (ExitCode.FileFailed, "a local file or folder cannot be read, written or used"),
        (ExitCode.NotConfirmed, "confirmation required: answer yes, or pass --yes"),
        (ExitCode.MembersKeptOut, "`apply` did everything else, but a kick or an earlier prune keeps out a listed member that is not optional"),
        (ExitCode.Internal, "internal error in the CLI"),
        (ExitCode.Interrupted, "interrupted by Ctrl-C; a request in progress may have taken effect"),
    ];
}
