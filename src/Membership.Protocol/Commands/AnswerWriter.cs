using System.ComponentModel;
using System.Text.Encodings.Web;
using System.Text.Json;
using Membership.Events;
using Membership.Protocol.Commands;
using Membership.Protocol.Forms;
using Membership.Protocol.Frames;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;
using Membership.Protocol.Tokens;
using Membership.Queries;
using Membership.State;

namespace Membership.Protocol.Answers;

/// <summary>
/// Writes answers, one after another. Each call of a Write method replaces the last answer. <see cref="Frame"/> and <see cref="Json"/> return the current
/// answer.
/// </summary>
/// <remarks>
/// Source: command specification, sections 3 and 6 (success) and 7 (format). An answer that is too large for a frame becomes the error
/// <see cref="Code.AnswerTooLarge"/>. Not thread-safe. A writer can be reused. Dispose it after use, because it rents its memory.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class AnswerWriter : IDisposable
{
    // A typed writer has none of these.
    private readonly FrameBuffer _buffer = null!;
    private readonly Utf8JsonWriter _json = null!;
    private readonly Message _message = Message.DirectAnswer;
    private byte[]? _finished;

    /// <summary>Creates a writer.</summary>
    /// <param name="bytesMax">The largest answer in bytes, 1 KiB to <see cref="Frames.Frame.BytesMax"/>.</param>
    public AnswerWriter(int bytesMax = Frames.Frame.BytesMax)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(bytesMax, 1024);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(bytesMax, Frames.Frame.BytesMax);
        _buffer = new();
        _json = new(_buffer, new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true });
        _message = Message.WrittenAnswer(_json, bytesMax);
    }

    private AnswerWriter(bool isTyped) => IsTyped = isTyped;

    /// <summary>The answer as a frame. Valid until the next answer is written.</summary>
    public ReadOnlyMemory<byte> Frame => _buffer.ToFrame();

    /// <summary>The answer as JSON, without the header of the frame. Valid until the next answer is written.</summary>
    public ReadOnlyMemory<byte> Json => _buffer.Content;

    /// <summary>The call number of the request, which the answer repeats. Null when the request has none.</summary>
    public ulong? Call { get; set; }

    /// <summary>The endpoints of all replicas; null when the client did not ask for them.</summary>
    internal IEnumerable<string>? EndPoints { get; set; }

    /// <summary>The unknown fields of the request; null when it has none.</summary>
    internal IEnumerable<string>? IgnoredFields { get; set; }

    /// <summary>The remembered signer, if this request has proved or used it; otherwise null.</summary>
    internal NodeId? RememberedSigner { get; set; }

    /// <summary>The id of the connection; null when the client did not ask for it.</summary>
    internal string? ConnectionId { get; set; }

    /// <summary>
    /// Returns whether the replica lacks a vote. Called when the answer is <see cref="Code.Unavailable"/>. Null when the replica always has a vote.
    /// </summary>
    internal Func<bool>? LacksVote { get; set; }

    /// <summary>The age of the state from which a reader answers a stale query; null for other answers.</summary>
    internal TimeSpan? Age { get; set; }

    /// <summary>The join keys that the request has created; null when it has created none.</summary>
    internal JoinKeySecrets? JoinKeys { get; set; }

    /// <summary>Signs certificates of membership; null for a writer that does not belong to a registry.</summary>
    internal CertificateIssuer? Issuer { get; set; }

    /// <summary><see cref="Code.Ok"/> when the current answer is a success; otherwise its error code.</summary>
    public Code Code { get; private set; }

    /// <summary>True when a token or the signature of a node has authenticated the request.</summary>
    internal bool HasShownCredential { get; set; }

    /// <summary>True when the client must not try again. A cluster for tests sets it, so that a test does not wait for the client's time limit.</summary>
    internal bool IsLast { get; set; }

    /// <summary>The cluster that pages of events name; null for none.</summary>
    internal string? Cluster { get; set; }

    /// <summary>True when the answer stays within the process. The writer then has no JSON, but a <see cref="Result"/> or an <see cref="Error"/>.</summary>
    internal bool IsTyped { get; }

    /// <summary>The client's value of a successful answer, if the writer is typed.</summary>
    internal object? Result { get; private set; }

    /// <summary>The revision of a successful answer.</summary>
    internal ulong Revision { get; private set; }

    /// <summary>The current answer if it is an error; otherwise null.</summary>
    internal ErrorAnswer? Error { get; private set; }

    /// <summary>Returns a writer for a caller within the process.</summary>
    internal static AnswerWriter Typed() => new(isTyped: true);

    /// <summary>Writes the outcome of a mutation, and the documents of its network that the caller may see.</summary>
    /// <param name="request">The request. Its command is a <see cref="MutationCommand"/>.</param>
    /// <param name="outcome">The outcome of the first attempt or of a repeated one.</param>
    /// <param name="present">
    /// The present state. It contains the policy, rules and expression policy of the network. Null when the answer shows none of these documents, for example
    /// when a node joins a network without rules and expression policy.
    /// </param>
    /// <param name="actor">The caller. A node sees the policy of a network only while the node is a member.</param>
    /// <exception cref="ArgumentException">The request is a query.</exception>
    public void WriteOutcome(Request request, in Outcome outcome, MembershipState? present, Actor actor)
    {
        ArgumentNullException.ThrowIfNull(request);
        WriteOutcome(request, outcome, present is null ? null : FindVisibleNetwork(request.Command, present, actor));
    }

    /// <summary>Writes the outcome of a mutation.</summary>
    /// <param name="request">The request. Its command is a <see cref="MutationCommand"/>.</param>
    /// <param name="outcome">The outcome of the first attempt or of a repeated one.</param>
    /// <param name="network">The network whose policy, rules and expression policy the answer shows; null to show none of them.</param>
    /// <exception cref="ArgumentException">The request is a query.</exception>
    public void WriteOutcome(Request request, in Outcome outcome, NetworkVersion? network)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (request.Command is not MutationCommand command) throw new ArgumentException("A query has no outcome.", nameof(request));
        if (!outcome.IsOk)
        {
            WriteError(new ErrorAnswer(outcome.Code) { RequestId = outcome.Code == Code.OutcomeUnknown ? request.RequestId : null }.At(outcome.Transaction));
            return;
        }

        var effects = new Effects(outcome.Results, network) { JoinKeys = JoinKeys, Steps = command.AppliedSteps(outcome.Transaction, JoinKeys) };
        End(command.Definition.SendAnswer(Begin(request, outcome.Revision), command.Mutation, effects));
    }

    /// <summary>Writes the answer to a successful dry run.</summary>
    /// <param name="request">The request.</param>
    /// <param name="outcome">The outcome that the transaction would have.</param>
    /// <param name="events">The events that the caller may see.</param>
    internal void WriteDryRun(Request request, in Outcome outcome, IReadOnlyList<AppliedEvent> events)
    {
        // The answer has the revision of the state before the steps. A condition can use it.
        var command = (MutationCommand)request.Command;
        var effects = new Effects(outcome.Results, Network: null) { Steps = command.AppliedSteps(outcome.Transaction, keys: null), Events = events };
        End(command.Definition.SendAnswer(Begin(request, outcome.Revision - (ulong)Math.Max(1, command.Steps.Count)), command.Mutation, effects));
    }

    /// <summary>Writes an error.</summary>
    public void WriteError(ErrorAnswer error)
    {
        ArgumentNullException.ThrowIfNull(error);
        Clear();
        (Code, Error) = (error.Code, error);
        if (IsTyped) return;
        _json.WriteStartObject();
        _json.WriteString(FieldNames.Type, "error");
        _json.WriteString(AnswerNames.Error, error.Text);
        _json.WriteString(AnswerNames.Code, error.Code.ToName());
        if (error.Code == Code.Unavailable && LacksVote?.Invoke() is true) _json.WriteString(AnswerNames.Reason, Answer.NoVote);
        if (error.Field is { } field) _json.WriteString(AnswerNames.Field, field);
        if (error.Step is { } step) _json.WriteNumber(AnswerNames.Step, step);
        if (error.Condition is { } condition) _json.WriteNumber(AnswerNames.Condition, condition);
        if (error.Detail is { } detail) _json.WriteString(AnswerNames.Detail, detail);
        if (error.RequestId is { } id) _json.WriteString(FieldNames.RequestId, id.ToString());
        if (error.Leader is { } leader) _json.WriteString(AnswerNames.Leader, leader);
        if (error.OldestRevision is { } oldest) _json.WriteNumber(AnswerNames.Oldest, oldest);
        if (error.SnapshotIndex is { } index) _json.WriteNumber(AnswerNames.Index, index);
        Close();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (IsTyped) return;
        _json.Dispose();
        _buffer.Dispose();
    }

    /// <summary>Returns the current answer in a new array, which this writer does not reuse.</summary>
    internal byte[] Take() => _finished ??= IsTyped ? [] : Json.ToArray();

    /// <summary>Sets the current answer to an earlier success, which <see cref="Take"/> of this or another writer returned.</summary>
    internal void Repeat(byte[] answer)
    {
        Clear();
        _finished = answer;
    }

    /// <summary>Releases the memory until the next answer is written. Later answers contain neither the endpoints nor the unknown fields.</summary>
    internal void Rest()
    {
        Clear();
        (EndPoints, IgnoredFields) = (null, null);
        _buffer.Dispose();
    }

    /// <summary>Begins a successful answer, and returns the message for its form. Afterwards, call <see cref="End"/> with the form's result.</summary>
    internal Message Begin(Request request, ulong revision)
    {
        ArgumentNullException.ThrowIfNull(request);
        Clear();
        Revision = revision;
        if (IsTyped) return _message;
        _json.WriteStartObject();
        _json.WriteString(Field.Type.Key, request.Definition.AnswerType);
        _json.WriteNumber(Field.Revision.Key, revision);
        if (Age is { } age) _json.WriteNumber(Field.AgeMs.Key, (long)Math.Ceiling(age.TotalMilliseconds));
        return _message;
    }

    /// <summary>Ends the answer. Returns false when it was too large and was replaced by the error <see cref="Code.AnswerTooLarge"/>.</summary>
    internal bool End(object result)
    {
        if (IsTyped) Result = result;
        else Close();
        if (!_message.IsTooLarge) return true;
        WriteError(new(Code.AnswerTooLarge));
        return false;
    }

    // Only members can see the documents of a network. After the node has left or the network was deleted, the answer to a repeated request therefore has no
    // documents.
    private static NetworkVersion? FindVisibleNetwork(Command command, MembershipState present, Actor actor)
    {
        var member = (command as MutationCommand)?.Mutation.Subject.Member ?? (actor.Kind == ActorKind.Node ? actor.Node : null);
        if (command.Network is not { } network) return null;
        var isVisible = member is null || new Viewer(present, requester: null, DirectoryAccess.Open).GetMemberRole(network, member.Value).IsOk;
        return isVisible ? NetworkVersion.Find(present, network) : null;
    }

    private void Clear()
    {
        (_finished, Code, Error, Result) = (null, Code.Ok, null, null);
        if (IsTyped) return;
        _json.Reset();
        _buffer.Clear();
    }

    private void Close()
    {
        if (IgnoredFields is { } ignored) _message.Send(Field.IgnoredFields, [.. ignored]);
        if (EndPoints is { } endPoints) _message.Send(Field.EndPoints, [.. endPoints]);
        if (ConnectionId is { } connection) _json.WriteString(FieldNames.ConnectionId, connection);
        if (RememberedSigner is { } signer) _json.WriteNumber(FieldNames.RememberedSigner, signer.Value);
        if (Call is { } call) _json.WriteNumber(FieldNames.Call, call);
        _json.WriteEndObject();
        _json.Flush();
    }
}
