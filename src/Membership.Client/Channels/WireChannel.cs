using Membership.Protocol.Answers;
using Membership.Protocol.Commands;
using Membership.Protocol.Frames;
using Membership.Protocol.Requests;

namespace Membership.Client;

/// <summary>Carries calls to remote replicas, as JSON in frames.</summary>
internal sealed class WireChannel : ICommandChannel
{
    private readonly MembershipClientOptions _options;
    private readonly LearnedReplicas _learned;
    private readonly ReplicaSelector _replicas;
    private readonly RequestSender _sender;

    public WireChannel(MembershipClientOptions options)
        : this(options, new(options), options.AnswerLimit)
    {
    }

    private WireChannel(MembershipClientOptions options, LearnedReplicas learned, TimeSpan answerLimit)
    {
        (_options, _learned) = (options, learned);
        _replicas = new(options, learned, answerLimit);
        _sender = new(_replicas, options);
    }

    public long RetryCount => _sender.RetryCount;

    public PreparedRequest Prepare(in Outgoing mutation, RequestStamp stamp) => Seal(mutation, stamp, mutation.Identity);

    public ValueTask<SendResult> SendAsync(PreparedRequest mutation, Attempts attempts, TimeSpan limit, CancellationToken cancel) =>
        new(_sender.SendAsync((SealedRequest)mutation, attempts, limit, cancel));

    // Each attempt of a query is sealed again, because a signature is valid for only two minutes. Attempts may differ, because a query has no request id.
    public ValueTask<SendResult> AskAsync(Outgoing query, TimeSpan limit, CancellationToken cancel) =>
        new(_sender.AskAsync(link => SealQuery(query, link), limit, cancel, query.Call.Definition is QueryDefinition { IsAboutReplica: true }));

    public ICommandChannel OpenAnother(TimeSpan answerLimit) => new WireChannel(_options with { ConnectionsPerReplica = 1 }, _learned, answerLimit);

    public void MoveOn() => _replicas.MoveOnFrom(_replicas.Current);

    public void Dispose() => _replicas.Dispose();

    // Over TLS, a node signs only until the connection remembers its key. A connection remembers one node, so other nodes that share it always sign.
    private SealedRequest SealQuery(in Outgoing query, ReplicaLink link)
    {
        var (identity, remembered) = (query.Identity, link.Signer);
        var isPlain = query.Call.Definition is QueryDefinition { IsPlain: true };
        if (_options.Tls is null || identity.Signer is not { } node || !isPlain || (remembered is not null && remembered.Signer != node))
            return Seal(query, stamp: null, identity);
        var isRemembered = remembered == identity;
        var request = isRemembered
            ? Seal(query with { RememberedSigner = node }, stamp: null, ClientIdentity.Anonymous)
            : Seal(query with { RememberOn = link.ConnectionId }, stamp: null, identity);
        (request.Proves, request.ReliesOnConnection) = (isRemembered ? null : identity, isRemembered);
        return request;
    }

    private SealedRequest Seal(Outgoing call, RequestStamp? stamp, ClientIdentity shown)
    {
        // An anonymous caller may ask for the status to learn the id.
        var omitsCluster = shown.Signs(stamp) || (shown == ClientIdentity.Anonymous && call.Call.Definition.Name == "status");
        var sent = call with { WantsEndPoints = _learned.ShouldAsk(), Cluster = omitsCluster ? null : call.Cluster };
        var request = shown.Seal(sent, stamp, _options.Cluster, _options.TimeProvider);
        request.IsStaleRead = call.Options is { Consistency: Consistency.Stale };
        if (request.Frame.Length > Frame.AnonymousBytesMax) Introduce(request, call.Identity);
        return request;
    }

    private void Introduce(SealedRequest request, ClientIdentity identity) => request.Introduction = () =>
    {
        var introduction = identity.Seal(new(ClusterCommands.Status.With(default), identity), stamp: null, _options.Cluster, _options.TimeProvider);
        introduction.BytesIntroduced = request.Frame.Length;
        return introduction;
    };
}
