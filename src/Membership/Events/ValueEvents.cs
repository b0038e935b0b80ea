namespace Membership.Events;

/// <summary>A value was set or removed. The event lacks the content. It has an audit record only if its request had a reason or a name.</summary>
/// <param name="Scope">The scope of the value.</param>
/// <param name="Name">The name of the value.</param>
public abstract record ValueEvent(Scope Scope, string Name) : Event
{
    internal override EventSubjects Subjects => new(Scope.Network, Scope.Node ?? default);

    internal override VisibleTo VisibleTo => VisibleTo.ValueReaders;

    internal override PeerEffect PeerEffect => Scope switch
    {
        { Node: not null } => PeerEffect.ListedPeer,
        { Network: not null } => PeerEffect.OwnRecord,
        _ => PeerEffect.None,
    };

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(1 + (Scope.Network is null ? 0 : 1) + (Scope.Node is null ? 0 : 1));
        if (Scope.Network is { } network) attributes.Add("network_id"u8, network);
        if (Scope.Node is { } node) attributes.Add("node_id"u8, node);
        attributes.Add("name"u8, Name);
    }
}

/// <summary>A value was created, or its content changed.</summary>
/// <param name="Scope">The scope of the value.</param>
/// <param name="Name">The name of the value.</param>
public sealed record ValueSet(Scope Scope, string Name) : ValueEvent(Scope, Name)
{
    /// <inheritdoc/>
    public override string Action => "value.set";
}

/// <summary>A request removed a value. Values that end with their scope yield no such event.</summary>
/// <param name="Scope">The scope of the value.</param>
/// <param name="Name">The name of the value.</param>
public sealed record ValueRemoved(Scope Scope, string Name) : ValueEvent(Scope, Name)
{
    /// <inheritdoc/>
    public override string Action => "value.removed";
}

/// <summary>The rules for the values with one name changed.</summary>
/// <param name="Declaration">The new rules.</param>
public sealed record ValueDeclared(ValueDeclaration Declaration) : Event
{
    private readonly Uncompared<ValueDeclaration?> _former;

    /// <inheritdoc/>
    public override string Action => "value.declared";

    /// <summary>The rules before the change; null for the default ones. Not an attribute of the event.</summary>
    internal ValueDeclaration? Former { get => _former.Value; init => _former = new(value); }

    internal override EventSubjects Subjects => default;

    internal override VisibleTo VisibleTo => VisibleTo.Admins;

    internal override PeerEffect PeerEffect => PeerEffect.AnyPeer;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(Declaration.Scopes == ScopeKinds.Any ? 6 : 7);
        attributes.Add("name"u8, Declaration.Name);
        attributes.Add("unique"u8, Declaration.Unique);
        attributes.Add("readers"u8, Declaration.Readers.ToText());
        attributes.Add("writers"u8, Declaration.Writers.ToText());
        attributes.Add("max_bytes"u8, Declaration.MaxBytes);
        attributes.Add("quiet"u8, Declaration.Quiet);
        if (Declaration.Scopes != ScopeKinds.Any) attributes.Add("scopes"u8, Declaration.Scopes.ToTexts());
    }
}
