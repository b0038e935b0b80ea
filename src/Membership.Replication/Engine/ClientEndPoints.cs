using System.Collections.Concurrent;
using Membership.Queries;
using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Transport;

namespace Membership.Replication.Engine;

/// <summary>
/// Collects the addresses at which voters serve clients. A client that knows only one replica receives these addresses and can then use the other replicas.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ClientEndPoints(ReplicaDirectory directory)
{
    private readonly ConcurrentDictionary<string, string> _others = [];

    /// <summary>The address at which this replica serves clients, as <c>host:port</c>; null when it serves none.</summary>
    public string? Own { get; set; }

    /// <summary>The addresses of the other replicas. A replica that does not answer keeps its address, because it may return.</summary>
    public IEnumerable<string> OfOthers => _others.Where(other => !directory.IsFormer(other.Key)).Select(other => other.Value);

    /// <summary>Called with the statuses of each exchange. A replica without a vote does not serve clients.</summary>
    public void Check(IEnumerable<PeerStatus> statuses)
    {
        foreach (var status in statuses)
        {
            if (status is { IsVoter: true, ClientAddress: { } address }) _others[status.ReplicaId] = address;
            else _others.TryRemove(status.ReplicaId, out _);
        }
    }
}

/// <summary>A summary of the credentials that a replica accepts, for comparison with other replicas.</summary>
/// <param name="AdminTokens">
/// A text that is equal at two replicas when both have the same admin tokens and the same secret. The text reveals nothing about the tokens.
/// </param>
/// <param name="WeakTokens">The number of accepted tokens that can be guessed, both admin tokens and those of networks.</param>
internal sealed record AcceptedCredentials(string AdminTokens, int WeakTokens);

/// <summary>The credentials that the endpoint for clients accepts.</summary>
internal interface IClientCredentials
{
    /// <summary>The reason why the replica would not start with its token files as they are now; null for none.</summary>
    string? FileProblem { get; }

    /// <summary>Summarizes all credentials, including the tokens of the networks in this state.</summary>
    AcceptedCredentials Describe(CredentialRecords records);

    /// <summary>Returns whether the token currently belongs to an admin.</summary>
    bool IsAdmin(string token);
}
