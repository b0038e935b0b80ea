using System.ComponentModel;

namespace Membership;

/// <summary>A replica without a vote that may copy the log. The state lists the readers, so that all replicas agree on them.</summary>
/// <param name="Id">The id of the replica: 1 to 64 characters of <c>a-z 0-9 -</c>.</param>
/// <param name="Address">The address at which other replicas reach the reader, as <c>host:port</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ListedReader(string Id, string Address);

/// <summary>A change of the list of readers. Only the leader writes such a change, in an entry of its own.</summary>
/// <param name="Id">The id of the reader.</param>
/// <param name="Address">The address of the reader; null to remove the reader.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ReaderChange(string Id, string? Address);
