using Membership.Client;
using Membership.Protocol.Answers;
using Membership.Protocol.Forms;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;
using Membership.Queries;

namespace Membership.Protocol.Commands;

/// <summary>The row of a query, or of a command for operators.</summary>
internal abstract class QueryDefinition(string name, string summary, CommandOrder order) : CommandDefinition(name, summary, order)
{
    private static readonly Field<PageCursor> AfterAsSent = Field.After.As(FieldTypes.Cursor);

    /// <summary>False for a query that a node must sign even on a connection that remembers the node.</summary>
    public bool IsPlain { get; init; } = true;

    /// <summary>True when the answer is about the replica that gives it, so that a client must ask the replica of its options.</summary>
    public bool IsAboutReplica { get; init; }

    /// <summary>True when the state alone answers the query.</summary>
    public abstract bool ReadsState { get; }

    /// <summary>Writes the answer to a query that can be answered from the state alone.</summary>
    public abstract void WriteAnswer(AnswerWriter writer, Request request, Viewer viewer);

    /// <summary>Takes the fields that all queries have.</summary>
    protected static Query TakeOptions(Query query, Message message)
    {
        if (message is { HasSender: true, Options: null }) return query;

        // Each value of these types is valid, so typed options need no check.
        if (message is { IsWriting: false, Options: { } typed })
        {
            query.SetOptions(Named(typed.Consistency), typed.MaxLagMs, typed.MinRevision, typed.AtRevision);
            return query;
        }

        var f = new Fields<QueryOptions>(message, message.Options!);
        query.SetOptions(
            TakeConsistency(f), f.Maybe(Field.MaxLagMs, o => o.MaxLagMs), f.Maybe(Field.MinRevision, o => o.MinRevision), f.Maybe(Field.AtRevision, o => o.AtRevision));

        // A client writes the page with the other options, and a replica checks it among the fields of the list.
        if (message is { IsWriting: true, Options: ListOptions page })
        {
            if (page.Limit is { } limit) message.Send(Field.Limit, limit);
            if (page.After is { Json: not null } after) message.Send(AfterAsSent, after);
        }

        return query;
    }

    // A client omits the default.
    private static Consistency? Named(Consistency consistency) =>
        consistency switch { Consistency.Linearizable => null, Consistency.Leader => Consistency.Leader, _ => Consistency.Stale };

    private static Consistency? TakeConsistency(Fields<QueryOptions> f) =>
        f.Maybe(Field.Consistency, o => Named(o.Consistency) switch { null => null, Consistency.Leader => "leader", _ => "stale" }) switch
        {
            null => null,
            "leader" => Consistency.Leader,
            "stale" => Consistency.Stale,
            _ => Consistency.Linearizable,
        };
}

/// <summary>The row of one query.</summary>
/// <typeparam name="TIn">The arguments of a client.</typeparam>
/// <typeparam name="T">The query.</typeparam>
/// <typeparam name="TFound">The data that the replica finds.</typeparam>
/// <typeparam name="TOut">The result for a client.</typeparam>
/// <param name="name">The name of the command on the wire.</param>
/// <param name="summary">One sentence for the OpenAPI document.</param>
/// <param name="request">Takes the fields that only this query has.</param>
/// <param name="find">Reads the state. Null for a command that cannot be answered from the state alone.</param>
/// <param name="answer">Takes the fields of a successful answer.</param>
/// <param name="order">Determines which other requests of the connection may run at the same time.</param>
internal sealed class Question<TIn, T, TFound, TOut>(
    string name, string summary, Form<TIn, T> request, Func<T, Lookup, Found<TFound>>? find, Form<Found<TFound>, TOut> answer, CommandOrder order = CommandOrder.Concurrent)
    : QueryDefinition(name, summary, order)
    where T : Query
    where TFound : class
    where TOut : notnull
{
    private Func<Fields<TIn>, Command>? _take;

    public override bool ReadsState => find is not null;

    public Call<TOut> With(TIn input) => new RowCall<TIn, TOut>(this, _take ??= Take, input, finish: null);

    public override Command Receive(Message message) => Take(new(message, default!));

    public override object ReceiveAnswer(Message message) => answer(new(message, null!));

    public override void WriteAnswer(AnswerWriter writer, Request request, Viewer viewer)
    {
        if (find is null) throw new InvalidOperationException($"The state alone cannot serve {Name}.");
        var found = find((T)request.Command, new(viewer, writer.Issuer));
        if (found.Error is { } error) writer.WriteError(error);
        else Write(writer, request, viewer.Revision, found, request.Command.Network);
    }

    /// <summary>Writes a successful answer. Returns false when it was too large, and an error has replaced it.</summary>
    public bool Write(AnswerWriter writer, Request request, ulong revision, Found<TFound> found, NetworkId? network = null)
    {
        (found.Revision, found.Network) = (revision, network ?? default);
        return writer.End(answer(new(writer.Begin(request, revision), found)));
    }

    private Query Take(Fields<TIn> f) => TakeOptions(request(f), f.Message);
}

/// <summary>The sources of a query.</summary>
/// <param name="State">The state, as the caller may see it.</param>
/// <param name="Issuer">Signs certificates of membership; null outside a registry.</param>
internal readonly record struct Lookup(Viewer State, CertificateIssuer? Issuer)
{
    public CertificateIssuer Certificates => Issuer ?? throw new InvalidOperationException("Only a registry has the keys of certificates.");
}

/// <summary>The data from which the answer to a query is made, or else an error.</summary>
internal sealed class Found<T>(T value)
    where T : class
{
    public T Value => value;

    public ErrorAnswer? Error { get; private init; }

    /// <summary>The network that the query names.</summary>
    public NetworkId Network { get; set; }

    /// <summary>The revision of the state.</summary>
    public ulong Revision { get; set; }

    public static implicit operator Found<T>(ErrorAnswer error) => new(null!) { Error = error };

    public static implicit operator Found<T>(QueryResult<T> result) => result.IsOk ? new Found<T>(result.Answer!) : new ErrorAnswer(result.Code);
}
