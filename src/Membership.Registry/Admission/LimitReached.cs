using System.Net;

namespace Membership.Registry.Admission;

/// <summary>Reports that a limit has rejected or slowed a client.</summary>
/// <param name="limit">The name of the option, or of the budget if it has no option.</param>
/// <param name="address">The client's address; null for a caller within the process.</param>
internal delegate void LimitReached(string limit, IPAddress? address);
