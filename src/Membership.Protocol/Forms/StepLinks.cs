using System.Text.Json;
using Membership.Protocol.Json;

namespace Membership.Protocol.Forms;

/// <summary>Resolves the links of one step. In place of an id, a step can name the earlier step that creates the node or the network.</summary>
internal sealed class StepLinks(IReadOnlyList<TransactionStep> earlier)
{
    private const string Step = "step";

    /// <summary>The step that creates the network of this step; null when the network exists.</summary>
    public int? NetworkFrom { get; set; }

    public static void Write(Utf8JsonWriter json, int step)
    {
        json.WriteStartObject();
        json.WriteNumber(Step, step);
        json.WriteEndObject();
    }

    /// <summary>Returns the step that a link names. For an invalid link, it is a step that no transaction has.</summary>
    public static int Read(JsonValue link) =>
        JsonObject.TryParse(link.Raw, out var fields) && fields[Step].TryGetNumber(int.MaxValue, out var index) ? (int)index : int.MaxValue;

    /// <summary>Returns true when an earlier step registers a node. Otherwise refuses the field.</summary>
    public bool RequireNode(int step, Message message, string name) => Require(At(step)?.RegisteredKey is not null, message, name);

    /// <summary>Returns true when an earlier step creates a network. Otherwise refuses the field.</summary>
    public bool RequireNetwork(int step, Message message, string name) => Require(At(step) is CreateNetwork, message, name);

    private Mutation? At(int step) => step < earlier.Count ? earlier[step].Mutation : null;

    private static bool Require(bool isValid, Message message, string name)
    {
        if (isValid) return true;
        message.Refuse(new FieldProblem(name, "must be an id, or name an earlier step that creates one, such as {\"step\":0}"));
        return false;
    }
}
