using System.Globalization;
using Membership.Protocol.Json;
using Membership.Protocol.Requests;
using Membership.Queries;

namespace Membership.Protocol.Answers;

public sealed partial class AnswerWriter
{
    /// <summary>Writes the answer to <c>get_value</c> and <c>find_value</c>.</summary>
    internal void WriteValue(Request request, ulong revision, StoredValue value)
    {
        Begin(request, revision);
        _json.WritePropertyName("value");
        ValueJson.Write(_json, value);
        End();
    }

    /// <summary>Writes the answer to <c>list_values</c>.</summary>
    internal void WriteValues(Request request, ulong revision, Page<StoredValue, ValueCursor> page)
    {
        Begin(request, revision);
        WriteList("values", page.Items, value => ValueJson.Write(_json, value));
        if (page.Next is var (scope, name))
            _json.WriteString(AnswerNames.Next, string.Create(CultureInfo.InvariantCulture, $"{scope.Network?.Value ?? 0}/{scope.Node?.Value ?? 0}/{name}"));
        End();
    }

    /// <summary>Writes the answer to <c>list_value_declarations</c>.</summary>
    internal void WriteDeclarations(Request request, ulong revision, IReadOnlyList<ValueDeclaration> declarations)
    {
        Begin(request, revision);
        WriteList("declarations", declarations, declaration =>
        {
            _json.WriteStartObject();
            ValueJson.WriteFields(_json, declaration);
            _json.WriteEndObject();
        });
        End();
    }
}
