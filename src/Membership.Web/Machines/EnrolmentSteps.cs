using Membership.Client;
using Membership.Protocol.Tokens;
using Membership.Registry.Telemetry;
using Membership.Replication;
using Membership.State;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Membership.Web.Machines;

/// <summary>Runs a host's <see cref="MachineRouteOptions.AddEnrolmentSteps"/> once for each membership that a join key creates.</summary>
/// <remarks>
/// The state marks such a membership, and the first step of each transaction here removes the mark or fails. So any host can try at any time.
/// Source: internals/architecture.md.
/// </remarks>
internal sealed class EnrolmentSteps(Action<Transaction, NodeId, NetworkId> addSteps, Lazy<MembershipReplica> replica, ILogger logger)
{
    private const int ParallelMax = 16;

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(30);

    // Only the background task uses it.
    private Dictionary<NodeNetworkKey, long> _failedAt = [];

    /// <summary>
    /// Enrols a machine. If that creates an active membership, the steps are part of the same transaction, so a rejected one creates nothing.
    /// </summary>
    public async Task<EnrolledNode> EnrolAsync(EnrolmentContext machine)
    {
        var (key, isKnown) = replica.Value.Read(machine, FindKeyOfNewMember);
        if (!isKnown) (key, _) = await replica.Value.ReadAsync(machine, FindKeyOfNewMember, machine.HttpContext.RequestAborted);
        if (key is null) return await machine.EnrolAsync();
        try
        {
            return await machine.EnrolAsync((change, node, network) => AddTo(change, new(node, network), key));
        }
        catch (MembershipRequestException e) when (e is { Code: Code.AlreadyMember, Step: 1 })
        {
            // An earlier attempt of this machine has arrived meanwhile.
            return await machine.EnrolAsync();
        }
    }

    /// <summary>Returns the members that only lack their steps, such as those that were just approved. It omits those that have failed recently.</summary>
    public List<(NodeNetworkKey Member, AdmittingKey Key)> FindDue()
    {
        var due = replica.Value.Read(0, static (state, _) => FindDue(state.Tables));
        _failedAt = _failedAt.Where(failure => replica.Value.Time.GetElapsedTime(failure.Value) < RetryPause).ToDictionary();
        return due.FindAll(one => !_failedAt.ContainsKey(one.Member));
    }

    /// <summary>Runs the steps of the members that <see cref="FindDue()"/> returns.</summary>
    public Task RunDueAsync(IServiceProvider services, CancellationToken stop) =>
        Parallel.ForEachAsync(FindDue(), new ParallelOptions { MaxDegreeOfParallelism = ParallelMax, CancellationToken = stop }, async (due, cancel) =>
        {
            try
            {
                await using var scope = services.CreateAsyncScope();
                var change = new Transaction();
                AddTo(change, due.Member, due.Key);
                (await scope.ServiceProvider.GetRequiredService<IMembership>().RunTransactionAsync(change, cancel)).Require();
            }
            catch (MembershipRequestException e) when (e.Step == 0)
            {
                // Another host was faster, or the member has been suspended or has left.
            }
            catch (Exception e) when (!cancel.IsCancellationRequested)
            {
                lock (_failedAt) _failedAt[due.Member] = replica.Value.Time.GetTimestamp();
                logger.EnrolmentStepsFailed(due.Member.Node, due.Member.Network, e);
            }
        });

    private static List<(NodeNetworkKey Member, AdmittingKey Key)> FindDue(in Tables t)
    {
        List<(NodeNetworkKey, AdmittingKey)> due = [];
        foreach (var (member, _) in t.Machines.Due)
        {
            if (t.Networks.ContainsKey(member.Network) && t.HasActiveMember(member.Network, member.Node)) due.Add((member, t.Machines.Pending.Get(member).Key));
        }

        return due;
    }

    // The key is null unless the enrolment would create an active membership. An unknown key may be newer than this replica's state.
    private static (AdmittingKey? Key, bool IsKnown) FindKeyOfNewMember(MembershipState state, EnrolmentContext machine)
    {
        var shown = JoinKeyText.Parse(machine.JoinKey)!.Value;
        var isMember = state.Tables.KeyHolders.TryGetValue(machine.PublicKey, out var holder) && state.Tables.HasMember(shown.Network, holder.Node);
        if (isMember || !state.Tables.Joins.Keys.TryGetValue(new(shown.Network, shown.Id), out var key)) return (null, isMember);
        return (key.RequiresApproval ? null : new(shown.Id, key.Label), true);
    }

    private void AddTo(Transaction change, NodeNetworkKey member, AdmittingKey key)
    {
        change.AddFinish(member.Network, member.Node, key.KeyId).AdmittedBy = key;
        addSteps(change, member.Node, member.Network);
    }
}
