using System.Collections.Concurrent;
using System.Text;
using Membership.Protocol.Answers;
using Membership.Protocol.Requests;
using Membership.Registry.Requests;
using Membership.Registry.Wire;

namespace Membership.Registry.Tests.Endpoint;

/// <summary>
/// Handlers for tests. A request waits for its gate, if there is one for its command or for its field <c>name</c>. The answer repeats the
/// request's <c>name</c> or <c>network_id</c>.
/// </summary>
internal sealed class ScriptedHandlers
{
    private readonly ConcurrentDictionary<string, TaskCompletionSource> _gates = [];
    private int _running;

    /// <summary>The largest number of requests that ran at the same time.</summary>
    public int RunningMax { get; private set; }

    /// <summary>The number of running requests.</summary>
    public int Running => Volatile.Read(ref _running);

    /// <summary>The started requests, in order.</summary>
    public ConcurrentQueue<string> Begun { get; } = [];

    /// <summary>The origin of the last request.</summary>
    public RequestSource? Source { get; private set; }

    /// <summary>The number of cancelled requests.</summary>
    public int GivenUp { get; private set; }

    /// <summary>The number of bytes that fill each answer.</summary>
    public int Padding { get; set; }

    public void Hold(string word) => _gates[word] = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Release(string word) => _gates[word].SetResult();

    /// <summary>Whether a mutation counts as proposed immediately, so that later mutations may start.</summary>
    public bool ProposesAtOnce { get; set; }

    public async ValueTask<RegistryAnswer> HandleAsync(ReadRequest read, RequestSource source, PipelineSlot slot, CancellationToken token)
    {
        Source = source;
        var text = Encoding.UTF8.GetString(read.Content.Span);
        if (read.Request is not { } request) return Refuse(read);
        await slot.Begun;
        Begun.Enqueue(text);
        RunningMax = Math.Max(RunningMax, Interlocked.Increment(ref _running));
        if (ProposesAtOnce) slot.Pass();
        try
        {
            if (_gates.TryGetValue(request.Type, out var gate)) await gate.Task.WaitAsync(token);
            if (text.Contains("\"throw\"", StringComparison.Ordinal)) throw new InvalidOperationException("As scripted.");
            return Answer(request);
        }
        catch (OperationCanceledException)
        {
            GivenUp++;
            throw;
        }
        finally
        {
            Interlocked.Decrement(ref _running);
        }
    }

    private RegistryAnswer Answer(Request request)
    {
        var echo = int.TryParse(request.Cluster, out var number) ? number : 0;
        var json = $$"""{"type":"{{request.Type}}_ok","revision":{{echo}},"padding":"{{new string('x', Padding)}}"{{(request.Call is { } call ? $",\"call\":{call}" : "")}}}""";
        var isTrusted = request.AdminToken is not null;
        return new(Encoding.UTF8.GetBytes(json), CloseAfter: false, isTrusted);
    }

    private static RegistryAnswer Refuse(in ReadRequest read)
    {
        using var writer = new AnswerWriter { Call = read.Call };
        writer.WriteError(read.Fault!);
        return new(writer.Json.ToArray(), read.EndsConnection, false);
    }
}
