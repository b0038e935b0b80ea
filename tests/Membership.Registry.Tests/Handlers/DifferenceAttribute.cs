namespace Membership.Registry.Tests.Handlers;

/// <summary>
/// Names the row of reference/pilot.md that a test covers, by the text of its first column. <see cref="DifferenceTableTests"/> compares them.
/// </summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class DifferenceAttribute(string was) : Attribute
{
    public string Was => was;
}
