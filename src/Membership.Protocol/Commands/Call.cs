using Membership.Protocol.Forms;
using Membership.Protocol.Requests;

namespace Membership.Protocol.Commands;

/// <summary>A command with the arguments of a caller.</summary>
internal abstract class Call(CommandDefinition definition)
{
    public CommandDefinition Definition => definition;

    /// <summary>The steps and conditions of a transaction; null for another command.</summary>
    public abstract TransactionInput? Transaction { get; }

    /// <summary>True when the answer has the text of a new join key. Anyone who can guess the request id could get the text by a repetition.</summary>
    public bool CreatesKey => definition is MutationDefinition { CreatesKey: true } || Transaction?.Steps.Any(static step => step.CreatesKey) is true;

    /// <summary>Gives the arguments to a message. Unless the message is written, returns the command as a replica would read it.</summary>
    public abstract Command Send(Message message);

    /// <summary>Returns the caller's result for the value that the form of the answer has made.</summary>
    public abstract object FinishStep(object answer);
}

/// <summary>A command with the arguments of a caller, and with the type of its result.</summary>
internal abstract class Call<T>(CommandDefinition definition) : Call(definition)
{
    /// <inheritdoc cref="Call.FinishStep"/>
    public abstract T Finish(object answer);

    public sealed override object FinishStep(object answer) => Finish(answer)!;

    /// <summary>Returns the same call with another result.</summary>
    public Call<TResult> Select<TResult>(Func<T, TResult> select) => new Selected<TResult>(this, select);

    private sealed class Selected<TResult>(Call<T> call, Func<T, TResult> select) : Call<TResult>(call.Definition)
    {
        public override TransactionInput? Transaction => call.Transaction;

        public override Command Send(Message message) => call.Send(message);

        public override TResult Finish(object answer) => select(call.Finish(answer));
    }
}

/// <summary>The call of a row.</summary>
internal sealed class RowCall<TIn, TOut>(CommandDefinition definition, Func<Fields<TIn>, Command> request, TIn input, Func<TIn, TOut, TOut>? finish) : Call<TOut>(definition)
{
    public override TransactionInput? Transaction => input as TransactionInput;

    public override Command Send(Message message) => request(new(message, input));

    public override TOut Finish(object answer) => finish is null ? (TOut)answer : finish(input, (TOut)answer);
}
