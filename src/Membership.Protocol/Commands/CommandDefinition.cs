using Membership.Protocol.Forms;
using Membership.Protocol.Requests;

namespace Membership.Protocol.Commands;

/// <summary>One row of <see cref="AllCommands"/>: everything that the protocol knows about a command.</summary>
internal abstract class CommandDefinition(string name, string summary, CommandOrder order)
{
    /// <summary>The end of the type of each successful answer.</summary>
    public const string Ok = "_ok";

    /// <summary>The name of the command on the wire, such as <c>join_network</c>. Its answer has the type <c>join_network_ok</c>.</summary>
    public string Name => name;

    /// <summary>Determines which other requests of the connection may run at the same time as the command.</summary>
    public CommandOrder Order => order;

    /// <summary>The type of a successful answer.</summary>
    public string AnswerType { get; } = name + Ok;

    /// <summary>One sentence that describes the command.</summary>
    public string Summary => summary;

    /// <summary>A field for the example of a request, if the command needs one of several optional fields.</summary>
    public NamedField? Example { get; init; }

    /// <summary>Reads or describes the fields of a request. If a field is invalid, <see cref="Message.Fault"/> describes the first one.</summary>
    public abstract Command Receive(Message message);

    /// <summary>Reads or describes the fields of a successful answer.</summary>
    public abstract object ReceiveAnswer(Message message);
}

/// <summary>Determines which requests of one connection may run at the same time.</summary>
/// <remarks>
/// The results of requests without a call number are the same as if the client had waited for each answer before it sent the next request. A query with a
/// call number needs no order, and neither does a mutation with <c>any_order</c>. Only <see cref="Exclusive"/> and <see cref="Waiting"/> apply to these.
/// </remarks>
internal enum CommandOrder
{
    /// <summary>The request runs alone: no other request of the connection runs at the same time.</summary>
    Exclusive = 0,

    /// <summary>Like <see cref="Exclusive"/>, but the command waits for events. The wait ends when the connection ends.</summary>
    Waiting = 1,

    /// <summary>A query that may run at the same time as other queries.</summary>
    Concurrent = 2,

    /// <summary>A mutation that is proposed after the earlier mutations of the connection, without waiting for their outcomes.</summary>
    Pipelined = 3,

    /// <summary>
    /// A mutation that changes a credential. It is never pipelined, because earlier requests must be checked with the old credential, and later requests with
    /// the new one.
    /// </summary>
    ChangesCredential = 4,

    /// <summary>
    /// A mutation that is pipelined unless its request carries a join token. The token is checked against the state before the proposal, so
    /// earlier changes must be applied first.
    /// </summary>
    ChecksJoinToken = 5,
}
