using Membership.Protocol.Json;

namespace Membership.Protocol.Forms;

/// <summary>An object within a request or an answer.</summary>
/// <param name="name">The name of its schema; null for a schema without a name.</param>
internal class Shape(string? name)
{
    public string? Name => name;

    /// <summary>Adds the fields to a schema. Returns false for a shape whose schema is made elsewhere.</summary>
    public virtual bool Describe(MessageSchema schema) => false;
}

/// <summary>An object whose fields a form declares.</summary>
internal sealed class Shape<TFrom, TTo>(string? name, Form<TFrom, TTo> form) : Shape(name)
{
    public Form<TFrom, TTo> Form => form;

    /// <summary>The known keys of an object in a request; null for an object in an answer, which may have any further field.</summary>
    public KnownKeys? Keys { get; init; }

    public override bool Describe(MessageSchema schema)
    {
        form(new(Message.Describing(schema), default!));
        return true;
    }
}
