using Membership.Client;
using Membership.Replication;
using Membership.Web;
using Membership.Web.Authentication;
using Membership.Web.Http;
using Microsoft.AspNetCore.Authentication;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds authentication schemes for requests that nodes sign as HTTP Message Signatures (RFC 9421), for example by <see cref="NodeSigningHandler"/>.</summary>
public static class MembershipAuthenticationSchemes
{
    /// <summary>
    /// Adds the scheme <see cref="NodeSignatureOptions.Scheme"/> to a host with a replica. It accepts the current key of a node, and each signature once in the
    /// whole cluster. For that, each request is one change in the log, which also renews an ephemeral node. A node that is suspended, as a whole or in each
    /// of its networks, is then rejected with <c>suspended</c>, except on the routes for renewals and peers.
    /// </summary>
    /// <param name="builder">The result of <c>AddAuthentication</c>.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <returns>The builder.</returns>
    public static AuthenticationBuilder AddNodeSignatures(this AuthenticationBuilder builder, Action<NodeSignatureOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.TryAddSingleton(provider => new HttpAdmission(provider));
        builder.Services.TryAddSingleton<RouteCheck>();
        builder.Services.TryAddSingleton(provider => new RenewalGroups(provider.GetService<TimeProvider>() ?? TimeProvider.System));
        builder.Services.AddAuthorization().AddOptions<NodeSignatureOptions>(NodeSignatureOptions.Scheme).ValidateOnStart().Validate<IServiceProviderIsService>(
            (_, known) => known.IsService(typeof(MembershipReplica)), "AddNodeSignatures needs a replica: call AddMembership, or use AddMemberCertificates.");
        builder.Services.PostConfigure<AuthenticationOptions>(NodeSchemes.KeepDefaultOfHost);
        SingleChallenge.AddTo(builder.Services);
        return builder.AddScheme<NodeSignatureOptions, NodeSignatureHandler>(NodeSignatureOptions.Scheme, configure);
    }

    /// <summary>
    /// Adds the scheme <see cref="MemberCertificateOptions.Scheme"/> to a gateway without a replica. It accepts a certificate of membership in a request that
    /// the certified key has signed, and only on routes whose policy names the certificate's network in a <see cref="MemberRequirement"/>.
    /// </summary>
    /// <param name="builder">The result of <c>AddAuthentication</c>.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <returns>The builder.</returns>
    public static AuthenticationBuilder AddMemberCertificates(this AuthenticationBuilder builder, Action<MemberCertificateOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.TryAddSingleton(provider => new SeenSignatures(OptionsOf(provider).SignaturesMax, TimeOf(provider)));
        builder.Services.TryAddSingleton(provider => new CertificateKeyCache(
            OptionsOf(provider).Registry ?? provider.GetService<IMembership>()
                ?? throw new InvalidOperationException("AddMemberCertificates needs a client of the registry: set the option Registry, or add IMembership as a service."),
            OptionsOf(provider).KeysRefreshInterval,
            TimeOf(provider)));

        // Both services are created when the host starts. So wrong options end the start, and the memory of signatures begins before the first request.
        builder.Services.AddAuthorization().AddOptions<Gateway>().Configure<SeenSignatures, CertificateKeyCache>((_, _, _) => { }).ValidateOnStart();
        builder.Services.PostConfigure<AuthenticationOptions>(NodeSchemes.KeepDefaultOfHost);
        SingleChallenge.AddTo(builder.Services);
        return builder.AddScheme<MemberCertificateOptions, MemberCertificateHandler>(MemberCertificateOptions.Scheme, configure);

        static MemberCertificateOptions OptionsOf(IServiceProvider provider) =>
            provider.GetRequiredService<IOptionsMonitor<MemberCertificateOptions>>().Get(MemberCertificateOptions.Scheme);

        static TimeProvider TimeOf(IServiceProvider provider) => OptionsOf(provider).TimeProvider ?? TimeProvider.System;
    }

    private sealed class Gateway;
}
