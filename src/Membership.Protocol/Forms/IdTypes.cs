using System.Globalization;
using System.Text.Json;
using Membership.Client;
using Membership.Protocol.Json;
using Schema = System.Text.Json.Nodes.JsonObject;

namespace Membership.Protocol.Forms;

/// <summary>The id of a node. In a step, it can be a link.</summary>
/// <param name="takesNobody">True when the id may be 0.</param>
internal sealed class NodeType(bool takesNobody) : FieldType<NodeId>
{
    public override void Write(Utf8JsonWriter json, NodeId value, Message message)
    {
        if (!message.IsAnswer && StandIns.Read(value) is var (step, tag)) StepLinks.Write(json, StepLinks.StepIn(message, step, tag));
        else json.WriteNumberValue(value.Value);
    }

    public override bool TryRead(JsonValue json, Message message, string name, out NodeId value)
    {
        if (StepLinks.IsLink(json, message))
        {
            value = Link(StepLinks.Read(json), message, name);
            return true;
        }

        var isNumber = json.TryGetNumber(uint.MaxValue, out var number);
        value = new((uint)number);
        return isNumber && (message.Links is null ? !value.IsPlaceholder : StandIns.Read(value) is null);
    }

    public override bool TryPass(ref NodeId value, Message message, string name)
    {
        if (StandIns.Read(value) is var (step, tag)) value = Link(StepLinks.StepIn(message, step, tag), message, name);
        return true;
    }

    public override bool Accepts(NodeId value) => takesNobody || !value.IsNobody;

    public override Schema Describe(bool isRequest) => isRequest ? Schemas.Range(takesNobody ? 0ul : 1, uint.MaxValue) : Schemas.Number();

    private static NodeId Link(int step, Message message, string name) => StepLinks.RequireNode(step, message, name) ? TransactionStep.NodeOf(step) : default;
}

/// <summary>The id of a network that a mutation changes. In a step, it can be a link.</summary>
internal sealed class NetworkRefType : FieldType<NetworkRef>
{
    public override void Write(Utf8JsonWriter json, NetworkRef value, Message message)
    {
        if (value.Step is { } step) StepLinks.Write(json, StepLinks.StepIn(message, step, value.Tag));
        else json.WriteNumberValue(value.Id.Value);
    }

    public override bool TryRead(JsonValue json, Message message, string name, out NetworkRef value)
    {
        var isLink = StepLinks.IsLink(json, message);
        var isNumber = json.TryGetNumber(ushort.MaxValue, out var number);
        value = isLink ? new NetworkRef { Step = StepLinks.Read(json) } : new NetworkId((ushort)number);
        return (isLink || isNumber) && TryPass(ref value, message, name);
    }

    public override bool TryPass(ref NetworkRef value, Message message, string name)
    {
        if (value.Step is not { } step) return true;
        if (!StepLinks.RequireNetwork(StepLinks.StepIn(message, step, value.Tag), message, name)) return false;
        (message.Links!.NetworkFrom, value) = (step, TransactionStep.NewNetwork);
        return true;
    }

    public override Schema Describe(bool isRequest) => Schemas.Range(0, ushort.MaxValue);
}

/// <summary>A position in a list whose order is that of arrival. A text is a revision, which stays valid after its item is deleted. A number is an id.</summary>
internal sealed class PositionType<T>(Func<ulong, T> ofRevision, ulong idMax, Func<ulong, T> ofId) : FieldType<T>
{
    public override void Write(Utf8JsonWriter json, T value, Message message) => throw new NotSupportedException("A client sends the cursor as it has received it.");

    public override bool TryRead(JsonValue json, Message message, string name, out T value)
    {
        var isText = json.Token == JsonTokenType.String;
        var isValid = isText ? ulong.TryParse(json.ToUtf8(), NumberStyles.None, NumberFormatInfo.InvariantInfo, out var number) : json.TryGetNumber(idMax, out number);
        value = isText ? ofRevision(number) : ofId(number);
        return isValid;
    }

    public override Schema Describe(bool isRequest) => Schemas.OneOf(Schemas.Text(), Schemas.Range(0, idMax));
}
