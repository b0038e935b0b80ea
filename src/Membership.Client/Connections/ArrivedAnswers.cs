using Membership.Protocol.Answers;

namespace Membership.Client;

/// <summary>
/// The answers that one read from a connection returned, usually a single answer. <see cref="Complete"/> passes each answer to the caller that waits for it.
/// </summary>
internal struct ArrivedAnswers
{
    private PendingAnswer? _first;
    private Answer? _answer;
    private Group? _group;

    /// <summary>
    /// True while this thread completes several requests, one after another. Each caller continues on this thread, and usually sends another request. The
    /// requests can belong to any connection.
    /// </summary>
    public static bool IsCompletingSeveral => Group.IsCompletingHere;

    public void Add(PendingAnswer pending, Answer answer)
    {
        if (_first is null) (_first, _answer) = (pending, answer);
        else (_group ??= new(_first, _answer!)).Add(pending, answer);
    }

    /// <summary>Completes the requests in the order of their answers.</summary>
    public readonly void Complete()
    {
        if (_group is null) _first?.Complete(_answer!);
        else _group.Complete();
    }

    // The thread that received the answers completes them in turn. Each caller may block that thread. So while answers are left, one work item always waits in
    // the thread pool to continue with them.
    private sealed class Group : IThreadPoolWorkItem
    {
        [ThreadStatic]
        private static bool _isCompletingHere;

        private readonly List<(PendingAnswer Pending, Answer Answer)> _all;
        private int _next = -1;
        private bool _isQueued;

        public Group(PendingAnswer first, Answer answer) => _all = [(first, answer)];

        public static bool IsCompletingHere => _isCompletingHere;

        public void Add(PendingAnswer pending, Answer answer) => _all.Add((pending, answer));

        public void Execute()
        {
            Volatile.Write(ref _isQueued, false);
            Complete();
        }

        public void Complete()
        {
            var was = _isCompletingHere;
            _isCompletingHere = true;
            try
            {
                for (var i = Interlocked.Increment(ref _next); i < _all.Count; i = Interlocked.Increment(ref _next))
                {
                    if (i + 1 < _all.Count && !Interlocked.Exchange(ref _isQueued, true)) ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
                    _all[i].Pending.Complete(_all[i].Answer);
                }
            }
            finally
            {
                _isCompletingHere = was;
            }
        }
    }
}
