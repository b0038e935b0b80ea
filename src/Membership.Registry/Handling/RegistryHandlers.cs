using System.Runtime.CompilerServices;
using Membership.Client;
using Membership.Protocol.Answers;
using Membership.Protocol.Commands;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;
using Membership.Protocol.Tokens;
using Membership.Registry.Admission;
using Membership.Registry.Authentication;
using Membership.Registry.Handling;
using Membership.Registry.Requests;
using Membership.Registry.Telemetry;
using Membership.Replication;
using Membership.Replication.Certificates;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Registry;

/// <summary>Handles requests: parses a request, authenticates the caller, proposes a mutation or reads the state, and writes the response.</summary>
/// <remarks>
/// Thread-safe. Concurrent mutations are proposed in any order. A caller that needs an order must wait for each response. An invalid request never causes an
/// exception. Its response is an error. <see cref="HandleAsync(ReadOnlyMemory{byte}, RequestSource, CancellationToken)"/> serves every command. The methods for
/// single commands exist for callers that know the names of these methods from the Go package of the Pilot registry. A new command needs no such method.
/// </remarks>
public sealed partial class RegistryHandlers
{
    private readonly MembershipReplica _replica;
    private readonly Authenticator _authenticator;
    private readonly bool _servesStockClients;
    private readonly MutationAdmission _admission;
    private readonly MutationHandler _mutations;
    private readonly RejectedInputs _rejectedInputs;
    private readonly StockRegistrationHandler _registrations;
    private readonly QueryHandler _queries;
    private readonly OperatorHandler _operators;
    private readonly WatchHandler _watches;
    private readonly PeerWatchHandler _peers;
    private readonly RequestInstruments _instruments;
    private readonly CertificateIssuer _issuer;
    private readonly Func<bool> _lacksVote;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly LogThrottle _refusals;

    /// <summary>Creates the handlers of a replica.</summary>
    /// <param name="replica">
    /// The replica. The caller disposes it. Until the replica is started, the response to each valid request is <see cref="Code.Unavailable"/>.
    /// </param>
    /// <param name="options">The options. They must not change afterwards.</param>
    /// <param name="secret">The cluster's secret, which the caller disposes.</param>
    /// <param name="time">The clock of the replica; null for the system clock.</param>
    /// <param name="logger">Logs rejected credentials without their values; null for no log.</param>
    public RegistryHandlers(
        MembershipReplica replica,
        RegistryOptions options,
        ClusterSecret secret,
        TimeProvider? time = null,
        ILogger<RegistryHandlers>? logger = null)
    {
        ArgumentNullException.ThrowIfNull(replica);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(secret);
        _replica = replica;
        Options = options;
        _logger = GuardedLoggers.Guard(logger);
        _time = time ??= TimeProvider.System;
        _instruments = new(replica, time);
        _refusals = new(LogThrottle.ConnectionPause, time);
        _issuer = new(replica.ClusterId, secret, options.MemberCertificateLifetime, time);
        _lacksVote = () => replica.WaitsForVote;
        _servesStockClients = options.StockWords;
        Parser = new(options.StockWords);
        var tokens = new AdminTokens(options, secret, time, _logger);
        replica.Accept(tokens);
        _authenticator = new(replica, options, tokens);
        _queries = new(replica, options, _authenticator, time);
        Gate = new(replica, options, time, new LimitLog(_logger, time));
        Proofs = new(replica, options, time);
        _admission = new(replica, options, _queries, Gate, Proofs);
        var proposer = new MutationProposer(replica, secret, _authenticator);
        var dryRuns = new DryRuns(replica, options, Gate, proposer);
        _mutations = new(_authenticator, _admission, proposer, dryRuns, new(replica, options, time), new(replica, secret, time, _logger));
        _rejectedInputs = new(replica, tokens, time, _logger);
        _registrations = new(replica, _authenticator, _mutations);
        _operators = new(replica, _authenticator, _queries, time, _logger);
        _peers = new(replica, _queries, _authenticator, Gate, time, _logger);
        _watches = new(replica, options, _queries, _authenticator, Gate, time);
    }

    /// <summary>The replica.</summary>
    internal MembershipReplica Replica => _replica;

    /// <summary>The options.</summary>
    internal RegistryOptions Options { get; }

    /// <summary>The gate of all entrances.</summary>
    internal Gate Gate { get; }

    /// <summary>Checks the proofs of enrolment of all entrances.</summary>
    internal EnrolmentProofs Proofs { get; }

    /// <summary>The replica's instruments.</summary>
    internal ReplicaMeter Meter => _replica.Meter;

    /// <summary>Monitors the replica's certificates, including that of the endpoint.</summary>
    internal CertificateMonitor Certificates => _replica.Certificates;

    /// <inheritdoc cref="MutationAdmission.Pauses"/>
    internal ProcessPauses Pauses { get => _admission.Pauses; init => _admission.Pauses = value; }

    /// <summary>Parses requests.</summary>
    internal RequestParser Parser { get; }

    /// <summary>
    /// Returns a client that calls this replica within the process. It acts as an admin of the registry, and <see cref="MembershipClient.As"/> takes any
    /// <see cref="Actor"/>. Its requests pass the same checks as remote ones, but have no rate limits. Concurrent changes take effect in any order.
    /// </summary>
    public MembershipClient CreateClient() => MembershipClient.InProcess(_replica.ClusterId, _time, HandleAsync, () => _replica.Outage);

    /// <summary>Returns the number of successful requests that named a network at this replica since its start. Other replicas have their own counts.</summary>
    public long CountRequests(NetworkId network) => _instruments.CountOf(network);

    /// <summary>Handles the content of one frame.</summary>
    /// <param name="content">The content. It must not change until the method returns.</param>
    /// <param name="source">The origin of the request. With an address, the request has the rate limits of the registry's port.</param>
    /// <param name="token">Cancels the wait. A proposed mutation may still be applied.</param>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public ValueTask<RegistryAnswer> HandleAsync(ReadOnlyMemory<byte> content, RequestSource source, CancellationToken token = default) =>
        HandleAsync(ReadRequest.Of(content, Parser), AtOwnEndpoint(source), PipelineSlot.None, command: null, token);

    /// <summary>Answers a parsed request in order with the other requests of its connection.</summary>
    internal ValueTask<RegistryAnswer> HandleAsync(ReadRequest read, RequestSource source, PipelineSlot slot, CancellationToken token) =>
        HandleAsync(read, source, slot, command: null, token);

    /// <summary>Answers a request if it has the given command. The answer to any other command is <see cref="Code.UnknownCommand"/>.</summary>
    internal ValueTask<RegistryAnswer> HandleAsync(ReadOnlyMemory<byte> content, RequestSource source, string command, CancellationToken token) =>
        HandleAsync(ReadRequest.Of(content, Parser.WithGoDefaults), AtOwnEndpoint(source), PipelineSlot.None, command, token);

    /// <summary>Answers a parsed request. If <paramref name="command"/> is given, the request must have this command.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    internal async ValueTask<RegistryAnswer> HandleAsync(
        ReadRequest read, RequestSource source, PipelineSlot slot, string? command, CancellationToken token)
    {
        ArgumentNullException.ThrowIfNull(source);
        using var writer = new AnswerWriter { Call = read.Call };
        if (read.Request is { } request) await RunAsync(request, source, slot, command, writer, token).ConfigureAwait(false);
        else RefuseUnreadable(read.Fault!, writer);
        if (Cost.OfAnswer(writer.Code, read.Request, read.Content.Length) is > 0 and var units)
        {
            // The next mutation of the connection may be a renewal, so it must not wait for the delay.
            slot.Pass();
            await Gate.DelayAsync(writer.Caller, source, units, token).ConfigureAwait(false);
        }

        var closes = read.EndsConnection || EndsConnection(writer, source.History);
        return new(writer.Take(), closes, writer.Caller is { Kind: not ActorKind.Key })
        {
            Code = writer.Code, RetryAfter = writer.Error?.RetryAfter, Caller = writer.Caller,
        };
    }

    /// <inheritdoc cref="InProcessCall"/>
    internal ValueTask HandleAsync(LocalRequest request, AnswerWriter answer, CancellationToken token)
    {
        if (request.Valid is { } valid) return RunAsync(valid, RequestSource.InProcess, PipelineSlot.None, command: null, answer, token);
        RefuseUnreadable(request.Fault!, answer);
        return default;
    }

    private static bool EndsConnection(AnswerWriter writer, ConnectionHistory? connection)
    {
        if (writer.Code == Code.Unavailable) return connection is { IsStale: true };

        // Machines that wait for their retry would otherwise occupy all connections.
        var wasShed = writer.Error is { Code: Code.Overloaded, RetryAfter: not null };
        return wasShed && connection is { Caller: null };
    }

    private RequestSource AtOwnEndpoint(RequestSource source) =>
        source is { Address: not null } && !Options.LimitOwnEndpoint ? source with { IsLimitedByHost = true } : source;

    private void RefuseUnreadable(ErrorAnswer fault, AnswerWriter writer)
    {
        var measure = _instruments.Begin(request: null);
        writer.WriteError(fault);
        measure?.End(writer.Code);
    }

    // Every request takes this path, whether its answer is JSON or typed.
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask RunAsync(Request request, RequestSource source, PipelineSlot slot, string? command, AnswerWriter writer, CancellationToken token)
    {
        writer.LacksVote = _lacksVote;
        writer.Issuer = _issuer;
        if (request.WantsEndPoints) writer.EndPoints = _replica.ClientAddresses;
        var measure = _instruments.Begin(request);
        Code? code = null;
        try
        {
            if (FindSlowedChecks(request, source) is { } checks) await WaitToCheckAsync(request, source, checks, token).ConfigureAwait(false);
            if (FindRefusal(request, source, command, writer) is not { } identity)
            {
                // A query waits here and not in its handler, because each further method that waits costs a tenth of a read.
                if (AsStateQuery(request) is { } query) await _queries.PrepareAsync(request, query, source, writer, token).ConfigureAwait(false);
                identity = await AnswerAsync(request, source, slot, writer, token).ConfigureAwait(false);
            }

            code = writer.Code;
            if (code != Code.Ok && identity.IsProven) await RefusalCauses.AddAsync(_replica, request, writer, token).ConfigureAwait(false);
            if (code != Code.Ok && identity.IsProven) _rejectedInputs.Explain(request, identity.Actor, writer);
            if (code is Code.AdminTokenInvalid or Code.AdminDisabled) _rejectedInputs.ExplainToken(request, writer);
            Record(request, source, identity, writer);
        }
        catch (ReplicaUnavailableException)
        {
            Refuse(writer, Code.Unavailable);
            code = writer.Code;
        }
        finally
        {
            measure?.End(code);
        }
    }

    private void Record(Request request, RequestSource source, in Identity identity, AnswerWriter writer)
    {
        if (identity.Code != Code.Ok) LogRefusal(request, source, identity);
        else if (writer.Code == Code.JoinTokenInvalid) LogRefusal(request, source, Identity.Refused(Code.JoinTokenInvalid));
        else if (identity.HasInvalidToken) LogRefusal(request, source, Identity.Refused(Code.AdminTokenInvalid));
        else if (source.History is { } history && IsByToken(identity)) history.ValidToken = request.AdminToken;
        if (writer.Code == Code.Ok && request.Command.Network is { } network) _instruments.Count(network);
        writer.Caller = identity.Actor;
    }

    // Returns null unless the request may be a guess from a source that has failed often.
    private TokenChecks? FindSlowedChecks(Request request, RequestSource source)
    {
        if (Gate.BudgetsOf(source) is not { Tokens: var checks }) return null;
        if (!Authenticator.MayBeGuess(request, source.History)) return null;
        return checks.MayCheckAtOnce(source.Address) ? null : checks;
    }

    // This is a method of its own, so that other requests do not allocate its closure.
    private static ValueTask WaitToCheckAsync(Request request, RequestSource source, TokenChecks checks, CancellationToken token)
    {
        if (source.History is not { } connection) return checks.WaitToCheckAsync(source.Address, token);
        return checks.WaitToCheckAsync(source.Address, connection.TokenCheck, () => !Authenticator.MayBeGuess(request, connection), token);
    }

    // Returns null for a request that its handler may see.
    private Identity? FindRefusal(Request request, RequestSource source, string? command, AnswerWriter writer)
    {
        if (command is not null && command != CommandNameOf(request)) return Refuse(writer, Code.UnknownCommand);
        if (!_replica.IsStarted) return Refuse(writer, Code.Unavailable);
        if (request.Cluster is { } meant && meant != _replica.ClusterId)
        {
            // The id is public, because status shows it to every caller.
            writer.WriteError(new(Code.WrongCluster) { Detail = $"this is cluster {_replica.ClusterId}" });
            return Identity.Refused(Code.WrongCluster);
        }

        if (StockRegistrationHandler.Handles(request)) return null;
        if (_authenticator.CheckRequiredCredential(request, source) is var code and not Code.Ok) return Refuse(writer, code);
        if (!_servesStockClients || UnenforcedRestrictions.FindUnconfirmed(request.Command) is not { } unconfirmed) return null;
        writer.WriteError(unconfirmed);
        return Identity.Refused(unconfirmed.Code);
    }

    // Returns null unless the state alone answers the request.
    private static Query? AsStateQuery(Request request) => request.Definition is QueryDefinition { ReadsState: true } ? (Query)request.Command : null;

    private ValueTask<Identity> AnswerAsync(
        Request request, RequestSource source, PipelineSlot slot, AnswerWriter writer, CancellationToken token)
    {
        if (AsStateQuery(request) is { } read) return _queries.HandleAsync(request, read, source, writer, token);
        return request.Command switch
        {
            MutationCommand command when StockRegistrationHandler.Handles(request) => _registrations.HandleAsync(request, command, source, slot, writer, token),
            MutationCommand command => _mutations.HandleAsync(request, command, source, slot, writer, token),
            Protocol.Requests.Watch watch => _watches.HandleAsync(request, watch, CountPages(watch, source), writer, token),
            WatchPeers watch => _peers.HandleAsync(request, watch, source, writer, token),
            Query query and (GetStatus or OperatorCommand) => _operators.HandleAsync(request, query, source, writer, token),
            _ => new(Refuse(writer, Code.UnknownCommand)),
        };
    }

    // Returns false when a legacy signature authenticates the caller. An admin token in the same request was then not checked, or is invalid.
    private static bool IsByToken(Identity identity) => identity.Actor is { Kind: ActorKind.Admin or ActorKind.NetworkAdmin };

    // Returns a source that counts each sent page as an answered request.
    private RequestSource CountPages(Protocol.Requests.Watch watch, RequestSource source)
    {
        if (source.SendPage is not { } send || watch is not { IsFollowed: true, Network: { } network }) return source;
        return source with
        {
            SendPage = page =>
            {
                _instruments.Count(network);
                return send(page);
            },
        };
    }

    private void LogRefusal(Request request, RequestSource source, Identity identity)
    {
        if (identity.IsFailure)
        {
            Gate.BudgetsOf(source)?.Tokens.CountFailure(source.Address);
            _instruments.CountRefused(identity.Code);
        }

        if (_logger.IsEnabled(LogLevel.Information) && _refusals.IsDue($"{request.Type} {source.Address} {identity.Code}"))
            _logger.CredentialRefused(request.Type, source.Address ?? (object)"this process", identity.Code.ToName());
    }

    private static Identity Refuse(AnswerWriter writer, Code code)
    {
        writer.WriteError(new(code));
        return Identity.Nobody;
    }

    // Returns the name of the command. For a command that a stock client has sent under another name, returns the regular name.
    private static string CommandNameOf(Request request) =>
        request.Command is MutationCommand { IsDryRun: false } command ? command.Mutation.Kind.ToText() : request.Type;
}
