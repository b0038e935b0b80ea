using System.Text.Json;
using Membership.Protocol.Json;

namespace Membership.Protocol.Forms;

/// <summary>Resolves the links of one step. In place of an id, a step can name the earlier step that creates the node or the network.</summary>
/// <param name="earlier">The earlier steps.</param>
/// <param name="ownTag">The tag of the sender's transaction, see <see cref="StandIns"/>.</param>
internal sealed class StepLinks(IReadOnlyList<TransactionStep> earlier, int ownTag)
{
    private const string Step = "step";
    private const int NoStep = int.MaxValue;

    /// <summary>The step that creates the network of this step; null when the network exists.</summary>
    public int? NetworkFrom { get; set; }

    public static void Write(Utf8JsonWriter json, int step)
    {
        json.WriteStartObject();
        json.WriteNumber(Step, step);
        json.WriteEndObject();
    }

    /// <summary>Returns true for a link. In a step, any object counts as one.</summary>
    public static bool IsLink(JsonValue json, Message message) => json.Token == JsonTokenType.StartObject
        && (message.Links is not null || (JsonObject.TryParse(json.Raw, out var fields) && !fields[Step].IsAbsent));

    /// <summary>Returns the step that a link names. For an invalid link, it is a step that no transaction has.</summary>
    public static int Read(JsonValue link) =>
        JsonObject.TryParse(link.Raw, out var fields) && fields[Step].TryGetNumber(int.MaxValue, out var index) ? (int)index : NoStep;

    /// <summary>Returns the step that a stand-in names in a message. For one of another transaction, it is a step that no transaction has.</summary>
    public static int StepIn(Message message, int step, int tag) => tag == 0 || message.Links?.IsOwn(tag) is true ? step : NoStep;

    /// <summary>Returns true when an earlier step registers a node. Otherwise refuses the field.</summary>
    public static bool RequireNode(int step, Message message, string name) => Require(message.Links?.At(step)?.RegisteredKey is not null, message, name);

    /// <summary>Returns true when an earlier step creates a network. Otherwise refuses the field.</summary>
    public static bool RequireNetwork(int step, Message message, string name) => Require(message.Links?.At(step) is CreateNetwork, message, name);

    private bool IsOwn(int tag) => tag == ownTag;

    private Mutation? At(int step) => step < earlier.Count ? earlier[step].Mutation : null;

    private static bool Require(bool isValid, Message message, string name)
    {
        if (isValid) return true;
        var problem = message.Links is null
            ? "must be an id: a placeholder id for a new node or network works only in later steps of its own transaction, and not in conditions"
            : "must be an id, or name an earlier step that creates one, such as {\"step\":0}. A placeholder id works only in its own transaction";
        message.Refuse(new FieldProblem(name, problem));
        return false;
    }
}
