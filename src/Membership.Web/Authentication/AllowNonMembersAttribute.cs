namespace Membership.Web;

/// <summary>Lets a node without an active membership authenticate on a route, such as one for joining a network or accepting an invite.</summary>
/// <remarks>
/// This admits every registered node that is not itself suspended, including machines that were declined or kicked. Run the route's commands as the node,
/// so that the registry checks its rights.
/// </remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class AllowNonMembersAttribute : Attribute;
