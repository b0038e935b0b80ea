using System.Security.Claims;
using System.Security.Cryptography;
using System.Text.Encodings.Web;
using Membership.Client;
using Membership.Protocol.Machines;
using Membership.Queries;
using Membership.Registry;
using Membership.Registry.Admission;
using Membership.Registry.Handling;
using Membership.Registry.Requests;
using Membership.Replication;
using Membership.State;
using Membership.Web.Http;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Membership.Web.Authentication;

/// <summary>Accepts the current key of a node. The sessions of the state machine detect a replay at any replica.</summary>
internal sealed class NodeSignatureHandler(
    IOptionsMonitor<NodeSignatureOptions> options, ILoggerFactory loggers, UrlEncoder encoder, MembershipReplica replica, HttpAdmission admission,
    RouteCheck routes, RenewalGroups renewals)
    : SignedRequestHandler<NodeSignatureOptions>(options, loggers, encoder)
{
    // The state machine knows a signature by this client, to which its second is added.
    private const ulong FirstSession = 0x9421UL << 48;

    // The shortest lease, which needs all its margin for a failover.
    private const int SpareLeaseMinMs = 30_000;

    private static readonly Refusal Replay = Refusal.Replay with
    {
        Detail = "The signature was used before, or too many later ones of the node were. Sign each attempt again, with a new nonce.",
    };

    private static readonly Refusal Unknown = new(Code.UnknownSigner, "The key is not the current key of a node. It may be replaced, or its node may have expired.");
    private static readonly Refusal Unavailable = new(Code.Unavailable, "The registry cannot check the request now. Send it again with a new signature.");
    private static readonly Refusal WrongClock = new(Code.Unavailable, "The clock of this host is wrong. Send the request again with a new signature.");
    private static readonly Refusal OtherRegistry = new(Code.WrongCluster, $"The request is rejected, because {ForeignCursors.Refusal.Detail}.");
    private static readonly Refusal LostAccess = new(Code.NotAMember, $"The request is rejected, because {MemberCondition.Lost.Detail}.");

    private Signer? _signer;

    protected override string Header => SignatureBase.InputHeader;

    private RequestSource Source => RequestOrigin.SourceOf(Context);

    protected override Task DelayAsync(Refusal refusal, Actor? caller) => Cost.OfAnswer(refusal.Code, request: null, bytes: 0) is > 0 and var units
        ? admission.Gate.DelayAsync(caller, Source, units, Context.RequestAborted)
        : Task.CompletedTask;

    protected override async ValueTask<Permit> QueueAsync()
    {
        var load = admission.Gate.Load;
        if (PeerRequests.IsForPeers(Context)) return await admission.QueueAsync(Context, load.Streams);
        if (IsRenewalThatCanWait()) await renewals.WaitAsync();
        var hasBody = Context.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody is true;
        return await admission.QueueAsync(Context, hasBody ? load.SignedWithBody : load.SignedWithoutBody);
    }

    // After a rejection for its time, a machine adopts the Date header, which shows this host's clock.
    protected override async Task<Refusal?> CheckAsync(ClaimsIdentity identity)
    {
        var refusal = await base.CheckAsync(identity);
        return refusal is not null && refusal.Code.Row().IsAboutClock && replica.HasWrongClock ? WrongClock : refusal;
    }

    protected override async Task<Refusal?> IdentifyAsync(PublicKey key, ClaimsIdentity identity)
    {
        if (!replica.IsStarted) return Unavailable;
        var reading = replica.TryReadAsync((key, TimeProvider.GetUtcNow().ToUnixTimeMilliseconds()), FindSigner, Context.RequestAborted);
        if (!await replica.WaitUnlessCutOffAsync(reading)) return Unavailable;
        var read = await reading;
        if (read.Code == Code.Unavailable) return Unavailable;
        if (PeerRequests.IsForOtherRegistry(Context, replica, isSignerKnown: read.Answer is not null)) return OtherRegistry;
        if (read.Answer is not { } signer) return DescribeUnknown(key);
        NodeClaims.Add(identity, signer.Node, signer.KeyVersion);
        _signer = signer;
        return null;
    }

    protected override ValueTask<Refusal?> CheckRouteAsync() => new(routes.Run(Context, _signer!));

    protected override Task HandleForbiddenAsync(AuthenticationProperties properties) =>
        PeerRequests.HasLostAccess(Context) ? RefusalAnswer.WriteAsync(Context, LostAccess) : base.HandleForbiddenAsync(properties);

    protected override async Task<Refusal?> UseOnceAsync(SignatureUse use, ClaimsPrincipal caller)
    {
        var actor = caller.GetActor();
        var id = new RequestId(FirstSession + (ulong)use.Created, (ulong)(use.Id >> 65));

        // A known replay adds nothing to the log, and does not count towards the rate of its node.
        if (replica.Read((actor, id), static (state, of) => new SessionRecords(state).IsDecided(of.actor, of.id))) return Replay;
        using var permit = await admission.Gate.EnterAsync(actor, (id, IsFresh: true), Source, Cost.OfRoute, Context.RequestAborted);
        if (permit.Refusal is { } refused) return new(refused.Code, "The node sends too many requests.") { RetryAfter = refused.RetryAfter };

        // Each copy of the request has another fingerprint. So only the first copy succeeds, even if its replica must propose it twice.
        var proposal = new Proposal(id, Fingerprint.FromBytes(RandomNumberGenerator.GetBytes(Fingerprint.Length)), actor, new RenewNode(actor.Node)) { IssuedAt = use.Created };
        var outcome = await replica.OpenLane().ProposeAsync(proposal, Context.RequestAborted);
        return outcome.Code switch
        {
            Code.Ok => null,
            Code.RequestIdReused or Code.RequestSettled => Replay,
            Code.StaleCredential or Code.NodeNotFound => Unknown,
            var code when code.Row().Kind == CodeKind.Untimely => new(code, code.ToText()),
            _ => Unavailable,
        };
    }

    // The signature is not verified yet, and this replica may lag. Either can only change whether the request waits.
    private bool IsRenewalThatCanWait() => Context.GetEndpoint()?.Metadata.Contains(RenewalGroups.Route) is true && replica.IsStarted
        && MessageSignature.ReadAll(Request) is [{ Key: { } key }] && replica.Read((key, replica.ClockMs), HasTimeToSpare);

    private static bool HasTimeToSpare(MembershipState state, (PublicKey Key, long Now) of) =>
        new CredentialRecords(state).FindNode(of.Key) is { } node && state.Tables.Ends.EndOf(node) - Math.Max(of.Now, state.ClusterTime) > SpareLeaseMinMs;

    // A machine tries its former keys if the cluster is a restored one, and tells its user if its node has a newer key.
    private Refusal DescribeUnknown(PublicKey key)
    {
        Response.Headers[MachineHeaders.Cluster] = replica.ClusterId;
        if (replica.Read(key, FindNodeOfFormerKey) is { } node) Response.Headers[MachineHeaders.Node] = $"{node}";
        return Unknown;
    }

    private static NodeId? FindNodeOfFormerKey(MembershipState state, PublicKey key) =>
        state.Tables.KeyHolders.TryGetValue(key, out var holder) && state.Tables.TryGetNode(holder.Node, out var node) && node.PublicKey != key
            ? holder.Node
            : null;

    private static QueryResult<Signer> FindSigner(MembershipState state, (PublicKey Key, long Now) of)
    {
        var present = state.AsOf(of.Now);
        var id = new CredentialRecords(state).FindNode(of.Key) ?? NodeId.Nobody;
        return present.Tables.TryGetNode(id, out var node)
            ? QueryResult<Signer>.Ok(new(id, node.KeyVersion, present.Tables.CheckActiveAnywhere(id), present.Tables.IsSuspended(id)))
            : QueryResult<Signer>.Rejected(Code.NodeNotFound);
    }
}
