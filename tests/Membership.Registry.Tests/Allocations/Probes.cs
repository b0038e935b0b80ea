using System.Text;
using System.Text.Json.Nodes;
using Membership.Protocol.Answers;
using Membership.Protocol.Commands;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;
using Membership.Queries;
using Membership.Registry.Handling;
using Membership.Registry.Tests.Catalogue;
using Membership.Registry.Tests.Handlers;
using Membership.State;

namespace Membership.Registry.Tests.Allocations;

internal enum Situation { Normal, FastClock, SlowClock, ClockJump, AfterOutage, AfterLongOutage, MassExpiry, MassExpiryAndSlowClock }

internal enum Variant { Example, Unauthorized, UnknownIds, RolledBack, FleetNetwork }

internal enum Route { Query, LogEntry, DryRun, Handler, HandlerDryRun }

/// <summary>One way to run a command. The call can be repeated.</summary>
internal sealed record Probe(string Command, Situation Situation, Variant Variant, Route Route, Func<Task<Code>> CallAsync)
{
    public override string ToString() => $"{Command} ({Situation}, {Variant}, {Route})";
}

/// <summary>Derives the calls to measure from the requests of the story.</summary>
internal sealed class Probes(Fleet fleet)
{
    private const int UnknownId = 60_000;
    private const long LongOutageMs = 1_800_000;

    private static readonly string[] IdFields = ["network_id", "node_id", "target_node_id"];
    private static readonly string[] PagedLists = ["list_nodes", "list_peers", "get_audit"];

    private readonly RegistryHandlers _handlers = fleet.Host.Client().Handlers;
    private readonly CertificateIssuer _issuer = new(ReplicaHost.ClusterId, fleet.Host.Secret, TimeSpan.FromHours(1), fleet.Host.Time);
    private MembershipState? _lastState;
    private List<(Situation, MembershipState, long SkewMs)> _situations = [];

    /// <summary>Runs a step on immutable states, with explicit times. A running replica would not stay in these situations.</summary>
    public IEnumerable<Probe> OnStates(StoryStep step)
    {
        if (Wire.Read(step.Request.ToJsonString()).Definition is QueryDefinition { ReadsState: false }) yield break;
        var before = fleet.StateBefore(step);
        var calls = CallsOf(step, before).ToList();

        // Deriving the situations is slow, and the step after a query has the same state.
        if (!ReferenceEquals(before, _lastState)) _situations = [.. SituationsOf(before)];
        _lastState = before;
        foreach (var (situation, state, skewMs) in _situations)
        {
            foreach (var (variant, route, call) in calls)
                yield return new(step.Command, situation, variant, route, () => Task.FromResult(call(state, state.ClusterTime + skewMs)));
        }
    }

    /// <summary>Sends a step to the running replica. The meter covers the handlers, but not the thread that applies the log.</summary>
    public IEnumerable<Probe> OnReplica(StoryStep step, Situation situation, bool writes)
    {
        var definition = Wire.Read(step.Request.ToJsonString()).Definition;
        var isWrite = definition is MutationDefinition && definition != TransactionCommands.DryRun;
        foreach (var variant in VariantsOf(step).Intersect([Variant.Example, Variant.Unauthorized, Variant.UnknownIds]))
        {
            if (isWrite == writes) yield return ProbeOf(variant, Route.Handler, RequestOf(step, variant));
            if (writes || definition is not MutationDefinition { IsStep: true }) continue;
            yield return ProbeOf(variant, Route.HandlerDryRun, new() { ["type"] = "dry_run", ["steps"] = new JsonArray(RequestOf(step, variant)) });
        }

        Probe ProbeOf(Variant variant, Route route, JsonObject request)
        {
            request["admin_token"] = variant == Variant.Unauthorized ? "a-wrong-token" : RegistryClient.AdminToken;
            var bytes = Encoding.UTF8.GetBytes(request.ToJsonString());
            return new(step.Command, situation, variant, route, () => SendAsync(bytes));
        }
    }

    private static IEnumerable<Variant> VariantsOf(StoryStep step)
    {
        yield return Variant.Example;
        yield return Variant.Unauthorized;
        yield return Variant.RolledBack;
        if (IdFields.Any(step.Request.ContainsKey)) yield return Variant.UnknownIds;
        if ((int?)step.Request["network_id"] > 1) yield return Variant.FleetNetwork;
    }

    private static JsonObject RequestOf(StoryStep step, Variant variant)
    {
        var request = step.Request.DeepClone().AsObject();
        if (PagedLists.Contains(step.Command)) request["limit"] = 10;
        if (request.ContainsKey("wait_ms")) request["wait_ms"] = 0;
        if (variant == Variant.FleetNetwork) request["network_id"] = 1;
        if (variant != Variant.UnknownIds) return request;
        foreach (var field in IdFields.Where(request.ContainsKey)) request[field] = UnknownId;
        return request;
    }

    private Code Ask(Request request, Actor actor, MembershipState state, long clock)
    {
        using var writer = new AnswerWriter { Issuer = _issuer };
        ((QueryDefinition)request.Definition).WriteAnswer(writer, request, new Viewer(state, actor).At(clock));
        return writer.Code;
    }

    private IEnumerable<(Situation, MembershipState, long SkewMs)> SituationsOf(MembershipState state)
    {
        yield return (Situation.Normal, state, 1);
        yield return (Situation.FastClock, state, 15_000);
        yield return (Situation.SlowClock, state, -15_000);
        yield return (Situation.ClockJump, state, LongOutageMs);

        // Both outages start a grace period, and the long one also starts a hold.
        var afterOutage = Fleet.Apply(state, state.ClusterTime + Fleet.OutageMs).State;
        yield return (Situation.AfterOutage, afterOutage, 1);
        yield return (Situation.AfterLongOutage, Fleet.Apply(state, state.ClusterTime + LongOutageMs).State, 1);

        // The outage has left the time floor behind, so a clock that is slow by more than a minute sets cluster time back.
        var expiring = fleet.ExpireHalf(afterOutage);
        yield return (Situation.MassExpiry, expiring, 1);
        yield return (Situation.MassExpiryAndSlowClock, expiring, -90_000);
    }

    private IEnumerable<(Variant, Route, Func<MembershipState, long, Code>)> CallsOf(StoryStep step, MembershipState before)
    {
        foreach (var variant in VariantsOf(step))
        {
            var request = Wire.Read(RequestOf(step, variant).ToJsonString());
            var actor = ActorOf(step, variant);
            if (request.Command is not MutationCommand command)
            {
                if (variant != Variant.RolledBack) yield return (variant, Route.Query, (state, clock) => Ask(request, actor, state, clock));
                continue;
            }

            var secret = fleet.Host.Secret;
            var mutation = Wire.Complete(command, new StateInputs(() => new(before), secret, new(secret, "request")));
            if (variant == Variant.RolledBack)
            {
                if (!command.Definition.IsStep) continue;
                mutation = new RunTransaction([mutation, new RenewNode(new(UnknownId))]);
            }

            var proposal = new Proposal(new(ulong.MaxValue / 2, 1), default, actor, mutation);
            yield return (variant, Route.DryRun, (state, clock) => DryRun.Preview(state, proposal, clock, state.AppliedTerm).Outcome.Code);
            if (!command.IsDryRun) yield return (variant, Route.LogEntry, (state, clock) => Fleet.Apply(state, clock, proposal).Outcomes[0].Code);
        }
    }

    private Actor ActorOf(StoryStep step, Variant variant) => (variant, step.Signer) switch
    {
        (Variant.Unauthorized, _) => Actor.ForNode(fleet.Survivor),
        (Variant.Example or Variant.RolledBack, { } signer) => Actor.ForNode(new(signer)),
        _ => Actor.Admin(),
    };

    private async Task<Code> SendAsync(byte[] request)
    {
        var response = await _handlers.HandleAsync(request, RequestSource.InProcess).ConfigureAwait(false);
        Assert.True(Answer.TryParse(response.Content, out var answer));
        return answer.Code!.Value;
    }
}
