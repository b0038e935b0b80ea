namespace Membership.Events;

/// <summary>A request with a reason or the name of a person has succeeded without another event, as a renewal does. Only admins see this event.</summary>
/// <param name="Command">The command, such as <c>renew_node</c>.</param>
/// <param name="Scope">The network of the command, and the node of its result, as far as it has them.</param>
public sealed record RequestRecorded(string Command, Scope Scope) : Event
{
    /// <inheritdoc/>
    public override string Action => "request.recorded";

    internal override EventSubjects Subjects => new(Scope.Network, Scope.Node ?? default);

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(1 + (Scope.Network is null ? 0 : 1) + (Scope.Node is null ? 0 : 1));
        attributes.Add("command"u8, Command);
        if (Scope.Network is { } network) attributes.Add("network_id"u8, network);
        if (Scope.Node is { } node) attributes.Add("node_id"u8, node);
    }
}
