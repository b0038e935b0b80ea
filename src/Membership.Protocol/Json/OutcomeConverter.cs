using System.Text.Json;
using System.Text.Json.Serialization;

namespace Membership.Protocol.Json;

/// <summary>Converts an outcome. Two properties of the type return its results, but only <see cref="Outcome.Results"/> is written.</summary>
internal sealed class OutcomeConverter : JsonConverter<Outcome>
{
    private static readonly ResultsConverter Results = new();
    private static readonly TransactionOutcomeConverter Transactions = new();

    public override void Write(Utf8JsonWriter writer, Outcome value, JsonSerializerOptions options)
    {
        writer.WriteStartObject();
        writer.WriteString(MemberName.Of(nameof(Outcome.Code), options), value.Code.ToName());
        writer.WriteNumber(MemberName.Of(nameof(Outcome.Revision), options), value.Revision);
        writer.WritePropertyName(MemberName.Of(nameof(Outcome.Results), options));
        Results.Write(writer, value.Results, options);
        writer.WriteBoolean(MemberName.Of(nameof(Outcome.Repeated), options), value.Repeated);
        writer.WriteBoolean(MemberName.Of(nameof(Outcome.IsOk), options), value.IsOk);
        if (value.Transaction is { } transaction)
        {
            writer.WritePropertyName(MemberName.Of(nameof(Outcome.Transaction), options));
            Transactions.Write(writer, transaction, options);
        }

        writer.WriteEndObject();
    }

    public override Outcome Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType != JsonTokenType.StartObject) throw new JsonException();
        var outcome = default(Outcome);
        Code? code = null;
        string? name = null;
        bool Is(string member) => MemberName.Is(name, member, options);
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            name = reader.GetString();
            reader.Read();
            if (Is(nameof(Outcome.Code))) code = ValueConverters.Code.Read(ref reader, typeof(Code), options);
            else if (Is(nameof(Outcome.Revision))) outcome = outcome with { Revision = reader.GetUInt64() };
            else if (Is(nameof(Outcome.Results))) outcome = outcome with { Results = Results.Read(ref reader, typeof(MutationResults), options) };
            else if (Is(nameof(Outcome.Repeated))) outcome = outcome with { Repeated = reader.GetBoolean() };
            else if (Is(nameof(Outcome.Transaction))) outcome =
                outcome with { Transaction = Transactions.Read(ref reader, typeof(TransactionOutcome), options) };
            else reader.Skip();
        }

        // Any other object, such as a proxy's error, would read as a success.
        return outcome with { Code = code ?? throw new JsonException("The object is not an outcome, because it has no code.") };
    }
}

/// <summary>Converts the part of an outcome that only a transaction has.</summary>
internal sealed class TransactionOutcomeConverter : JsonConverter<TransactionOutcome>
{
    private static readonly ResultsConverter Results = new();

    public override void Write(Utf8JsonWriter writer, TransactionOutcome value, JsonSerializerOptions options)
    {
        writer.WriteStartObject();
        writer.WriteStartArray(MemberName.Of(nameof(TransactionOutcome.Steps), options));
        foreach (var step in value.Steps) Results.Write(writer, step, options);
        writer.WriteEndArray();
        if (value.FailedStep is { } failed) writer.WriteNumber(MemberName.Of(nameof(TransactionOutcome.FailedStep), options), failed);
        if (value.FailedCondition is { } condition) writer.WriteNumber(MemberName.Of(nameof(TransactionOutcome.FailedCondition), options), condition);
        writer.WriteEndObject();
    }

    public override TransactionOutcome? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType == JsonTokenType.Null) return null;
        if (reader.TokenType != JsonTokenType.StartObject) throw new JsonException();
        var outcome = new TransactionOutcome();
        string? name = null;
        bool Is(string member) => MemberName.Is(name, member, options);
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            name = reader.GetString();
            reader.Read();
            if (Is(nameof(TransactionOutcome.Steps))) outcome = outcome with { Steps = [.. ReadSteps(ref reader, options)] };
            else if (Is(nameof(TransactionOutcome.FailedStep))) outcome = outcome with { FailedStep = reader.GetInt32() };
            else if (Is(nameof(TransactionOutcome.FailedCondition))) outcome = outcome with { FailedCondition = reader.GetInt32() };
            else reader.Skip();
        }

        return outcome;
    }

    private static List<MutationResults> ReadSteps(ref Utf8JsonReader reader, JsonSerializerOptions options)
    {
        if (reader.TokenType != JsonTokenType.StartArray) throw new JsonException();
        List<MutationResults> steps = [];
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray) steps.Add(Results.Read(ref reader, typeof(MutationResults), options));
        return steps;
    }
}

/// <summary>Converts results. Empty fields are omitted, because a reader would take a network id of 0 for the backbone.</summary>
internal sealed class ResultsConverter : JsonConverter<MutationResults>
{
    public override void Write(Utf8JsonWriter writer, MutationResults value, JsonSerializerOptions options)
    {
        writer.WriteStartObject();
        if (!value.Node.IsNobody) writer.WriteNumber(MemberName.Of(nameof(MutationResults.Node), options), value.Node.Value);
        if (!value.Network.IsBackbone) writer.WriteNumber(MemberName.Of(nameof(MutationResults.Network), options), value.Network.Value);
        if (value.Role != Role.None) writer.WriteString(MemberName.Of(nameof(MutationResults.Role), options), value.Role.ToText());
        if (value.Number != 0) writer.WriteNumber(MemberName.Of(nameof(MutationResults.Number), options), value.Number);
        if (value.Flag) writer.WriteBoolean(MemberName.Of(nameof(MutationResults.Flag), options), true);
        writer.WriteEndObject();
    }

    public override MutationResults Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType != JsonTokenType.StartObject) throw new JsonException();
        var results = default(MutationResults);
        string? name = null;
        bool Is(string member) => MemberName.Is(name, member, options);
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            name = reader.GetString();
            reader.Read();
            if (Is(nameof(MutationResults.Node))) results = results with { Node = ValueConverters.Node.Read(ref reader, typeof(NodeId), options) };
            else if (Is(nameof(MutationResults.Network))) results = results with { Network = ValueConverters.Network.Read(ref reader, typeof(NetworkId), options) };
            else if (Is(nameof(MutationResults.Role))) results = results with { Role = ValueConverters.Role.Read(ref reader, typeof(Role), options) };
            else if (Is(nameof(MutationResults.Number))) results = results with { Number = reader.GetUInt32() };
            else if (Is(nameof(MutationResults.Flag))) results = results with { Flag = reader.GetBoolean() };
            else reader.Skip();
        }

        return results;
    }
}
