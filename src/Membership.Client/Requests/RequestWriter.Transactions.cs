using System.Text.Unicode;
using Membership.Protocol.Json;
using Membership.Protocol.Requests;

namespace Membership.Client;

// Writes the steps and conditions of transactions, and the application's values.
internal sealed partial class RequestWriter
{
    private bool _isInStep;

    public RequestWriter WriteSteps(IEnumerable<WireCommand> steps) => WriteList(FieldNames.Steps, steps, step =>
    {
        _json.WriteStartObject();
        _json.WriteString(FieldNames.Type, step.Type);
        _isInStep = true;
        step.Write(this);
        _isInStep = false;
        _json.WriteEndObject();
    });

    public RequestWriter Write(IReadOnlyList<Condition> conditions) => WriteList(FieldNames.Conditions, conditions.Count > 0 ? conditions : null, condition =>
    {
        var (check, number) = condition.Kind switch
        {
            ConditionKind.Exists => ("exists", null),
            ConditionKind.Absent => ("absent", null),
            ConditionKind.Unchanged => ("unchanged", "revision"),
            _ => ("leader", "term"),
        };
        _json.WriteStartObject();
        Write("check", check).Write(condition.Scope).Write(FieldNames.Name, condition.Name);
        if (number is not null) Write(number, condition.Number);
        _json.WriteEndObject();
    });

    public RequestWriter Write(NetworkRef network) =>
        network.Step is { } step ? WriteLink(FieldNames.NetworkId, step) : Write(FieldNames.NetworkId, network.Id);

    public RequestWriter Write(ScopeRef scope) => (scope.Network is { } network ? Write(network) : this).Write(FieldNames.NodeId, scope.Node);

    /// <exception cref="ArgumentException">The content is invalid for its kind, so a request cannot contain it.</exception>
    public RequestWriter Write(ValueContent content)
    {
        if (content.Kind == ValueKind.Json ? !ValueJson.IsValid(content.Bytes.Span) : content.Kind == ValueKind.Text && !Utf8.IsValid(content.Bytes.Span))
            throw new ArgumentException($"The content is not valid {(content.Kind == ValueKind.Json ? "JSON" : "UTF-8")}.", nameof(content));
        ValueJson.WriteContent(_json, content);
        return this;
    }

    public RequestWriter Write(ValueDeclaration declaration)
    {
        ValueJson.WriteFields(_json, declaration);
        return this;
    }

    // A link stands for the id that an earlier step creates.
    private RequestWriter WriteLink(string name, int step)
    {
        _json.WriteStartObject(name);
        _json.WriteNumber("step", step);
        _json.WriteEndObject();
        return this;
    }
}
