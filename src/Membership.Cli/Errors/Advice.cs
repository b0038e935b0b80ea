using Membership.Client;
using Membership.Protocol.Answers;

namespace Membership.Cli.Errors;

/// <summary>The last part of each error line: it tells the user what to do.</summary>
internal static class Advice
{
    /// <summary>Returns the advice for a refused request.</summary>
    public static string ForRequest(MembershipRequestException refused) => refused switch
    {
        { Field: AnswerNames.StateVersion } => "complete the upgrade: see 'membership health'",
        { Code: Code.RoleRequired, ExpiresAt: not null } => "ask a registry admin to make the change, or to lift the expiry: 'membership member expiry'",
        _ => For(refused.Code),
    };

    /// <summary>Returns the advice for an error code of the registry.</summary>
    public static string For(Code? code) => code.Row().Advice;

    /// <summary>Returns the advice for a replica that cannot be used.</summary>
    public static string For(ConnectionFault fault) => fault switch
    {
        ConnectionFault.UnknownHost => "correct --endpoints",
        ConnectionFault.NoAnswer => "see its log, and set --tls-authority if the replicas use TLS",
        ConnectionFault.NoTls => "remove --tls and --tls-authority, or enable TLS on the replicas",
        ConnectionFault.TlsFailed => "see the replica's log",
        ConnectionFault.CertificateUntrusted => "set --tls-authority to the root certificate of that authority",
        ConnectionFault.CertificateExpired => "renew the certificate, or correct this machine's clock",
        ConnectionFault.CertificateForOtherName => "use a name of the certificate in --endpoints, or create a certificate for this name",
        ConnectionFault.NoVote => "set --endpoints to a running voter, or add the replica: 'membership cluster add'",
        _ => "check that the replicas run and are reachable",
    };
}
