namespace Membership.Client;

/// <summary>The result of setting or removing a value.</summary>
/// <param name="Name">The name of the value.</param>
/// <param name="Existing">True when the scope had a value with this name before the request.</param>
public sealed record ValueChange(string Name, bool Existing);

/// <summary>The number that a node or a member holds as a unique value.</summary>
/// <param name="Number">The number. A number that existed before can be outside the range.</param>
/// <param name="Existing">True when the holder had the number before the request.</param>
public sealed record AllocatedValue(uint Number, bool Existing);
