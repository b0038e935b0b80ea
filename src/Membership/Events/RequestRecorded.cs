namespace Membership.Events;

/// <summary>A request with a reason or the name of a person has changed a quiet value, or has succeeded without another event, as a renewal does.</summary>
/// <remarks>
/// The event exists for the audit trail. Only admins see it, and a watch or a subscription gets it only if its filter names the action. Otherwise a subscriber
/// that makes such a request for each event would never end.
/// </remarks>
/// <param name="Command">The command, such as <c>renew_node</c>.</param>
/// <param name="Scope">The scope of the value. Otherwise the network of the command and the node of its result, as far as it has them.</param>
public sealed record RequestRecorded(string Command, Scope Scope) : Event
{
    /// <summary>The name of the quiet value; null for another request.</summary>
    public string? Name { get; init; }

    /// <inheritdoc/>
    public override string Action => "request.recorded";

    internal override EventSubjects Subjects => new(Scope.Network, Scope.Node ?? default);

    internal override VisibleTo VisibleTo => VisibleTo.Admins;

    internal override PeerEffect PeerEffect => PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(1 + (Scope.Network is null ? 0 : 1) + (Scope.Node is null ? 0 : 1) + (Name is null ? 0 : 1));
        attributes.Add("command"u8, Command);
        if (Scope.Network is { } network) attributes.Add("network_id"u8, network);
        if (Scope.Node is { } node) attributes.Add("node_id"u8, node);
        if (Name is not null) attributes.Add("name"u8, Name);
    }
}
