using System.Collections.Immutable;

namespace Membership.Protocol.Forms;

/// <summary>Declares a request or an answer. It takes each field from the sender's value, and creates the receiver's value from the fields.</summary>
/// <remarks>
/// The same function writes JSON, reads JSON, passes a value within the process, and describes the schema: see <see cref="Message"/>. While it writes or
/// describes, each field has a blank value, and the result is discarded. So no value may decide which fields a form takes.
/// </remarks>
internal delegate TTo Form<TFrom, out TTo>(Fields<TFrom> f);

/// <summary>The input or the result of a form that has none.</summary>
internal readonly struct None;

/// <summary>The fields of one object. Each method gets a function that returns the sender's value. A receiver of JSON never calls this function.</summary>
/// <param name="message">The object.</param>
/// <param name="from">The sender's value; the default value when there is no sender.</param>
internal readonly struct Fields<TFrom>(Message message, TFrom from)
{
    public Message Message => message;

    /// <summary>Takes a required field.</summary>
    public T Take<T>(Field<T> field, Func<TFrom, T> get) => message.HasSender ? message.Send(field, get(from)) : message.Receive(field);

    /// <summary>Takes an optional field. Without <paramref name="get"/>, only other clients than that of .NET send it.</summary>
    public T? Maybe<T>(Field<T> field, Func<TFrom, T?>? get = null)
        where T : struct =>
        !message.HasSender ? (message.Has(field) ? message.Receive(field) : null) : get?.Invoke(from) is { } value ? message.Send(field, value) : null;

    /// <inheritdoc cref="Maybe{T}(Field{T}, Func{TFrom, T?})"/>
    public T? Maybe<T>(Field<T> field, Func<TFrom, T?>? get = null)
        where T : class =>
        !message.HasSender ? (message.Has(field) ? message.Receive(field) : null) : get?.Invoke(from) is { } value ? message.Send(field, value) : null;

    /// <summary>Takes a flag that is sent only when it is true.</summary>
    public bool IfTrue(Field<bool> field, Func<TFrom, bool> get) =>
        message.HasSender ? get(from) && message.Send(field, true) : message.Has(field) && message.Receive(field);

    /// <summary>Sends a field that the client of .NET does not need.</summary>
    public void Give<T>(Field<T> field, Func<TFrom, T> get)
    {
        if (!message.HasSender) message.Has(field, isRequired: true);
        else if (message.IsWriting) message.Send(field, get(from));
    }

    /// <summary>Returns the same fields for a part of the sender's value.</summary>
    public Fields<TPart> Of<TPart>(Func<TFrom, TPart> get) => new(message, message.HasSender ? get(from) : default!);

    /// <summary>Takes fields that are present or missing together. Returns null when <paramref name="first"/> is missing.</summary>
    public TTo? Group<TPart, TTo>(NamedField first, Func<TFrom, TPart?> get, Form<TPart, TTo> form)
        where TPart : class
        where TTo : class
    {
        if (message.HasSender) return get(from) is { } part ? form(new(message, part)) : null;
        if (message.Schema is { } schema) form(new(Message.Describing(schema.Optional), null!));
        return message.Peek(first.Name).IsAbsent ? null : form(new(message, null!));
    }

    /// <summary>Takes a field that holds an object.</summary>
    public TTo Object<TPart, TTo>(NamedField field, Shape<TPart, TTo> shape, Func<TFrom, TPart> get)
    {
        message.Schema?.Add(field, message.Schema.Describe(shape), isRequired: true);
        if (message.BeginObject(field) is not { } part) return default!;
        var taken = shape.Form(new(part, message.HasSender ? get(from) : default!));
        message.EndObject(part.Fault);
        return taken;
    }

    /// <summary>Takes a field that holds a list of objects.</summary>
    public ImmutableArray<TTo> List<TItem, TTo>(NamedField field, Shape<TItem, TTo> shape, Func<TFrom, IReadOnlyList<TItem>?> get, bool isRequired = true)
    {
        var (whole, sent) = (message, message.HasSender ? get(from) : null);
        var items = ImmutableArray.CreateBuilder<TTo>(whole.IsWriting ? 0 : sent?.Count ?? 0);
        whole.ForEach(field, shape, sent, isRequired, (item, from) =>
        {
            if (shape.Keys is { } keys && item.Json is { } json) whole.CheckKeys(keys, json, $"{field.Name}.");
            var taken = shape.Form(new(item, from));
            if (!whole.IsWriting) items.Add(taken);
            return shape.Keys is null || item.Fault is null ? item.Fault : Requests.RequestFault.Argument(field.Name);
        });
        return items.DrainToImmutable();
    }

    /// <summary>Returns the sender's value of something that is not a field; the default value when there is no sender.</summary>
    public T? Sent<T>(Func<TFrom, T> get) => message.HasSender ? get(from) : default;
}
