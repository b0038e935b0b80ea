namespace Membership.Client;

/// <summary>A connection to a replica that is opened when it is needed, and again after it has broken.</summary>
/// <param name="replica">The replica.</param>
/// <param name="options">The time limits and TLS options.</param>
/// <param name="answerLimit">The time limit for an answer.</param>
/// <param name="learned">The list of learned replicas, if this replica is in it; null if the replica is in the options.</param>
/// <remarks>Thread-safe. Callers that need the connection while it is being opened all wait for the same attempt.</remarks>
internal sealed class ReplicaLink(ReplicaEndPoint replica, MembershipClientOptions options, TimeSpan answerLimit, LearnedReplicas? learned) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _disposed = new();
    private volatile ReplicaConnection? _connection;
    private Task<OpenResult>? _opening;

    public bool IsOpen => _connection is { IsBroken: false };

    /// <summary>True when the replica is known to run on this machine.</summary>
    public bool IsWithinMachine => _connection is { IsWithinMachine: true };

    /// <summary>The identity whose key the replica remembers for the queries of this connection; null for none.</summary>
    public ClientIdentity? Signer { get; set; }

    /// <summary>The id that the replica has given to the connection; empty while it is not known.</summary>
    public string ConnectionId { get; set; } = "";

    /// <summary>Starts to open the connection, and does not wait for it.</summary>
    public void Open()
    {
        if (!IsOpen) _ = ConnectAsync();
    }

    /// <summary>Sends a request once.</summary>
    public Task<Attempt> SendAsync(SealedRequest request, RequestDeadline deadline) =>
        _connection is { IsBroken: false } open ? Send(open, request, deadline) : ConnectAndSendAsync(request, deadline);

    public void Dispose()
    {
        lock (_gate)
        {
            if (_disposed.IsCancellationRequested) return;
            _disposed.Cancel();
            _connection?.Dispose();
        }
    }

    private async Task<Attempt> ConnectAndSendAsync(SealedRequest request, RequestDeadline deadline)
    {
        OpenResult opened;
        try
        {
            opened = await ConnectAsync().WaitAsync(deadline.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return Attempt.NotSent with { Failure = ConnectionFailure.Of(replica, ConnectionFault.Timeout) };
        }

        if (opened.Connection is { } connection) return await Send(connection, request, deadline).ConfigureAwait(false);

        // One thread tells all callers about the failure, so none of them may continue on it.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        return Attempt.NotSent with { Failure = opened.Failure };
    }

    private Task<Attempt> Send(ReplicaConnection connection, SealedRequest request, RequestDeadline deadline)
    {
        var isLeaking = request.ShowsToken && !connection.IsPrivate && (!options.AllowPlaintextTokens || learned is { NeedPrivacy: true });
        if (isLeaking) return learned is null ? throw new PlaintextTokenException(replica) : Attempt.NotSentTask;
        return connection.SendAsync(request, deadline);
    }

    private Task<OpenResult> ConnectAsync()
    {
        lock (_gate)
        {
            if (_disposed.IsCancellationRequested)
            {
                // The client can dispose the link to a learned replica while other requests continue. So the attempt fails without an exception in this case.
                ObjectDisposedException.ThrowIf(learned is null, this);
                return Task.FromResult(default(OpenResult));
            }

            if (_connection is { IsBroken: false }) return Task.FromResult(new OpenResult(_connection, null));
            return _opening ??= OpenAsync();
        }
    }

    private async Task<OpenResult> OpenAsync()
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        using var limit = new CancellationTokenSource(options.ConnectLimit, options.TimeProvider);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, _disposed.Token);
        var opened = default(OpenResult);
        try
        {
            // While no replica can serve, each link reconnects once in this time. More replicas therefore cause no more reconnects.
            var reconnectAge = TimeSpan.FromSeconds(5) * options.Replicas.Count;
            opened = await ReplicaConnection.OpenAsync(replica, options.Tls, answerLimit, reconnectAge, options.TimeProvider, either.Token)
                .ConfigureAwait(false);
        }
        finally
        {
            lock (_gate)
            {
                // The next caller starts a new attempt, even after an exception.
                _opening = null;
                Signer = null;
                if (!_disposed.IsCancellationRequested) _connection = opened.Connection;
            }
        }

        if (!_disposed.IsCancellationRequested) return opened;
        opened.Connection?.Dispose();
        return default;
    }
}

/// <summary>All connections to one replica.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ReplicaLinks : IDisposable
{
    private readonly ReplicaLink[] _links;
    private uint _uses;

    /// <param name="replica">The replica.</param>
    /// <param name="options">The number of connections, and their options.</param>
    /// <param name="answerLimit">The time limit for an answer.</param>
    /// <param name="learned">The list of learned replicas, if this replica is in it; null if the replica is in the options.</param>
    public ReplicaLinks(ReplicaEndPoint replica, MembershipClientOptions options, TimeSpan answerLimit, LearnedReplicas? learned = null)
    {
        Replica = replica;
        _links = [.. Enumerable.Range(0, options.ConnectionsPerReplica).Select(_ => new ReplicaLink(replica, options, answerLimit, learned))];
    }

    public ReplicaEndPoint Replica { get; }

    /// <summary>True when one of the connections can be used immediately.</summary>
    public bool IsOpen => Array.Exists(_links, link => link.IsOpen);

    /// <summary>Returns the connection for the next request. The requests are distributed evenly over all connections.</summary>
    public ReplicaLink Next() => _links[Interlocked.Increment(ref _uses) % (uint)_links.Length];

    /// <summary>Starts to open a connection, and does not wait for it.</summary>
    public void Open() => _links[0].Open();

    public void Dispose()
    {
        foreach (var link in _links) link.Dispose();
    }
}
