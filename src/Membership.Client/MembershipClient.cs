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
/// A registry client with a method for each command. It retries a write (mutation) with the same bytes and request id until a replica returns the outcome or
/// the <see cref="MembershipClientOptions.RequestLimit"/> timeout elapses.
/// </summary>
/// <remarks>
/// <para>
/// The client is thread-safe and connects on demand. Writes are applied in call order even if you do not await each one. The exception is a write that is
/// retried after a connection failure or an error such as <c>rate_limited</c>, which may be applied after later writes. Queries may overtake writes.
/// </para>
/// <para>
/// <see cref="Done{T}"/> needs no retry. <see cref="Rejected{T}"/> means that nothing changed, so retrying is safe, but fix the cause first if
/// <see cref="Rejected{T}.MayRetry"/> is false. After <see cref="Unknown{T}"/>, either retry with <see cref="RepeatAsync"/> or check the state first. An
/// <see cref="OperationCanceledException"/> also leaves a write's outcome unknown.
/// </para>
/// <para>
/// Each method documents its own error codes. Any request can also fail with <c>invalid_argument</c> for an invalid field, or with a credential error:
/// <c>signature_required</c>, <c>signature_invalid</c>, <c>unknown_signer</c>, <c>wrong_cluster</c>, <c>stale_credential</c>, <c>admin_token_invalid</c>,
/// <c>admin_disabled</c> or <c>tls_required</c>. Writes to network 0, the backbone, always fail with <c>backbone</c>. A write can also fail with
/// <c>state_full</c> if it would exceed the state's capacity, or with <c>read_only</c> if the token is read-only.
/// </para>
/// <para>
/// Every method throws <see cref="ArgumentException"/> if the request exceeds 4 MiB, <see cref="InvalidDataException"/> if the response is invalid,
/// <see cref="PlaintextTokenException"/> if it would send a token to another machine unencrypted, and <see cref="ObjectDisposedException"/> if the client has
/// been disposed.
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
    /// <param name="options">The replica addresses and timeouts.</param>
    /// <param name="identity">The credential.</param>
    /// <exception cref="ArgumentException">An option is missing or out of range.</exception>
    public MembershipClient(MembershipClientOptions options, ClientIdentity identity)
        : this(Required(identity), CopyChecked(options)) => NamedCluster = options.NamesCluster ? options.Cluster : null;

    private MembershipClient(ClientIdentity identity, MembershipClientOptions options)
        : this(options, identity, new WireChannel(options))
    {
    }

    private MembershipClient(MembershipClientOptions options, ClientIdentity identity, ICommandChannel channel)
    {
        (_options, _channel, _ownsConnections) = (options, channel, true);
        Identity = Admit(identity);
        Limit = options.RequestLimit;
        HasChosenLimit = options.HasChosenLimit;
        var keepsOrder = options is { AnyOrder: false, ConnectionsPerReplica: 1 };
        _session = new(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))), options.OutcomesKept, keepsOrder);
        _clockDoubt = new(options.TimeProvider);
    }

    private MembershipClient(MembershipClient of)
    {
        (_options, _channel, _session, _clockDoubt) = (of._options, of._channel, of._session, of._clockDoubt);
        Identity = of.Identity;
        Limit = of.Limit;
        HasChosenLimit = of.HasChosenLimit;
        NamedCluster = of.NamedCluster;
        KeyedId = of.KeyedId;
        Notes = of.Notes;
        ReportDryRun = of.ReportDryRun;
    }

    /// <summary>The credential that authenticates this client's requests.</summary>
    public ClientIdentity Identity { get; private init; }

    /// <summary>The total number of retries by this client and all clients that share its connections.</summary>
    public long RetryCount => _channel.RetryCount + _session.ResentCount;

    /// <summary>The id of the cluster for which the client signs.</summary>
    internal string Cluster => _options.Cluster;

    private TimeSpan Limit { get; init; }

    private bool HasChosenLimit { get; init; }

    // The cluster that requests without a signature name; null for none.
    private string? NamedCluster { get; init; }

    // The request id that stands for the idempotency key.
    private RequestId? KeyedId { get; init; }

    private AuditNotes Notes { get; init; }

    private Action<ImmutableArray<WatchedEvent>>? ReportDryRun { get; init; }

    /// <summary>
    /// Returns a client that uses a different credential. It shares this client's connections and session, so disposing it has no effect. For in-process calls,
    /// the identity can be an <see cref="Actor"/>.
    /// </summary>
    /// <exception cref="ArgumentException">The identity is an actor, and the client is remote.</exception>
    public MembershipClient As(ClientIdentity identity)
    {
        ArgumentNullException.ThrowIfNull(identity);
        return new(this) { Identity = Admit(identity) };
    }

    /// <summary>Returns a client with a different request timeout, which must be positive. It shares this client's connections and session.</summary>
    public MembershipClient Within(TimeSpan limit)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(limit, TimeSpan.Zero);
        return new(this) { Limit = limit, HasChosenLimit = true };
    }

    /// <summary>
    /// Returns a client that deduplicates one write by an idempotency key. Sending the same write with the same key, from any process to any replica, returns
    /// the original outcome. Reusing the key for a different write fails with <c>request_id_reused</c>. The cluster retains keys for 24 hours if deduplication
    /// memory allows, and always for at least four minutes.
    /// </summary>
    /// <param name="key">A string of 1 to 256 UTF-8 bytes, such as a UUID. Keys are scoped to the caller, and all registry admins share one scope.</param>
    /// <exception cref="ArgumentException">The key is empty or too long.</exception>
    public MembershipClient WithIdempotencyKey(string key) => new(this) { KeyedId = RequestId.ForKey(key) };

    /// <summary>Returns a client that attaches a reason to its writes, recorded as <c>audit_reason</c> in the audit trail.</summary>
    /// <param name="reason">Up to 256 UTF-8 bytes without control characters.</param>
    public MembershipClient WithAuditReason(string reason) => new(this) { Notes = Notes with { Reason = Required(reason) } };

    /// <summary>
    /// Returns a client that attributes its writes to a person. The name appears as <c>on_behalf_of</c> in audit records, events and subscription deliveries.
    /// </summary>
    /// <remarks>The name does not affect permissions. If the client uses a node key or network token, its writes fail with <c>admin_required</c>.</remarks>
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
    /// Retries one of this client's writes with its original request id, so that it is never applied twice. The cluster returns the original outcome if it has
    /// already processed the write, and processes it now otherwise.
    /// </summary>
    /// <param name="outcome">The outcome of one of the last <see cref="MembershipClientOptions.OutcomesKept"/> mutations.</param>
    /// <param name="cancel">Cancels waiting for the response.</param>
    /// <returns>
    /// The outcome, or <see cref="Unknown{T}"/> if the replicas no longer retain it. A token-authenticated write older than
    /// <see cref="MembershipClientOptions.RepeatLimit"/> also returns <see cref="Unknown{T}"/> and is not sent, because the replicas may have forgotten its
    /// first attempt.
    /// </returns>
    /// <exception cref="ArgumentException">The outcome belongs to a query, or to a mutation of another client.</exception>
    public async Task<ClientOutcome<T>> RepeatAsync<T>(ClientOutcome<T> outcome, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(outcome);
        if (outcome.Sent is not { Request.Id: { } id } sent)
            throw new ArgumentException("A query cannot be retried by request id: send it again.", nameof(outcome));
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

    /// <summary>Closes the connections. In-flight requests complete with an unknown outcome or are rejected as unavailable.</summary>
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
            ? new(_options with { Cluster = status.Answer.Cluster }, Identity) { Limit = Limit, HasChosenLimit = HasChosenLimit }
            : null;

    /// <summary>Sends a change, or its dry run if this client is set to do so.</summary>
    internal Task<ClientOutcome<T>> MutateAsync<T>(Call<T> change, CancellationToken cancel) =>
        ReportDryRun is null ? SendAsync(change, cancel) : AskAsync(DryRunOf(change, ReportDryRun), options: null, cancel);

    private static MembershipClientOptions CopyChecked(MembershipClientOptions options)
    {
        Required(options).Check();
        return options with { Tls = options.Tls is { } tls ? tls with { } : null };
    }

    private ClientIdentity Admit(ClientIdentity identity) => identity.Caller is null || _channel is LocalChannel
        ? identity
        : throw new ArgumentException("A remote client needs a token or a key. An actor is valid only within the process of a replica.", nameof(identity));

    private async Task<ClientOutcome<T>> SendAsync<T>(Call<T> change, CancellationToken cancel)
    {
        var time = _options.TimeProvider;
        var timeout = new QueueTimeout(time, LimitOf(TimeSpan.Zero), Restarts: !HasChosenLimit);
        var beginning = _session.BeginAsync(CallerOf(change), timeout, cancel);
        var hasWaited = !beginning.IsCompleted;
        var stamp = (await beginning.ConfigureAwait(false)) with { OmitsTime = _clockDoubt.IsActive };
        var isUnknown = false;
        try
        {
            var request = Prepare(change, stamp);
            if (timeout.Restarts && stamp.Slot is { Earlier: { IsCompleted: false } earlier })
            {
                hasWaited = true;
                await (timeout with { Limit = LimitOf(request.TransferTime) }).WaitAsync(earlier, stamp.Progress, cancel).ConfigureAwait(false);

                // Nothing was sent yet, and the request must not expire while it is retried.
                if (RepeatTimeLeft(request) < LimitOf(request.TransferTime)) request = Prepare(change, stamp);
            }

            var began = timeout.StartOf(stamp.Progress);
            for (; ; hasWaited = true)
            {
                // A request that has its whole timeout needs no timer of its own.
                var left = LimitOf(request.TransferTime) - (hasWaited ? time.GetElapsedTime(began) : TimeSpan.Zero);
                var result = await _channel.SendAsync(request, Attempts.OfMutation, stamp.HasTimedOut ? TimeSpan.Zero : left, cancel).ConfigureAwait(false);
                request.IsReplaceable = false;
                isUnknown = result.IsUnknown;
                if (result.IsFinal) stamp.Progress.LatestAt = time.GetTimestamp();
                if (FindReplacement(request, result) is not { } replacement) return result.ToOutcome(change, new(request, change));
                stamp = replacement;
                request = Prepare(change, stamp);
            }
        }
        finally
        {
            _session.End(stamp, isUnknown);
            stamp.Slot?.Pass();
        }
    }

    // Returns the stamp for another try after a rejection that the client can remedy. It has the same id, so at most one version takes effect.
    private RequestStamp? FindReplacement(PreparedRequest request, in SendResult result)
    {
        if (result.NeedsSettling) return _session.TryResend(request.Stamp);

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

    // A replica cuts these lists into pages even without a limit. The result has the revision of the first page, so a watch from there misses nothing.
    private async Task<ClientOutcome<ListPage<T>>> AskForPagesAsync<T>(Call<ListPage<T>> call, ListOptions? options, CancellationToken cancel)
    {
        var first = await AskAsync(call, options, cancel).ConfigureAwait(false);
        if (options?.Limit is not null || first is not Done<ListPage<T>> { Answer: { Next: not null } page }) return first;
        List<T> items = [.. page.Items];
        while (page.Next is not null)
        {
            var outcome = await AskAsync(call, (options ?? new()) with { After = page.Next }, cancel).ConfigureAwait(false);
            if (outcome is not Done<ListPage<T>> next) return outcome;
            page = next.Answer;
            items.AddRange(page.Items);
        }

        return new Done<ListPage<T>>(new([.. items], null), first.Revision, sent: null) { Age = first.Age };
    }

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
