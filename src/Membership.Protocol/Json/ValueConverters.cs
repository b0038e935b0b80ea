using System.Diagnostics.CodeAnalysis;
using System.Text.Json;

namespace Membership.Protocol.Json;

/// <summary>Converters that other converters use.</summary>
internal static class ValueConverters
{
    public static NumberConverter<NodeId> Node => ValueJsonConverter.Node;

    public static NumberConverter<NetworkId> Network => ValueJsonConverter.Network;

    public static TextConverter<Code> Code { get; } = new(code => code.ToName(), CodeText.TryParse);

    public static TextConverter<Role> Role { get; } = new(role => role.ToText(), RoleText.TryParse);

    /// <summary>Accepts any text, because later releases may add causes.</summary>
    public static bool TryReadCause([NotNullWhen(true)] string? text, out RemovalCause cause)
    {
        cause = RemovalCauseText.FromText(text);
        return text is not null;
    }

    /// <summary>Accepts any text, because later releases may add kinds of setters.</summary>
    public static bool TryReadSetter([NotNullWhen(true)] string? text, out Setter setter)
    {
        setter = Setter.FromText(text);
        return text is not null;
    }
}

/// <summary>Applies the naming policy of the application's options to the names of properties.</summary>
internal static class MemberName
{
    public static string Of(string member, JsonSerializerOptions options) => options.PropertyNamingPolicy?.ConvertName(member) ?? member;

    public static bool Is(string? name, string member, JsonSerializerOptions options) => string.Equals(
        name, Of(member, options), options.PropertyNameCaseInsensitive ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal);
}
