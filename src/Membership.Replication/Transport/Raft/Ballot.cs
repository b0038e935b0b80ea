using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;

namespace Membership.Replication.Transport;

/// <summary>
/// Tracks the requests for votes that this replica sends. The Raft package waits until every voter has answered. If it waits too long for a silent voter, the
/// votes of the others expire. So this class cancels the remaining requests a short time after a majority has granted its votes. In a pre-vote, it also cancels
/// the last request when all other voters have answered.
/// </summary>
/// <remarks>
/// In a pre-vote, a running voter answers at once, so the last silent voter is usually the failed leader. In a vote, each voter writes to its disk before it
/// answers. So a missing answer may only be late, and the last request is not cancelled. Thread-safe.
/// </remarks>
/// <param name="self">The id of this replica.</param>
/// <param name="voters">Returns the number of voters, including this replica.</param>
/// <param name="requestTimeout">Returns the package's request timeout.</param>
/// <param name="time">The clock.</param>
internal sealed class Ballot(string self, Func<int> voters, Func<TimeSpan> requestTimeout, TimeProvider time) : IDisposable
{
    // After the deciding answer, the other voters can still answer for a short time: the request timeout divided by this number.
    private const int GracePart = 10;

    // The first byte of a pre-vote request of the package.
    private const byte PreVote = 7;

    private readonly Lock _sync = new();
    private readonly HashSet<EndPoint> _asked = [];
    private byte[] _question = [];
    private int _granted;
    private int _answered;
    private CancellationTokenSource _undecided = new();

    // The token for further requests with the present question; null until that question has enough answers.
    private CancellationToken? _decided;
    private long _decidedAt;

    // The last replica that asked for this replica's vote.
    private string? _rival;
    private long _rivalSince;

    /// <summary>Called when a voter is asked.</summary>
    /// <param name="voter">The voter.</param>
    /// <param name="question">The bytes of the request. They are the same for all voters that are asked in one vote or pre-vote.</param>
    /// <returns>A token that is cancelled when the answers of the other voters are sufficient.</returns>
    public CancellationToken Ask(EndPoint voter, ReadOnlySpan<byte> question)
    {
        lock (_sync)
        {
            // Two successive pre-votes may have the same bytes. The time between them is an election timeout, which is at least as long as a request timeout.
            // So after a request timeout, the same bytes belong to a new pre-vote.
            if (!question.SequenceEqual(_question) || _asked.Contains(voter)
                || (_decided is not null && time.GetElapsedTime(_decidedAt) >= requestTimeout()))
            {
                _question = question.ToArray();
                _granted = 0;
                _answered = 0;
                _decided = null;
                _asked.Clear();
            }

            _asked.Add(voter);
            return _decided ?? _undecided.Token;
        }
    }

    /// <summary>Called when a voter has answered the present question.</summary>
    public void Answer(bool isYes)
    {
        CancellationTokenSource decided;
        lock (_sync)
        {
            _answered++;
            if (isYes) _granted++;

            // This replica also votes for itself, and that vote is not among the answers.
            var count = voters();
            var isLastLeft = _question is [PreVote, ..] && count > 2 && _answered >= count - 2;
            if (_decided is not null || (_granted < count / 2 && !isLastLeft)) return;
            decided = _undecided;
            _decided = decided.Token;
            _decidedAt = time.GetTimestamp();
            _undecided = new();
        }

        _ = EndAsync(decided);
    }

    /// <summary>Called when another replica asks for this replica's vote.</summary>
    public void OnAsked(string candidate)
    {
        lock (_sync)
        {
            _rival = candidate;
            _rivalSince = time.GetTimestamp();
        }
    }

    /// <summary>
    /// Waits a moment if another replica stands for election, so that this replica can vote for it. Two simultaneous candidates would each vote for themselves,
    /// and possibly neither would win. Only the candidate with the lower id waits.
    /// </summary>
    public Task YieldAsync()
    {
        lock (_sync)
        {
            // Both replicas may have waited for a silent leader, and may continue at the same time. So this wait is twice as long as the wait for the
            // leader.
            var moment = 2 * requestTimeout() / GracePart;
            return string.CompareOrdinal(_rival, self) > 0 && time.GetElapsedTime(_rivalSince) < moment ? Task.Delay(moment, time) : Task.CompletedTask;
        }
    }

    /// <summary>Connects to a voter. Gives up when the answers of the other voters are sufficient.</summary>
    /// <exception cref="IOException">The answers of the other voters are sufficient.</exception>
    public async Task<T> ConnectAsync<T>(Func<CancellationToken, Task<T>> connect, CancellationToken token)
    {
        CancellationToken decided;
        lock (_sync) decided = _undecided.Token;
        using var either = CancellationTokenSource.CreateLinkedTokenSource(decided, token);
        try
        {
            return await connect(either.Token);
        }
        catch (OperationCanceledException e) when (!token.IsCancellationRequested)
        {
            throw new IOException("The other voters have decided, so this one is not needed.", e);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _undecided.Dispose();

    private async Task EndAsync(CancellationTokenSource decided)
    {
        await Task.Delay(requestTimeout() / GracePart, time);
        await decided.CancelAsync();
    }
}

/// <summary>The pipes that the Raft package uses on a connection to a voter. Reports each request for a vote, and its answer, to the ballot.</summary>
/// <remarks>
/// The package sends one request at a time. The first byte of a request is its type. The answer to a request for a vote consists of the term, in 8 bytes,
/// and one byte that is 1 when the vote is granted.
/// </remarks>
internal sealed class BallotTransport : IDuplexPipe
{
    private const byte VoteType = 1;
    private const byte PreVoteType = 7;
    private const int AnswerBytes = 9;
    private readonly EndPoint _voter;
    private readonly Ballot _ballot;
    private readonly Func<CancellationToken, Task> _prepare;

    // Cancelled when the answers of the other voters are sufficient; null while no vote is requested. Only one request at a time uses it.
    private CancellationToken? _decided;

    private bool _isPreVote;

    // A long request is written in parts. Only the first byte of the first part is the type.
    private bool _isWithinRequest;

    private BallotTransport(IDuplexPipe inner, EndPoint voter, Ballot ballot, Func<CancellationToken, Task> prepare)
    {
        _voter = voter;
        _ballot = ballot;
        _prepare = prepare;
        Input = new Answers(this, inner);
        Output = new Requests(this, inner);
    }

    public PipeReader Input { get; }

    public PipeWriter Output { get; }

    /// <summary>Reports all further traffic of a connection to the ballot.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="voter">The address of its other end.</param>
    /// <param name="ballot">The ballot.</param>
    /// <param name="prepare">Runs before each request for a vote.</param>
    public static void Observe(ConnectionContext connection, EndPoint voter, Ballot ballot, Func<CancellationToken, Task> prepare) =>
        connection.Transport = new BallotTransport(connection.Transport, voter, ballot, prepare);

    /// <summary>Returns whether a request of this type asks for a vote.</summary>
    public static bool IsForVote(byte type) => type is VoteType or PreVoteType;

    private async ValueTask<FlushResult> AskAsync(IDuplexPipe to, ReadOnlyMemory<byte> request, CancellationToken token)
    {
        _isPreVote = request.Span[0] == PreVoteType;
        var decided = _ballot.Ask(_voter, request.Span);
        _decided = decided;
        using var either = CancellationTokenSource.CreateLinkedTokenSource(decided, token);
        await _prepare(either.Token).ConfigureAwait(false);
        return await to.Output.WriteAsync(request, either.Token).ConfigureAwait(false);
    }

    private async ValueTask<ReadResult> ReadVoteAsync(PipeReader from, int minimumSize, CancellationToken decided, CancellationToken token)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(decided, token);
        var result = await from.ReadAtLeastAsync(minimumSize, either.Token).ConfigureAwait(false);
        _decided = null;
        if (result.Buffer.Length >= AnswerBytes) _ballot.Answer(isYes: result.Buffer.Slice(AnswerBytes - 1).FirstSpan[0] == 1);
        if (_isPreVote) await _ballot.YieldAsync().ConfigureAwait(false);
        return result;
    }

    private sealed class Requests(BallotTransport owner, IDuplexPipe inner) : PipeWriter
    {
        public override void Advance(int bytes) => inner.Output.Advance(bytes);

        public override void CancelPendingFlush() => inner.Output.CancelPendingFlush();

        public override void Complete(Exception? exception = null) => inner.Output.Complete(exception);

        public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) => inner.Output.FlushAsync(cancellationToken);

        public override Memory<byte> GetMemory(int sizeHint = 0) => inner.Output.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => inner.Output.GetSpan(sizeHint);

        public override ValueTask<FlushResult> WriteAsync(ReadOnlyMemory<byte> source, CancellationToken cancellationToken = default)
        {
            var isVote = !owner._isWithinRequest && source.Span is [var type, ..] && IsForVote(type);
            owner._isWithinRequest = true;
            return isVote ? owner.AskAsync(inner, source, cancellationToken) : inner.Output.WriteAsync(source, cancellationToken);
        }
    }

    private sealed class Answers(BallotTransport owner, IDuplexPipe inner) : PipeReader
    {
        public override void AdvanceTo(SequencePosition consumed) => inner.Input.AdvanceTo(consumed);

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => inner.Input.AdvanceTo(consumed, examined);

        public override void CancelPendingRead() => inner.Input.CancelPendingRead();

        public override void Complete(Exception? exception = null) => inner.Input.Complete(exception);

        public override bool TryRead(out ReadResult result) => inner.Input.TryRead(out result);

        public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
        {
            owner._isWithinRequest = false;
            return inner.Input.ReadAsync(cancellationToken);
        }

        protected override ValueTask<ReadResult> ReadAtLeastAsyncCore(int minimumSize, CancellationToken cancellationToken)
        {
            owner._isWithinRequest = false;
            return owner._decided is { } decided
                ? owner.ReadVoteAsync(inner.Input, minimumSize, decided, cancellationToken)
                : inner.Input.ReadAtLeastAsync(minimumSize, cancellationToken);
        }
    }
}
