using System.CommandLine;
using System.Diagnostics;
using Membership.Cli.Connections;
using Membership.Cli.Errors;
using Membership.Cli.Files;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Client;
using Membership.Protocol.Answers;
using Membership.Replication;
using Membership.Replication.Offline;

namespace Membership.Cli.Commands;

/// <summary><c>membership cluster …</c></summary>
internal static class ClusterCommands
{
    private static readonly TimeSpan LeaderPollPause = TimeSpan.FromMilliseconds(100);

    private static readonly Argument<string> NewReplica = new("REPLICA") { Description = "the replica's id: 1 to 64 characters of a-z 0-9 -" };
    private static readonly Argument<string> RaftAddress = new("ADDRESS") { Description = "the host:port that other replicas connect to" };
    private static readonly Argument<string> Replica = new("REPLICA") { Description = "the replica's id" };

    private static readonly Argument<string?> PeerAddress = new("PEER")
    {
        Description = "the peer channel address, if the replica has two addresses",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Argument<string?> Successor = new("REPLICA")
    {
        Description = "the new leader (default: any other voter)",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<IReadOnlyList<ReplicaAddress>?> NewAddresses =
        NewClusterOptions.Replicas("all voters with their new addresses, including voters that have not moved", required: true);

    public static IEnumerable<ToolCommand> All =>
    [
        new RegistryCommand(
            "cluster add", "Adds a running, empty replica as a voter (five at most). Waits up to 150 s for it to catch up.",
            [NewReplica, RaftAddress, PeerAddress],
            (context, registry) =>
            {
                var replica = context.Get(NewReplica);
                return ChangeAsync(context, registry, replica, $"adding {replica}", client =>
                    client.AddReplicaAsync(replica, context.Get(RaftAddress), context.Get(PeerAddress) ?? context.Get(RaftAddress), context.Cancel));
            }),

        new RegistryCommand(
            "cluster add-reader", "Adds a non-voting read replica. Start it with --reader, before or after this command.", [NewReplica, RaftAddress],
            (context, registry) =>
            {
                var replica = context.Get(NewReplica);
                return ChangeAsync(
                    context, registry, replica, $"adding {replica}", client => client.AddReaderAsync(replica, context.Get(RaftAddress), context.Cancel));
            }),

        new RegistryCommand(
            "cluster remove", "Removes a voter or a reader from the cluster permanently.", [Replica, CommonOptions.Yes],
            (context, registry) =>
            {
                var replica = context.Get(Replica);
                context.Confirm($"replica {replica} will leave the cluster, and its data folder cannot be used again");
                return ChangeAsync(context, registry, replica, $"removing {replica}", client => client.RemoveReplicaAsync(replica, context.Cancel));
            }),

        new RegistryCommand(
            "cluster replace", "Removes and re-adds a voter that has lost its data. Start it on an empty data folder first.", [Replica],
            (context, registry) =>
            {
                var replica = context.Get(Replica);
                return ChangeAsync(context, registry, replica, $"replacing {replica}", client => ReplaceAsync(client, replica, context.Cancel));
            }),

        new RegistryCommand(
            "cluster transfer-leader", "Transfers leadership to another replica without interrupting the service.", [Successor],
            (context, registry) =>
            {
                var replica = context.Get(Successor);
                return ChangeAsync(context, registry, replica, "transferring leadership", client => client.TransferLeadershipAsync(replica, context.Cancel));
            }),

        new RegistryCommand(
            "cluster correct-time", "Resets cluster time to the replicas' clocks if it has run ahead. Registry admins only.", [CommonOptions.Yes],
            (context, registry) =>
            {
                context.Confirm("a recorded copy of a change that was signed while cluster time was ahead can take effect a second time");
                return context.ShowAsync(
                    registry.Client.CorrectClusterTimeAsync(context.Cancel), setBack => new() { { "set_back_s", (ulong)setBack.TotalSeconds } });
            }),

        new RegistryCommand(
            "cluster confirm-time", "Confirms that the clocks are correct after a long outage, so that expired records are deleted. Registry admins only.",
            [CommonOptions.Yes],
            (context, registry) =>
            {
                context.Confirm("if the replicas' clocks are ahead, records are removed before their expiry, and cannot return");
                return context.ShowAsync(
                    registry.Client.ConfirmClusterTimeAsync(context.Cancel), setBack => new() { { "set_back_s", (ulong)setBack.TotalSeconds } });
            }),

        new OfflineCommand(
            "cluster move", "Updates the cluster's addresses in a stopped replica (offline). Run it on every replica with the same list.",
            [NewClusterOptions.Data, NewAddresses],
            context =>
            {
                Move(context);
                return Task.CompletedTask;
            }),
    ];

    // Removes only a replica that runs and has no vote. So the command can be repeated, and a wrong id removes no working voter.
    private static async Task<ClientOutcome<ulong>> ReplaceAsync(MembershipClient client, string id, CancellationToken cancel)
    {
        var replica = (await client.GetClusterStatusAsync(cancel)).Require().FirstOrDefault(known => known.Replica == id)
            ?? throw new ToolException(ExitCode.Refused, Code.ReplicaNotFound.ToName(), $"no replica '{id}' is known, see 'membership peers'");
        if (replica.IsReader)
            throw new ToolException(ExitCode.Refused, Code.ReplicaNotReady.ToName(), $"'{id}' is a reader, which needs no command after the loss of its folder");
        if (replica.Role is not ("standby" or "follower" or "leader"))
            throw new ToolException(ExitCode.Refused, Code.ReplicaNotReady.ToName(), $"'{id}' is {replica.Role}, start it on an empty folder first");
        if (replica.Role == "standby" && await client.RemoveReplicaAsync(id, cancel) is { IsDone: false } refused) return refused;
        return await client.AddReplicaAsync(id, replica.RaftAddress, replica.PeerAddress, cancel);
    }

    // Sends a change of the cluster and shows its progress, because a change takes longer than other requests.
    private static async Task ChangeAsync(
        CommandContext context, RegistryConnection registry, string? replica, string title, Func<MembershipClient, Task<ClientOutcome<ulong>>> change)
    {
        // Without this check, a wrong token or an unreachable cluster would be reported only after the long time limit of the change.
        await RequireLeaderAsync(registry, context.Cancel);
        var outcome = await context.Terminal.WithProgressAsync(title, _ => change(registry.Client));

        // These requests have no id, so the client reports a lost response as unavailable. The change may have happened.
        if (outcome.Code is Code.Unavailable or Code.OutcomeUnknown)
        {
            const string Message = "the request was sent, but no response arrived, see 'membership peers' and run the command again";
            throw new ToolException(ExitCode.OutcomeUnknown, Code.OutcomeUnknown.ToName(), Message);
        }

        context.Show(new() { { "replica", replica }, { "revision", outcome.Require() } });
    }

    // Waits until a replica leads, at most for the time limit of a request.
    private static async Task RequireLeaderAsync(RegistryConnection registry, CancellationToken cancel)
    {
        for (var since = Stopwatch.StartNew(); ; await Task.Delay(LeaderPollPause, cancel))
        {
            var replicas = (await registry.Client.GetClusterStatusAsync(cancel)).Require();
            if (replicas.Any(replica => replica.Role == "leader")) return;

            // A replica that waits for its vote knows no leader, but another endpoint may know one.
            if ((await EndPointStatus.ReadAllAsync(registry, cancel)).Any(report => report.Status?.Leader is not null)) return;
            if (since.Elapsed < registry.Limit) continue;
            var remedy = RemedyFor(registry, replicas);
            throw new ToolException(ExitCode.Unavailable, Code.Unavailable.ToName(), $"no replica leads, so nothing was changed, {remedy}");
        }
    }

    // Returns what the user can do. In one case the usual advice does not help: the only endpoint is a new replica without a vote, and it does not know a
    // running voter.
    private static string RemedyFor(RegistryConnection registry, IReadOnlyList<ReplicaAnswer> replicas)
    {
        var hasNoVoter = replicas.Any(replica => replica.Role == "standby") && replicas.All(replica => replica.Role is "standby" or "unreachable");
        if (!hasNoVoter) return "see 'membership peers'";
        return $"{string.Join(", ", registry.EndPoints)} has no vote and reaches no voter: set --endpoints to a voter, "
            + "or add a running voter to --replicas of the new replica";
    }

    private static void Move(CommandContext context)
    {
        var (folder, replicas) = (context.Get(NewClusterOptions.Data)!, context.Get(NewAddresses)!);
        try
        {
            AddressChange.Run(folder, replicas);
        }
        catch (ArgumentException e)
        {
            throw NewClusterOptions.Wrong(e);
        }

        using var moved = OfflineReplica.Open(folder);
        var list = NewClusterOptions.ToText(replicas);
        List<string> next = [$"start {moved.ReplicaId} on {moved.Folder} with --replicas {list} and its other settings unchanged"];
        if (replicas.Count > 1) next.Insert(0, "run the same command on the data folder of every other replica, before you start any replica");
        context.Show(new()
        {
            { "folder", moved.Folder },
            { "cluster", moved.ClusterId },
            { "replica", moved.ReplicaId },
            { "replicas", list },
            { "next", next },
        });
    }
}
