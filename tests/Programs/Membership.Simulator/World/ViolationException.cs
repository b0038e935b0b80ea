namespace Membership.Simulator.World;

/// <summary>A run has broken a rule.</summary>
internal sealed class ViolationException(string message) : Exception(message);
