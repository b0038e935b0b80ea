using System.Text.Json;

namespace Membership.Protocol.Json;

/// <summary>Converters that other converters use.</summary>
internal static class ValueConverters
{
    public static NumberConverter<NodeId> Node => ValueJsonConverter.Node;

    public static NumberConverter<NetworkId> Network => ValueJsonConverter.Network;

    public static TextConverter<Code> Code { get; } = new(code => code.ToName(), CodeText.TryParse);

    public static TextConverter<Role> Role { get; } = new(role => role.ToText(), RoleText.TryParse);
}

/// <summary>Applies the naming policy of the application's options to the names of properties.</summary>
internal static class MemberName
{
    public static string Of(string member, JsonSerializerOptions options) => options.PropertyNamingPolicy?.ConvertName(member) ?? member;

    public static bool Is(string? name, string member, JsonSerializerOptions options) => string.Equals(
        name, Of(member, options), options.PropertyNameCaseInsensitive ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal);
}
