using Membership.Protocol.Forms;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;
using Membership.Protocol.Tokens;

namespace Membership.Protocol.Commands;

/// <summary>The row of a command that changes the state.</summary>
internal abstract class MutationDefinition(string name, string summary, Credential credential, CommandOrder order) : CommandDefinition(name, summary, order)
{
    /// <summary>The credential that the command requires.</summary>
    public Credential Credential => credential;

    /// <inheritdoc cref="Call.CreatesKey"/>
    public bool CreatesKey { get; init; }

    /// <summary>False for a command that cannot be a step of a transaction.</summary>
    public bool IsStep { get; init; } = true;

    /// <summary>Returns the text that a legacy signature of the command covers; null when stock clients do not sign such a request.</summary>
    public abstract LegacyChallenge? ChallengeOf(Mutation mutation);

    /// <summary>Returns true when the answer shows the policy, rules or expression policy of the network, which the outcome does not contain.</summary>
    public abstract bool ShowsNetwork(Mutation mutation);

    /// <summary>Gives the answer to a successful mutation to a message, and returns the client's value.</summary>
    public abstract object SendAnswer(Message message, Mutation mutation, Effects effects);
}

/// <summary>The row of one mutation.</summary>
/// <typeparam name="TIn">The arguments of a client.</typeparam>
/// <typeparam name="T">The mutation.</typeparam>
/// <typeparam name="TOut">The result for a client.</typeparam>
/// <param name="name">The name of the command on the wire.</param>
/// <param name="summary">One sentence for the OpenAPI document.</param>
/// <param name="credential">The credential that the command requires.</param>
/// <param name="order">A command that changes a credential must have <see cref="CommandOrder.ChangesCredential"/>.</param>
/// <param name="request">Takes the fields, in the order of the command's reference page.</param>
/// <param name="answer">Takes the fields of a successful answer.</param>
internal sealed class Change<TIn, T, TOut>(
    string name, string summary, Credential credential, CommandOrder order, Form<TIn, ParsedMutation<T>> request, Form<Applied<T>, TOut> answer)
    : MutationDefinition(name, summary, credential, order)
    where T : Mutation
    where TOut : notnull
{
    private Func<Fields<TIn>, Command>? _take;

    /// <summary>Returns whether the answer needs <see cref="Effects.Network"/>. Null when it never does.</summary>
    public Func<T, bool>? NeedsNetwork { get; init; }

    /// <summary>Returns the text that a legacy signature covers. Null for a command that stock clients do not sign, such as any new command.</summary>
    public Func<T, LegacyChallenge?>? Challenge { get; init; }

    /// <summary>Completes the result from the arguments, where an answer does not repeat them. Null when the answer has everything.</summary>
    public Func<TIn, TOut, TOut>? Finish { get; init; }

    public Call<TOut> With(TIn input) => new RowCall<TIn, TOut>(this, _take ??= Take, input, Finish);

    public override Command Receive(Message message) => Take(new(message, default!));

    public override object ReceiveAnswer(Message message) => answer(new(message, null!));

    public override object SendAnswer(Message message, Mutation mutation, Effects effects) => answer(new(message, new((T)mutation, effects)));

    public override LegacyChallenge? ChallengeOf(Mutation mutation) => Challenge?.Invoke((T)mutation);

    public override bool ShowsNetwork(Mutation mutation) => NeedsNetwork?.Invoke((T)mutation) ?? false;

    private MutationCommand Take(Fields<TIn> f)
    {
        var parsed = request(f);
        var notes = new Fields<AuditNotes>(f.Message, f.Message.Notes);
        var (reason, person) = (notes.Filled(Field.AuditReason, static n => n.Reason), notes.Filled(Field.OnBehalfOf, static n => n.Person));
        var mutation = new AuditNotes(reason, person).AddTo(parsed.Mutation);

        // Valid fields may still contradict each other. A transaction checks its steps itself.
        var isWhole = f.Message is { IsWriting: false, Schema: null, Links: null, Fault: null } && parsed.Complete is null;
        if (isWhole && mutation.CheckShape() is { } shape) f.Message.Refuse(new RequestFault(shape.Code, shape.Field));

        // A step has no legacy signature, and its challenge would keep the whole parsed JSON in memory.
        return new(this, mutation, parsed.Complete, f.Message.Links is null ? parsed.Challenge : null)
        {
            CarriesToken = parsed.CarriesToken, Steps = parsed.Steps ?? [], EnrolmentProof = parsed.EnrolmentProof, ShownKey = parsed.ShownKey,
        };
    }
}

/// <summary>A mutation as its request describes it. A mutation without secrets and keys converts implicitly to this type.</summary>
/// <param name="Mutation">The mutation, without the values that <see cref="Complete"/> adds.</param>
internal readonly record struct ParsedMutation<T>(T Mutation)
    where T : Mutation
{
    /// <summary>Returns the mutation to propose; null to propose <see cref="Mutation"/> unchanged.</summary>
    public Func<IProposalInputs, T>? Complete { get; init; }

    /// <inheritdoc cref="MutationCommand.CarriesToken"/>
    public bool CarriesToken { get; init; }

    /// <inheritdoc cref="MutationCommand.Steps"/>
    public IReadOnlyList<MutationCommand>? Steps { get; init; }

    /// <inheritdoc cref="MutationCommand.ShownKey"/>
    public JoinKeyText? ShownKey { get; init; }

    /// <inheritdoc cref="MutationCommand.EnrolmentProof"/>
    public EnrolmentProof? EnrolmentProof { get; init; }

    /// <summary>Returns the text of a legacy signature. Null if the mutation has all values of this text.</summary>
    public Func<LegacyChallenge?>? Challenge { get; init; }

    public static implicit operator ParsedMutation<T>(T mutation) => new(mutation);
}
