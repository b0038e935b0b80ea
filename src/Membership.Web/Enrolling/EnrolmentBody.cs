using System.Text.Json;
using Membership.Client;
using Membership.Protocol.Answers;
using Membership.Protocol.Machines;
using Membership.Protocol.Requests;
using Membership.Protocol.Tokens;

namespace Membership.Web.Enrolling;

/// <summary>Reads the JSON of an <see cref="Enrolment"/> without reflection. Names can be in camel case, Pascal case or snake case.</summary>
internal static class EnrolmentBody
{
    /// <summary>The greatest size of a body. An enrolment has about 250 bytes.</summary>
    public const int BytesMax = 4 << 10;

    /// <summary>Returns the enrolment, or the reason why the body is invalid.</summary>
    public static (Enrolment? Enrolment, ErrorAnswer? Fault) Parse(ReadOnlyMemory<byte> body)
    {
        try
        {
            using var json = JsonDocument.Parse(new MemoryStream(body.ToArray()));
            var fields = json.RootElement;
            if (!PublicKey.TryParse(Find(fields, MachineFields.EnrolmentPublicKey) ?? "", out var key))
                return Refuse(MachineFields.EnrolmentPublicKey, "must be an Ed25519 key in base64");
            if (Find(fields, MachineFields.EnrolmentJoinKey) is not { } joinKey || JoinKeyText.Parse(joinKey) is null)
                return Refuse(MachineFields.EnrolmentJoinKey, "is not a whole join key, which begins with mjk_");
            if (Find(fields, MachineFields.EnrolmentProof) is not { } proof) return Refuse(MachineFields.EnrolmentProof, "must be a string");
            var hostName = Find(fields, MachineFields.EnrolmentHostName);
            if (hostName is not null && ClaimHostName.CheckHostName(hostName) is not null)
                return Refuse(MachineFields.EnrolmentHostName, "must have 1 to 256 bytes, and no control character");
            return (new(key, joinKey, proof) { HostName = hostName }, null);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // The body is not a JSON object, or a string in it is not valid Unicode.
            return (null, new(Code.InvalidJson));
        }
    }

    // A field that is given twice counts as missing.
    private static string? Find(JsonElement fields, string name) =>
        fields.EnumerateObject().Where(field => name.Equals(field.Name.Replace("_", "", StringComparison.Ordinal), StringComparison.OrdinalIgnoreCase)).ToList()
            is [{ Value: { ValueKind: JsonValueKind.String } text }]
            ? text.GetString()
            : null;

    private static (Enrolment?, ErrorAnswer) Refuse(string field, string problem) =>
        (null, ErrorAnswer.From(RequestFault.Argument(field) with { Problem = problem }));
}
