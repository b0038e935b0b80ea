using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Membership.Audit;
using Membership.Events;
using Membership.Protocol.Requests;
using Membership.Queries;

namespace Membership.Protocol.Answers;

public sealed partial class AnswerWriter
{
    /// <summary>
    /// Writes the answer to <c>get_audit</c>. The field <c>time</c> is in Unix ms, and hashes are hexadecimal. The attributes of a record keep their order,
    /// because the hashes depend on it.
    /// </summary>
    public void WriteAudit(Request request, ulong revision, AuditAnswer answer)
    {
        ArgumentNullException.ThrowIfNull(answer);
        Begin(request, revision);
        WriteList("records", answer.Records, WriteRecord);
        _json.WriteNumber(AnswerNames.Oldest, answer.OldestRevision);
        if (answer.IsTruncated) _json.WriteBoolean(AnswerNames.Truncated, true);
        if (answer.Next is { } next) _json.WriteNumber(AnswerNames.Next, next);
        End();
    }

    /// <summary>Writes the answer to <c>get_audit_log</c>, in the form that stock clients of the Pilot Protocol expect.</summary>
    internal void WriteAuditLog(Request request, ulong revision, IEnumerable<AuditEntry> entries)
    {
        Begin(request, revision);
        WriteList("entries", entries, entry =>
        {
            _json.WriteStartObject();
            _json.WriteString("timestamp", DateTimeOffset.FromUnixTimeMilliseconds(entry.Time).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture));
            _json.WriteString("action", entry.Action);
            string[] separate = [FieldNames.NetworkId, FieldNames.NodeId];
            foreach (var name in separate.Where(entry.Attributes.ContainsKey)) _json.WriteNumber(name, (ulong)entry.Attributes[name]);
            var others = entry.Attributes.Where(attribute => !separate.Contains(attribute.Key)).Select(attribute => $"{attribute.Key}={TextOf(attribute.Value)}");
            if (string.Join(", ", others) is { Length: > 0 } details) _json.WriteString("details", details);
            _json.WriteEndObject();
        });
        End();

        static string TextOf(object value) => value switch
        {
            bool flag => flag ? "true" : "false",
            System.Collections.IEnumerable items and not string => $"[{string.Join(' ', items.Cast<object>().Select(TextOf))}]",
            _ => $"{value}",
        };
    }

    /// <summary>Writes the answer to <c>watch</c>. The field <c>time</c> of an event is in Unix ms.</summary>
    /// <returns>False when the answer was too large for a frame and was replaced by the error <see cref="Code.AnswerTooLarge"/>.</returns>
    public bool WriteEvents(Request request, ulong revision, WatchAnswer answer)
    {
        ArgumentNullException.ThrowIfNull(answer);
        BeginPage(request, revision);
        if (answer.OldestRevision is { } oldest)
        {
            _json.WriteBoolean("gone", true);
            _json.WriteNumber(AnswerNames.Oldest, oldest);
        }
        else
        {
            WriteList("events", answer.Events, WriteEvent);
            _json.WriteNumber("next_revision", answer.NextRevision);
            if (answer.IsFollowed) _json.WriteBoolean(AnswerNames.More, true);
        }

        return End();
    }

    /// <summary>
    /// Returns events as JSON for <see cref="WriteEvents(Request, ulong, ReadOnlyMemory{byte}, ulong, bool)"/>. Many answers can share the result.
    /// </summary>
    internal static byte[] ToText(IEnumerable<AppliedEvent> events)
    {
        using var writer = new AnswerWriter();
        writer.Clear();
        writer._json.WriteStartArray();
        foreach (var applied in events) writer.WriteEvent(applied);
        writer._json.WriteEndArray();
        writer._json.Flush();
        return writer.Json.ToArray();
    }

    /// <summary>Writes the answer to <c>watch</c> from events that were converted to JSON before.</summary>
    /// <param name="request">The request.</param>
    /// <param name="revision">The revision of the state.</param>
    /// <param name="events">The result of <see cref="ToText"/>.</param>
    /// <param name="nextRevision">The revision from which the client continues.</param>
    /// <param name="isFollowed">True when the replica sends another page without waiting for another request.</param>
    /// <returns>False when the answer was too large for a frame and was replaced by the error <see cref="Code.AnswerTooLarge"/>.</returns>
    internal bool WriteEvents(Request request, ulong revision, ReadOnlyMemory<byte> events, ulong nextRevision, bool isFollowed)
    {
        BeginPage(request, revision);
        _json.WritePropertyName("events");
        _json.WriteRawValue(events.Span, skipInputValidation: true);
        _json.WriteNumber("next_revision", nextRevision);
        if (isFollowed) _json.WriteBoolean(AnswerNames.More, true);
        return End();
    }

    /// <summary>The cluster that pages of events name; null for none.</summary>
    internal string? Cluster { get; set; }

    /// <summary>Writes the answer to <c>status</c>.</summary>
    public void WriteStatus(Request request, StatusAnswer status)
    {
        ArgumentNullException.ThrowIfNull(status);
        Begin(request, status.Revision);
        _json.WriteString(FieldNames.Cluster, status.Cluster);
        _json.WriteString("replica", status.Replica);
        if (status.Leader is { } leader) _json.WriteString(AnswerNames.Leader, leader);
        _json.WriteNumber("term", status.Term);
        _json.WriteNumber("commit", status.CommitIndex);
        _json.WriteNumber("applied", status.AppliedIndex);
        _json.WriteString("digest", status.Digest);
        _json.WriteNumber("lag", status.Lag);
        if (status.LagMs is { } lag) _json.WriteNumber("lag_ms", lag);
        _json.WriteNumber("version", status.Version);
        if (status.ClusterTime is { } time) _json.WriteNumber("cluster_time", time);
        if (status.Clock is { } clock) _json.WriteNumber("clock", clock);
        End();
    }

    /// <summary>Writes the answer to <c>cluster_status</c>.</summary>
    public void WriteCluster(Request request, ulong revision, IReadOnlyList<ReplicaAnswer> replicas)
    {
        ArgumentNullException.ThrowIfNull(replicas);
        Begin(request, revision);
        if (ReplicaAnswer.ToleranceOf(replicas) is { } tolerance)
        {
            _json.WriteNumber("voters", tolerance.Voters);
            _json.WriteNumber("healthy_voters", tolerance.HealthyVoters);
            _json.WriteNumber("failures_tolerated", tolerance.Failures);
        }

        WriteList("replicas", replicas, replica =>
        {
            _json.WriteStartObject();
            _json.WriteString("replica", replica.Replica);
            _json.WriteString("raft_address", replica.RaftAddress);
            _json.WriteString("peer_address", replica.PeerAddress);
            if (replica.ClientAddress is { } clients) _json.WriteString("client_address", clients);
            _json.WriteString(AnswerNames.Role, replica.Role);
            if (replica.IsVoter) _json.WriteBoolean("voter", true);
            if (replica.IsReader) _json.WriteBoolean("reader", true);
            if (replica.Source is { } source) _json.WriteString("source", source);
            if (replica.AgeMs is { } age) _json.WriteNumber("age_ms", age);
            if (replica.Progress is { } progress) WriteProgress(progress);
            if (replica.SecretId is { } secret) _json.WriteString("secret_id", secret);
            if (replica.AdminTokens is { } tokens) _json.WriteString("admin_tokens", tokens);
            if (replica.WeakTokens is { } weak) _json.WriteNumber("weak_tokens", weak);
            if (replica.HeldVersion is { } held) _json.WriteNumber("held_version", held);
            if (replica.FoundingId is { } founding) _json.WriteString("founding_id", founding);
            if (replica.StateBytes is { } bytes) _json.WriteNumber("state_bytes", bytes);
            if (replica.StateBytesMax is { } bytesMax) _json.WriteNumber("state_bytes_max", bytesMax);
            if (replica.LeaseGraceMs is { } grace) _json.WriteNumber("lease_grace_ms", grace);
            if (replica.ExpiryHoldMs is { } hold) _json.WriteNumber("expiry_hold_ms", hold);
            if (replica.CertificateUntil is { } until) _json.WriteNumber("certificate_until", until);
            if (replica.Renewal is { } renewal) _json.WriteString("renewal", renewal);
            _json.WriteStartArray("health");
            foreach (var reason in replica.Health) _json.WriteStringValue(reason);
            _json.WriteEndArray();
            _json.WriteEndObject();
        });
        End();
    }

    private void WriteProgress(ReplicaProgress progress)
    {
        _json.WriteNumber("term", progress.Term);
        _json.WriteNumber("commit", progress.CommitIndex);
        _json.WriteNumber("applied", progress.AppliedIndex);
        _json.WriteNumber("lag", progress.Lag);
        _json.WriteNumber(AnswerNames.Revision, progress.Revision);
        _json.WriteString("digest", progress.Digest);
        _json.WriteNumber("snapshot", progress.SnapshotIndex);
        _json.WriteNumber("version", progress.Version);
    }

    /// <summary>Writes the answer to <c>snapshot_read</c>.</summary>
    public void WriteSnapshotPiece(Request request, ulong revision, SnapshotPieceAnswer piece)
    {
        ArgumentNullException.ThrowIfNull(piece);
        Begin(request, revision);
        _json.WriteNumber(AnswerNames.Index, piece.Index);
        _json.WriteNumber("size", piece.Size);
        _json.WriteString("sha256", piece.Sha256);
        _json.WriteNumber("offset", piece.Offset);
        _json.WriteBase64String("data", piece.Data.Span);
        _json.WriteBoolean("more", piece.HasMore);
        End();
    }

    /// <summary>Writes a success without further fields, for a change of the cluster.</summary>
    public void WriteDone(Request request, ulong revision)
    {
        Begin(request, revision);
        End();
    }

    private void WriteRecord(AuditEntry entry)
    {
        _json.WriteStartObject();
        _json.WriteNumber("number", entry.Number);
        WriteHappening(entry.Revision, entry.Time, entry.Actor, entry.ActorRole, entry.RequestId);
        WriteAction(entry.Action, entry.Attributes);
        _json.WriteString("previous_hash", Convert.ToHexStringLower(entry.PreviousHash.Span));
        _json.WriteString("hash", Convert.ToHexStringLower(entry.Hash.Span));
        _json.WriteEndObject();
    }

    private void WriteEvent(AppliedEvent applied)
    {
        Span<char> text = stackalloc char[Math.Max(Actor.TextLengthMax, RequestId.TextLength)];
        _json.WriteStartObject();
        _json.WriteNumber(EventNames.Revision, applied.Revision);
        _json.WriteNumber(EventNames.Time, applied.Time);
        _json.WriteString(EventNames.Actor, text[..applied.Actor.Format(text)]);
        _json.WriteString(EventNames.ActorRole, applied.ActorRole);
        if (applied.RequestId is { } id) _json.WriteString(EventNames.RequestId, text[..id.Format(text)]);
        _json.WriteString(EventNames.Action, applied.Event.Action);
        _json.WriteStartObject(EventNames.Attributes);
        applied.Event.Describe(_attributes);
        _json.WriteEndObject();
        _json.WriteEndObject();
    }

    private void WriteHappening(ulong revision, long time, string actor, string actorRole, RequestId? requestId)
    {
        _json.WriteNumber(AnswerNames.Revision, revision);
        _json.WriteNumber("time", time);
        _json.WriteString("actor", actor);
        _json.WriteString("actor_role", actorRole);
        if (requestId is { } id) _json.WriteString(FieldNames.RequestId, id.ToString());
    }

    private void WriteAction(string action, IReadOnlyDictionary<string, object> attributes)
    {
        _json.WriteString("action", action);
        _json.WriteStartObject("attributes");
        foreach (var (name, value) in attributes)
        {
            _json.WritePropertyName(name);
            WriteAttribute(value);
        }

        _json.WriteEndObject();
    }

    private void WriteAttribute(object value)
    {
        switch (value)
        {
            case ulong number:
                _json.WriteNumberValue(number);
                break;
            case bool flag:
                _json.WriteBooleanValue(flag);
                break;
            case string text:
                _json.WriteStringValue(text);
                break;
            case System.Collections.IEnumerable items:
                _json.WriteStartArray();
                foreach (var item in items) WriteAttribute(item);
                _json.WriteEndArray();
                break;
        }
    }

    private void BeginPage(Request request, ulong revision)
    {
        Begin(request, revision);
        if (Cluster is not null) _json.WriteString(FieldNames.Cluster, Cluster);
    }
}

/// <summary>Writes the attributes of an event into the current object of a JSON writer.</summary>
internal sealed class JsonAttributes(Utf8JsonWriter json) : IAttributeSink
{
    public void Add(ReadOnlySpan<byte> name, ulong value) => json.WriteNumber(name, value);

    public void Add(ReadOnlySpan<byte> name, bool value) => json.WriteBoolean(name, value);

    public void Add(ReadOnlySpan<byte> name, string value) => json.WriteString(name, value);

    public void Add(ReadOnlySpan<byte> name, ImmutableArray<string> values)
    {
        json.WriteStartArray(name);
        foreach (var value in values) json.WriteStringValue(value);
        json.WriteEndArray();
    }

    public void Add(ReadOnlySpan<byte> name, ImmutableArray<ushort> values)
    {
        json.WriteStartArray(name);
        foreach (var value in values) json.WriteNumberValue(value);
        json.WriteEndArray();
    }
}
