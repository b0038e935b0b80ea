using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text;
using System.Text.Json;
using Membership.Cli.Output;
using Membership.Replication.Offline;

namespace Membership.Cli.Commands;

/// <summary>Shows log entries.</summary>
internal static class LogEntryFields
{
    private const string Hidden = "(hidden)";

    public static Fields Of(StoredEntry entry, bool isKnownCommitted) => new()
    {
        { "index", entry.Index },
        { "term", entry.Term },
        { "kind", SnakeCase($"{entry.Kind}") },
        { "committed", isKnownCommitted },
        { "size", entry.Payload.Length },
        { "time", entry.Content?.Time is { } time ? Timestamp.OfMilliseconds(time) : null },
        { "mutations", (IReadOnlyList<Fields>)[.. (entry.Content?.Mutations ?? []).Select(Of)] },
        { "checkpoint", entry.Content?.Checkpoint is { } checkpoint ? new Fields { { "index", checkpoint.Index }, { "digest", checkpoint.Digest } } : null },
        { "version", entry.Content?.StateVersion },
        { "reader", entry.Content?.Reader is { } reader ? new Fields { { "replica", reader.Id }, { "address", reader.Address } } : null },
    };

    private static Fields Of(EntryMutation mutation) => mutation.Proposal is { } proposal
        ? new()
        {
            { "kind", proposal.Mutation.Kind.ToText() },
            { "request_id", proposal.RequestId },
            { "settled", proposal.Settled },
            { "issued_at", proposal.IssuedAt },
            { "fingerprint", proposal.Fingerprint },
            { "actor", proposal.Actor },
            { "fields", PropertiesOf(proposal.Mutation) },
        }
        : new() { { "kind", "unreadable" }, { "size", mutation.Encoded.Length } };

    // Reads the properties by reflection, so that a new kind of mutation needs no code here.
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "The native program keeps all types of the core.")]
    private static Fields PropertiesOf(object record)
    {
        var fields = new Fields();
        foreach (var property in record.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance))
        {
            if (record is not Mutation || property.Name != nameof(Mutation.Kind)) fields.Add(SnakeCase(property.Name), ValueOf(property.GetValue(record)));
        }

        return fields;
    }

    // Hides everything that is derived from a token, because a short token could be guessed from it.
    private static object? ValueOf(object? value) => value switch
    {
        null or string or bool or int or uint or long or ulong or ushort or NodeId or NetworkId or PublicKey or PeerRules => value,
        TokenVerifier or TokenProof or TokenMac => Hidden,
        ValueContent or Scope => value.ToString(),
        TransactionStep step => new Fields { { "kind", step.Mutation.Kind.ToText() }, { "network_from", step.NetworkFrom }, { "fields", PropertiesOf(step.Mutation) } },
        ReadOnlyMemory<byte> document => Encoding.UTF8.GetString(document.Span),
        Enum name => SnakeCase($"{name}"),
        IEnumerable list => list.Cast<object?>().Select(ValueOf).ToArray(),
        _ => PropertiesOf(value),
    };

    private static string SnakeCase(string name) => JsonNamingPolicy.SnakeCaseLower.ConvertName(name);
}
