using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Membership.Protocol.Answers;
using Membership.Protocol.Commands;
using Membership.Protocol.Frames;
using Membership.Protocol.Forms;
using Membership.Protocol.Requests;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

/// <summary>
/// A client of a registry. Each method is one command. A mutation is a request that can change the registry. The client repeats a mutation, with the same
/// bytes and request id, until a replica returns the outcome or the <see cref="MembershipClientOptions.RequestLimit"/> has passed.
/// </summary>
/// <remarks>
/// <para>
/// Thread-safe. Mutations take effect in the order of their calls, even without waiting for answers. A mutation that must be sent again, after a broken
/// connection or a refusal such as <c>rate_limited</c>, may take effect after later ones. Queries may overtake mutations. Connections are opened when they
/// are needed.
/// </para>
/// <para>
/// May I retry? After <see cref="Done{T}"/>, a retry is not necessary. After <see cref="Rejected{T}"/>, you may retry, because the request changed nothing.
/// If <see cref="Rejected{T}.MayRetry"/> is false, correct the cause first. After <see cref="Unknown{T}"/>, retry only by <see cref="RepeatAsync"/>, or read
/// the state first. An <see cref="OperationCanceledException"/> also leaves the outcome of a mutation unknown.
/// </para>
/// <para>
/// The documentation of each method lists the codes with which the registry can reject the request. In addition, the registry rejects every request with an
/// invalid field (<c>invalid_argument</c>) or an invalid credential. The codes for credentials are <c>signature_required</c>, <c>signature_invalid</c>,
/// <c>unknown_signer</c>, <c>wrong_cluster</c>, <c>stale_credential</c>, <c>admin_token_invalid</c>, <c>admin_disabled</c> and <c>tls_required</c>. A
/// mutation of network 0, the backbone, is always rejected with <c>backbone</c>. A mutation can also get <c>state_full</c> when the state has no room for it,
/// and <c>read_only</c> with a read-only token.
/// </para>
/// <para>
/// Every method throws an <see cref="ArgumentException"/> for a request of more than 4 MiB, and an <see cref="InvalidDataException"/> for an invalid
/// answer. It throws a <see cref="PlaintextTokenException"/> when it would send a token to another machine in plain text. After the client was disposed,
/// it throws an <see cref="ObjectDisposedException"/>.
/// </para>
/// </remarks>
public sealed partial class MembershipClient : IMembership, IAsyncDisposable
{
    private readonly MembershipClientOptions _options;
    private readonly ICommandChannel _channel;
    private readonly ClientSession _session;
    private readonly ClockDoubt _clockDoubt;
    private readonly bool _ownsConnections;

    /// <summary>Creates a client with its own connections and session.</summary>
    /// <param name="options">The replicas and the time limits.</param>
    /// <param name="identity">The credential.</param>
    /// <exception cref="ArgumentException">An option is missing or out of range.</exception>
    public MembershipClient(MembershipClientOptions options, ClientIdentity identity)
        : this(Checked(options), Required(identity), new WireChannel(options)) => NamedCluster = options.NamesCluster ? options.Cluster : null;

    private MembershipClient(MembershipClientOptions options, ClientIdentity identity, ICommandChannel channel)
    {
        (_options, _channel, _ownsConnections) = (options, channel, true);
        Identity = Admit(identity);
        Limit = options.RequestLimit;
        var keepsOrder = options is { AnyOrder: false, ConnectionsPerReplica: 1 };
        _session = new(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))), options.OutcomesKept, keepsOrder);
        _clockDoubt = new(options.TimeProvider);
    }

    private MembershipClient(MembershipClient of)
    {
        (_options, _channel, _session, _clockDoubt) = (of._options, of._channel, of._session, of._clockDoubt);
        Identity = of.Identity;
        Limit = of.Limit;
        NamedCluster = of.NamedCluster;
        KeyedId = of.KeyedId;
        Notes = of.Notes;
        ReportDryRun = of.ReportDryRun;
    }

    /// <summary>The credential with which this client sends requests.</summary>
    public ClientIdentity Identity { get; private init; }

    /// <summary>The number of repeated attempts, by this client and all clients that share its connections.</summary>
    public long RetryCount => _channel.RetryCount;

    /// <summary>The id of the cluster for which the client signs.</summary>
    internal string Cluster => _options.Cluster;

    private TimeSpan Limit { get; init; }

    // The cluster that requests without a signature name; null for none.
    private string? NamedCluster { get; init; }

    // The request id that stands for the idempotency key.
    private RequestId? KeyedId { get; init; }

    private AuditNotes Notes { get; init; }

    private Action<ImmutableArray<WatchedEvent>>? ReportDryRun { get; init; }

    /// <summary>
    /// Returns a client with another credential. The new client shares the connections and the session of this client. Disposing the new client has no
    /// effect. Within the process of a replica, the identity can be an <see cref="Actor"/>.
    /// </summary>
    /// <exception cref="ArgumentException">The identity is an actor, and the client is remote.</exception>
    public MembershipClient As(ClientIdentity identity)
    {
        ArgumentNullException.ThrowIfNull(identity);
        return new(this) { Identity = Admit(identity) };
    }

    /// <summary>
    /// Returns a client with another time limit for each request. The limit must be above 0. The new client shares the connections and the session of this
    /// client.
    /// </summary>
    public MembershipClient Within(TimeSpan limit)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(limit, TimeSpan.Zero);
        return new(this) { Limit = limit };
    }

    /// <summary>
    /// Returns a client for one change that must not happen twice. The same change under the same key returns the first outcome, from any process and any
    /// replica. Another change under the key is rejected with <c>request_id_reused</c>. The cluster remembers a key for 24 hours if it has room, and always for
    /// four minutes.
    /// </summary>
    /// <param name="key">Any text of 1 to 256 UTF-8 bytes, such as a UUID. All registry admins share their keys. Other callers have their own.</param>
    /// <exception cref="ArgumentException">The key is empty or too long.</exception>
    public MembershipClient WithIdempotencyKey(string key) => new(this) { KeyedId = RequestId.ForKey(key) };

    /// <summary>Returns a client whose changes carry a reason. The audit trail keeps it as the attribute <c>audit_reason</c>.</summary>
    /// <param name="reason">Up to 256 UTF-8 bytes without control characters.</param>
    public MembershipClient WithAuditReason(string reason) => new(this) { Notes = Notes with { Reason = Required(reason) } };

    /// <summary>
    /// Returns a client whose changes name the person that the host acts for. Audit records, events and deliveries keep the name as <c>on_behalf_of</c>.
    /// </summary>
    /// <remarks>The name gives no rights and limits none. With a node's key or a network's token, changes are rejected with <c>admin_required</c>.</remarks>
    /// <param name="person">1 to 256 UTF-8 bytes without control characters, such as the subject of a login.</param>
    /// <exception cref="ArgumentException">The name is empty.</exception>
    public MembershipClient OnBehalfOf(string person)
    {
        ArgumentException.ThrowIfNullOrEmpty(person);
        return new(this) { Notes = Notes with { Person = person } };
    }

    IMembership IMembership.OnBehalfOf(string person) => OnBehalfOf(person);

    IMembership IMembership.WithAuditReason(string reason) => WithAuditReason(reason);

    IMembership IMembership.As(ClientIdentity identity) => As(identity);

    IMembership IMembership.Within(TimeSpan limit) => Within(limit);

    IMembership IMembership.WithIdempotencyKey(string key) => WithIdempotencyKey(key);

    /// <summary>
    /// Sends a mutation of this client again under the same request id. If the replicas have already processed the mutation, they return its first outcome.
    /// Otherwise they process the mutation now. A mutation never takes effect twice.
    /// </summary>
    /// <param name="outcome">The outcome of one of the last <see cref="MembershipClientOptions.OutcomesKept"/> mutations.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns>
    /// The outcome, or <see cref="Unknown{T}"/> when the replicas no longer have it. Replicas of version 0.1.0 cannot reject a mutation with a token
    /// as too old. When such a mutation is older than <see cref="MembershipClientOptions.RepeatLimit"/>, the method therefore sends nothing and returns
    /// <see cref="Unknown{T}"/>.
    /// </returns>
    /// <exception cref="ArgumentException">The outcome belongs to a query, or to a mutation of another client.</exception>
    public async Task<ClientOutcome<T>> RepeatAsync<T>(ClientOutcome<T> outcome, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(outcome);
        if (outcome.Sent is not { Request.Id: { } id } sent) throw new ArgumentException("A query cannot be repeated: send it again.", nameof(outcome));
        if (sent.Request.Stamp.Session != _session && !id.IsOfKey) throw new ArgumentException("The request was sent by another client.", nameof(outcome));
        if (!sent.Request.IsSigned && RepeatTimeLeft(sent.Request) <= TimeSpan.Zero) return new Unknown<T>(sent);
        if (!id.IsOfKey) _session.Reopen(sent.Request.Stamp);
        var isUnknown = outcome is Unknown<T>;
        try
        {
            var attempts = outcome is Rejected<T> ? Attempts.OfMutation : Attempts.OfMutation.After(Code.OutcomeUnknown);
            var result = await _channel.SendAsync(sent.Request, attempts, LimitOf(sent.Request.TransferTime), cancel).ConfigureAwait(false);
            isUnknown = result.IsUnknown;
            return result.ToOutcome(sent.Call, sent);
        }
        finally
        {
            if (!id.IsOfKey) _session.End(sent.Request.Stamp, isUnknown);
        }
    }

    /// <summary>Closes the connections. Open requests end with an unknown outcome, or are rejected as unavailable.</summary>
    public ValueTask DisposeAsync()
    {
        if (_ownsConnections) _channel.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Returns an admin's client for a replica in the same process.</summary>
    internal static MembershipClient InProcess(string cluster, TimeProvider time, InProcessCall call, Func<string?>? outage = null)
    {
        var options = new MembershipClientOptions { Cluster = cluster, Replicas = [], AnyOrder = true, TimeProvider = time };
        return new(options, Actor.Admin(), new LocalChannel(call, outage, options));
    }

    /// <summary>Returns a client whose requests name this cluster, unless they name one already. The endpoints may belong to several clusters by mistake.</summary>
    internal MembershipClient StayAt(string cluster) => new(this) { NamedCluster = NamedCluster ?? cluster };

    /// <summary>Returns a new client for the cluster that now answers at this client's replicas; null when none answers. The caller disposes it.</summary>
    internal async Task<MembershipClient?> FindRestoredAsync(CancellationToken cancel) =>
        _channel is WireChannel && await As(ClientIdentity.Anonymous).GetStatusAsync(cancel).ConfigureAwait(false) is Done<StatusAnswer> status
            ? new(_options with { Cluster = status.Answer.Cluster }, Identity) { Limit = Limit }
            : null;

    /// <summary>Sends a change, or its dry run if this client is set to do so.</summary>
    internal Task<ClientOutcome<T>> MutateAsync<T>(Call<T> change, CancellationToken cancel) =>
        ReportDryRun is null ? SendAsync(change, cancel) : AskAsync(DryRunOf(change, ReportDryRun), options: null, cancel);

    private static MembershipClientOptions Checked(MembershipClientOptions options)
    {
        Required(options).Check();
        return options;
    }

    private ClientIdentity Admit(ClientIdentity identity) => identity.Caller is null || _channel is LocalChannel
        ? identity
        : throw new ArgumentException("A remote client needs a token or a key. An actor is valid only within the process of a replica.", nameof(identity));

    private async Task<ClientOutcome<T>> SendAsync<T>(Call<T> change, CancellationToken cancel)
    {
        var time = _options.TimeProvider;
        var began = time.GetTimestamp();
        var beginning = _session.BeginAsync(CallerOf(change), LimitOf(TimeSpan.Zero), time, cancel);
        var hasWaited = !beginning.IsCompleted;
        var stamp = (await beginning.ConfigureAwait(false)) with { OmitsTime = _clockDoubt.IsActive };
        var isUnknown = false;
        try
        {
            for (; ; hasWaited = true)
            {
                // A request that has its whole timeout needs no timer of its own.
                var request = Prepare(change, stamp);
                var left = LimitOf(request.TransferTime) - (hasWaited ? time.GetElapsedTime(began) : TimeSpan.Zero);
                var result = await _channel.SendAsync(request, Attempts.OfMutation, stamp.HasTimedOut ? TimeSpan.Zero : left, cancel).ConfigureAwait(false);
                request.IsReplaceable = false;
                isUnknown = result.IsUnknown;
                if (FindReplacement(request, result) is not { } replacement) return result.ToOutcome(change, new(request, change));
                stamp = replacement;
            }
        }
        finally
        {
            _session.End(stamp, isUnknown);
            stamp.Turn?.Pass();
        }
    }

    // Returns the stamp for another try after a rejection that the client can remedy. It has the same id, so at most one version takes effect.
    private RequestStamp? FindReplacement(PreparedRequest request, in SendResult result)
    {
        if (result.NeedsSettling) return _session.ReleaseOutcomes(request.Stamp);

        // A rejection with a field is about the clock of a machine that enrols.
        var isAboutOwnClock = result.Rejection is { Field: null } rejection && rejection.Code.Row().IsAboutClock;
        var canOmitTime = !request.Stamp.OmitsTime && !request.IsSigned;
        if (!isAboutOwnClock || !canOmitTime) return null;
        _clockDoubt.Begin();
        return request.Stamp with { OmitsTime = true };
    }

    private CallerKey CallerOf(Call change)
    {
        if (KeyedId is not null || change.CreatesKey) return Identity.CallerKey with { IsKeyed = true };
        var isPlainRenewal = change.Definition == NodeCommands.RenewNode && Notes is { Reason: null or "", Person: null };
        return isPlainRenewal && Identity.Caller is { Kind: ActorKind.Node } ? CallerKey.HostRenewals : Identity.CallerKey;
    }

    private PreparedRequest Prepare(Call change, RequestStamp stamp)
    {
        var key = KeyedId ?? (change.CreatesKey ? RequestId.ForKey(RandomNumberGenerator.GetHexString(32)) : null);
        var outgoing = new Outgoing(change, Identity) { Notes = Notes, Cluster = NamedCluster };
        var request = _channel.Prepare(outgoing, key is { } keyed ? stamp with { Id = keyed, Settled = null } : stamp);
        request.Stamp = stamp;
        request.IsReplaceable = true;
        return request;
    }

    // Replicas of version 0.1.0 would drop the token and leave the network open, so the client does not send such a request.
    private static Task<ClientOutcome<T>> RefuseUnusedToken<T>() => Task.FromResult<ClientOutcome<T>>(new Rejected<T>(
        Rejection.From(Code.InvalidArgument) with { Field = Field.Token.Name, Detail = $"{NetworkCommands.UnusedToken}" }, sent: null));

    private Task<ClientOutcome<T>> AskAsync<T>(Call<T> query, QueryOptions? options, CancellationToken cancel) => AskAsync(_channel, query, options, Limit, cancel);

    // A stale read within the process has its answer at once, and then needs no asynchronous method. Failures belong into the task all the same.
    private Task<ClientOutcome<T>> AskAsync<T>(ICommandChannel channel, Call<T> query, QueryOptions? options, TimeSpan limit, CancellationToken cancel)
    {
        try
        {
            var outgoing = new Outgoing(query, Identity) { Options = options, Cluster = NamedCluster };
            var asking = channel.AskAsync(outgoing, limit, cancel);
            return asking.IsCompletedSuccessfully ? Task.FromResult(asking.Result.ToOutcome(query, sent: null)) : FinishAsync(asking, query);
        }
        catch (Exception e)
        {
            return FinishAsync(ValueTask.FromException<SendResult>(e), query);
        }
    }

    private static async Task<ClientOutcome<T>> FinishAsync<T>(ValueTask<SendResult> asking, Call<T> query) =>
        (await asking.ConfigureAwait(false)).ToOutcome(query, sent: null);

    private static async IAsyncEnumerable<T> EnumerateAsync<T>(
        Func<ListOptions, CancellationToken, Task<ListPage<T>>> list,
        QueryOptions? options,
        [EnumeratorCancellation] CancellationToken cancel)
    {
        PageCursor? after = null;
        do
        {
            var part = new ListOptions
            {
                Limit = ListOptions.LimitMax,
                After = after,
                Consistency = options?.Consistency ?? default,
                MaxLagMs = options?.MaxLagMs,
                MinRevision = options?.MinRevision,
                AtRevision = options?.AtRevision,
            };
            var page = await list(part, cancel).ConfigureAwait(false);
            foreach (var item in page.Items) yield return item;
            after = page.Next;
        }
        while (after is not null);
    }

    private TimeSpan LimitOf(TimeSpan transferTime)
    {
        var limit = MembershipClientOptions.RepeatLimit;
        return Limit < limit - transferTime ? Limit + transferTime : limit;
    }

    private TimeSpan RepeatTimeLeft(PreparedRequest request) =>
        MembershipClientOptions.RepeatLimit - _options.TimeProvider.GetElapsedTime(request.SealedAt);
}
