using System.Text.Json;
using Membership.Protocol.Json;
using Schema = System.Text.Json.Nodes.JsonObject;

namespace Membership.Protocol.Forms;

/// <summary>States whether a new join key enrols machines, and whether they wait for approval.</summary>
internal readonly record struct KeyEnrolment(bool Enrols, bool RequiresApproval);

/// <summary>The field <c>enrols</c> of a request: a boolean, or <c>"after_approval"</c>.</summary>
internal sealed class KeyEnrolmentType : FieldType<KeyEnrolment>
{
    private const string AfterApproval = "after_approval";

    // Carries the caller's mistake to the replica, so that every transport rejects it in the same way.
    private const string ApprovalWithoutEnrolment = "approval_without_enrolment";

    public override string Problem => "must be set for a key that requires approval";

    public override void Write(Utf8JsonWriter json, KeyEnrolment value, Message message)
    {
        if (value.RequiresApproval) json.WriteStringValue(value.Enrols ? AfterApproval : ApprovalWithoutEnrolment);
        else json.WriteBooleanValue(value.Enrols);
    }

    public override bool TryRead(JsonValue json, Message message, string name, out KeyEnrolment value)
    {
        var word = json.Token == JsonTokenType.String ? json.ToText() : null;
        value = new(Enrols: json.Token == JsonTokenType.True || word is AfterApproval, RequiresApproval: word is AfterApproval or ApprovalWithoutEnrolment);
        return value.RequiresApproval || json.Token is JsonTokenType.True or JsonTokenType.False;
    }

    public override bool Accepts(KeyEnrolment value) => value.Enrols || !value.RequiresApproval;

    public override Schema Describe(bool isRequest) => Schemas.OneOf(Schemas.Flag(), Schemas.Word([AfterApproval]));
}
