namespace Membership.Client;

/// <summary>A place in a list of <see cref="NetworkDescription"/>.</summary>
/// <param name="Network">The name of the network.</param>
/// <param name="Member">The member; null for the network itself.</param>
/// <param name="Field">The name of the field on the wire, such as <c>max_members</c>.</param>
public sealed record PlanPlace(string Network, NodeId? Member, string Field)
{
    /// <summary>Returns a string such as <c>tags of member 5 of network ops</c>.</summary>
    public override string ToString() => Member is { } node ? $"{Field} of member {node} of network {Network}" : $"{Field} of network {Network}";
}

/// <summary>A description contradicts itself, or the registry rejects one of its changes.</summary>
public sealed class PlanException : Exception
{
    internal PlanException(PlanPlace place, Code code, string? problem = null)
        : base($"{place}: {problem ?? code.ToText()}.") => (Place, Code, Problem) = (place, code, problem ?? code.ToText());

    /// <summary>The faulty field.</summary>
    public PlanPlace Place { get; }

    /// <summary>The code of the rejection; <see cref="Code.InvalidArgument"/> for a contradiction.</summary>
    public Code Code { get; }

    /// <summary>The error, without its location.</summary>
    public string Problem { get; }
}
