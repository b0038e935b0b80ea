namespace Membership.Registry.Tests.Endpoint;

/// <summary>Makes requests with a number in the field <c>cluster</c>, which the scripted handlers return as the revision.</summary>
internal static class Json
{
    public static string Status(int echo) => $$"""{"type":"status","cluster":"{{echo}}"}""";

    public static string ListNetworks(int echo) => $$"""{"type":"list_networks","cluster":"{{echo}}"}""";

    public static string Rename(int echo) => $$"""{"type":"rename_network","network_id":1,"name":"n-{{echo}}","cluster":"{{echo}}"}""";

    public static string Watch(int echo) => $$"""{"type":"watch","from_revision":1,"max":10,"wait_ms":30000,"cluster":"{{echo}}"}""";

    /// <summary>Returns the same request with a call number. The server may answer such requests in any order.</summary>
    public static string Call(int call, string request) => $"{request[..^1]},\"call\":{call}}}";

    public static string Padded(int bytes) => """{"type":"status" """.PadRight(bytes - 1) + "}";
}
