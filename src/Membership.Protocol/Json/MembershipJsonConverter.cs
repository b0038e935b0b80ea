using System.Collections.Frozen;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Membership.Protocol.Json;

/// <summary>
/// Lets <see cref="JsonSerializer"/> write and read the values of this library in the format of the protocol. Ids of nodes and networks are numbers,
/// keys are base64, and addresses and request ids are strings. Codes, roles, join rules, setters and the causes of removals appear by name.
/// <see cref="MutationResults"/> contain only the fields that have a value.
/// </summary>
/// <example><code>options.Converters.Add(new MembershipJsonConverter());</code></example>
public sealed class MembershipJsonConverter : JsonConverterFactory
{
    private static readonly FrozenDictionary<Type, JsonConverter> Converters = new JsonConverter[]
    {
        ValueConverters.Code,
        ValueConverters.Role,
        new TextConverter<JoinRule>(rule => rule.ToText(), JoinRuleText.TryParse),
        new TextConverter<RemovalCause>(cause => cause.ToText(), ValueConverters.TryReadCause),
        new TextConverter<Setter>(setter => setter.ToString(), ValueConverters.TryReadSetter),
        new OutcomeConverter(),
        new ResultsConverter(),
        new RuleSetConverter(),
        new ValueContentConverter(),
    }.Concat(ValueJsonConverter.All).ToFrozenDictionary(converter => converter.Type!);

    /// <inheritdoc/>
    public override bool CanConvert(Type typeToConvert) => Converters.ContainsKey(typeToConvert);

    /// <inheritdoc/>
    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) => Converters[typeToConvert];
}
