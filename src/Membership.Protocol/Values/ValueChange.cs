namespace Membership.Client;

/// <summary>The result of setting or removing a value.</summary>
/// <param name="Name">The name of the value.</param>
/// <param name="Existing">True when the scope had a value with this name before the request.</param>
public sealed record ValueChange(string Name, bool Existing);
