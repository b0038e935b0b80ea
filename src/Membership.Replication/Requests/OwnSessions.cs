using System.Security.Cryptography;

namespace Membership.Replication.Requests;

/// <summary>
/// Provides request ids for callers that do not bring their own. The replica acts as the client of these requests. A request is settled when its caller no
/// longer needs the outcome. Each client may have only a limited number of unsettled requests, so the replica uses more client ids when many requests are
/// unsettled.
/// </summary>
/// <remarks>Source: reference/retries.md. Thread-safe.</remarks>
internal sealed class OwnSessions
{
    // This limit is lower than the 1 024 unsettled outcomes that the state machine allows in a session.
    private const int UnsettledMax = 1_000;

    private readonly Lock _sync = new();
    private readonly List<Client> _clients = [];

    /// <summary>Takes the next id. The caller must call <see cref="Request.Settle"/> after the last attempt with this id.</summary>
    public Request Begin()
    {
        lock (_sync)
        {
            foreach (var client in _clients)
            {
                if (client.HasRoom) return client.Begin(this);
            }

            var fresh = new Client(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))));
            _clients.Add(fresh);
            return fresh.Begin(this);
        }
    }

    /// <summary>Proposes a change under the next id, and settles the id afterwards.</summary>
    public async Task<Outcome> ProposeAsync(Mutation mutation, Actor actor, Func<Proposal, Task<Outcome>> propose)
    {
        var request = Begin();
        try
        {
            // The request needs no fingerprint, because the replica never uses an id for two different changes.
            return await propose(new(request.Id, default, actor, mutation) { Settled = request.Settled }).ConfigureAwait(false);
        }
        finally
        {
            request.Settle();
        }
    }

    /// <summary>A request under one of the replica's own ids.</summary>
    /// <param name="Id">The request id.</param>
    /// <param name="Settled">All requests of the client up to this sequence are settled. Null when the first request is not settled yet.</param>
    public readonly record struct Request(RequestId Id, ulong? Settled)
    {
        private readonly OwnSessions _owner = null!;
        private readonly Client _client = null!;

        internal Request(OwnSessions owner, Client client, RequestId id, ulong? settled)
            : this(id, settled)
        {
            _owner = owner;
            _client = client;
        }

        /// <summary>Settles the request. Called when the caller has its answer or has stopped waiting.</summary>
        public void Settle()
        {
            lock (_owner._sync) _client.Settle(Id.Sequence);
        }
    }

    /// <summary>
    /// One client id, and the sequence numbers of its latest requests. A sequence counts as settled only when all earlier ones are settled, too.
    /// </summary>
    internal sealed class Client(ulong id)
    {
        private readonly bool[] _isDone = new bool[UnsettledMax];
        private ulong _settled;
        private ulong _last;

        public bool HasRoom => _last - _settled < UnsettledMax;

        public Request Begin(OwnSessions owner) =>
            new(owner, this, new RequestId(id, ++_last), _settled == 0 ? null : _settled);

        public void Settle(ulong sequence)
        {
            _isDone[sequence % UnsettledMax] = true;
            while (_settled < _last && _isDone[(_settled + 1) % UnsettledMax])
            {
                _settled++;
                _isDone[_settled % UnsettledMax] = false;
            }
        }
    }
}
