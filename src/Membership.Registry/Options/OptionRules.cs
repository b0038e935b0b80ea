using System.Text;
using Membership.Protocol.Frames;
using Membership.Protocol.Tokens;
using Membership.Queries;
using Membership.Registry.Wire;
using Membership.Replication;
using static Membership.Replication.OptionProblem;

namespace Membership.Registry;

/// <summary>Validates the options of the registry and of its endpoint.</summary>
internal static class OptionRules
{
    /// <summary>
    /// Returns a sentence for each invalid option, with the present value and a description of valid values. The sentences never contain a token.
    /// </summary>
    public static IEnumerable<string> FindProblems(RegistryOptions o) => new[]
    {
        Unless(Enum.IsDefined(o.DirectoryAccess), nameof(o.DirectoryAccess), (int)o.DirectoryAccess, string.Join(" or ", Enum.GetNames<DirectoryAccess>())),
        Unless(Enum.IsDefined(o.Registration), nameof(o.Registration), (int)o.Registration, string.Join(" or ", Enum.GetNames<RegistrationMode>())),
        Unless(o.RegistrationsPerMinute >= 1, nameof(o.RegistrationsPerMinute), o.RegistrationsPerMinute, "1 or more"),
        Unless(
            o.MemberCertificateLifetime.TotalSeconds >= 10 && o.MemberCertificateLifetime.TotalSeconds <= Limits.Production.CertificateLifetimeMaxS,
            nameof(o.MemberCertificateLifetime), o.MemberCertificateLifetime, "00:00:10 to 1.00:00:00, such as 15m (a number alone counts days)"),
    }.Concat(ProblemsOf(nameof(o.AdminTokens), o.AdminTokens)).Concat(ProblemsOf(nameof(o.ReadOnlyTokens), o.ReadOnlyTokens))
        .Concat(ProblemsOfTokenFiles(o)).OfType<string>();

    /// <summary>Returns a sentence for each invalid option of the endpoint.</summary>
    public static IEnumerable<string> FindProblems(WireOptions o) => new[]
    {
        Unless(
            o.ClientAddress is null || ReplicaAddress.TryParseEndPoint(o.ClientAddress) is not null,
            nameof(o.ClientAddress), o.ClientAddress, "host:port such as 10.0.0.1:7001"),
        Unless(o.ConnectionsMax >= 1, nameof(o.ConnectionsMax), o.ConnectionsMax, "1 or more"),
        Unless(o.ConnectionsPerSourceMax >= 1, nameof(o.ConnectionsPerSourceMax), o.ConnectionsPerSourceMax, "1 or more"),
        Unless(o.InFlightPerSourceMax >= 1, nameof(o.InFlightPerSourceMax), o.InFlightPerSourceMax, "1 or more"),
        Unless(
            o.FailedCredentialsPerMinute is >= 1 and <= 60_000_000, nameof(o.FailedCredentialsPerMinute), o.FailedCredentialsPerMinute, "1 to 60000000"),
        Unless(o.InFlightMax >= 1, nameof(o.InFlightMax), o.InFlightMax, "1 or more"),
        Unless(o.UnansweredBytesMax >= 1, nameof(o.UnansweredBytesMax), o.UnansweredBytesMax, "1 or more"),
        Unless(o.FrameBytesMax is >= 1 and <= Frame.BytesMax, nameof(o.FrameBytesMax), o.FrameBytesMax, $"1 to {Frame.BytesMax}"),
        Unless(
            o.AnonymousFrameBytesMax >= 1 && o.AnonymousFrameBytesMax <= o.FrameBytesMax, nameof(o.AnonymousFrameBytesMax), o.AnonymousFrameBytesMax,
            $"1 to {nameof(o.FrameBytesMax)}, {o.FrameBytesMax}"),
        Unless(o.NodeMutationsPerSecond is >= 1 and <= 10_000_000, nameof(o.NodeMutationsPerSecond), o.NodeMutationsPerSecond, "1 to 10000000"),
        Unless(o.NodeMutationsBurst >= 1, nameof(o.NodeMutationsBurst), o.NodeMutationsBurst, "1 or more"),
        Unless(o.CallerWorkPerSecond >= 1, nameof(o.CallerWorkPerSecond), o.CallerWorkPerSecond, "1 or more"),
        Unless(o.CallerWorkBurst >= 1, nameof(o.CallerWorkBurst), o.CallerWorkBurst, "1 or more"),
        Unless(o.IdleTimeout > TimeSpan.Zero, nameof(o.IdleTimeout), o.IdleTimeout, "more than 0, such as 00:05:00"),
        Unless(o.StallTimeout > TimeSpan.Zero, nameof(o.StallTimeout), o.StallTimeout, "more than 0, such as 00:00:10"),
    }.OfType<string>();

    /// <summary>Returns the reasons why a replica would not start with the token files as they are now.</summary>
    public static IEnumerable<string> ProblemsOfTokenFiles(RegistryOptions o) =>
        ProblemsOf(nameof(o.AdminTokensFile), o.AdminTokensFile).Concat(ProblemsOf(nameof(o.ReadOnlyTokensFile), o.ReadOnlyTokensFile)).OfType<string>();

    private static IEnumerable<string?> ProblemsOf(string option, AdminTokensFile? file) => file switch
    {
        null => [],
        { Problem: { } problem } => [$"{option}: {problem}"],
        { Tokens: [] } => [$"{option} is '{file.FilePath}', which holds no token: write one a line."],
        _ => ProblemsOf(option, file.Tokens),
    };

    private static IEnumerable<string?> ProblemsOf(string option, IEnumerable<string> tokens) =>
        tokens.Select((token, place) => TokenProblem(option, token, place));

    private static string? TokenProblem(string option, string token, int place)
    {
        var bytes = Encoding.UTF8.GetByteCount(token);
        return bytes is >= 1 and <= ClusterSecret.TokenBytesMax
            ? null
            : $"{option} has {bytes} bytes at place {place}: set it to a token of 1 to {ClusterSecret.TokenBytesMax} UTF-8 bytes.";
    }
}
