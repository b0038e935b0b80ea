using System.Collections.Immutable;

namespace Membership.Tests.Model;

/// <summary>
/// A second implementation of the state machine, as simple as possible: lists and linear scans, in the order of the command specification. It was
/// written from the specification alone, so that it does not repeat mistakes of the real one.
/// </summary>
internal sealed partial class MembershipModel(Limits limits)
{
    private Actor _actor;
    private bool _isAudited;
    private string _actorRole = "";
    private Actor _shownActor;
    private MutationResults _results;
    private MutationResults _refusal;
    private PublicKey? _suspendedMachine;
    private readonly List<string> _ownEvents = [];
    private readonly List<(ushort Network, uint Target, string Event)> _inviteEvents = [];
    private readonly List<(ushort Network, string Event)> _successionEvents = [];

    public Limits Limits { get; } = limits;

    public uint Version { get; private set; } = 1;

    public long Time { get; private set; }

    public long FoundedAt { get; private set; }

    public ulong Revision { get; private set; }

    public uint LastNodeId { get; private set; }

    public ushort LastNetworkId { get; private set; }

    public long SessionFloorTime { get; private set; }

    public List<ModelNode> Nodes { get; private set; } = [];

    /// <summary>In the order of creation.</summary>
    public List<ModelNetwork> Networks { get; private set; } = [];

    /// <summary>In the order of arrival.</summary>
    public List<ModelInvite> Invites { get; private set; } = [];

    /// <summary>The id that has been free for the longest time comes first.</summary>
    public List<ushort> FreedNetworkIds { get; private set; } = [];

    public List<ModelSession> Sessions { get; } = [];

    /// <summary>All events. The state stores the latest ones in its two trails.</summary>
    public List<ModelEvent> Events { get; } = [];

    public HitTable Hits { get; init; } = new();

    public ModelRemovals Removals => new(this);

    public ImmutableList<ModelKeptExpiry> KeptRecords { get; set; } = [];

    public ModelKeptExpiries Kept => new(this);

    private bool HasGuests => Version >= 12;

    public ModelNode? Node(NodeId id) => Nodes.Find(node => node.Id == id.Value);

    public ModelNetwork? Network(NetworkId id) => Networks.Find(network => network.Id == id.Value);

    /// <summary>Applies one log entry (2.3, 2.5): the time, expired invites, and then each mutation with its own revision.</summary>
    public List<Outcome> Apply(LogEntry entry)
    {
        Term = entry.Term;
        if (entry.StateVersion is { } version)
        {
            RaiseVersion(version);
            return [];
        }

        MoveTime(entry.Time);
        Sweep(Limits.SweepMax);
        SweepKeysAndRequests(Limits.SweepMax);
        SweepEnds();
        Sessions.RemoveAll(IsExpired);
        RemoveEndedKeys();
        var outcomes = new List<Outcome>();
        foreach (var step in entry.Steps)
        {
            Revision++;
            outcomes.Add(step.Proposal is { } proposal && IsReadable(proposal) ? Mutate(proposal) : Unreadable());
        }

        RemoveLeftovers();
        return outcomes;
    }

    private void Sweep(int max)
    {
        var expired = Invites.Where(invite => !IsLive(invite))
            .OrderBy(invite => invite.CreatedAt).ThenBy(invite => invite.Network).ThenBy(invite => invite.Target)
            .Take(max).ToList();
        if (expired.Count == 0) return;
        Revision++;
        foreach (var invite in expired)
        {
            Invites.Remove(invite);
            var text = Text("invite.expired", ("network_id", invite.Network), ("target_node_id", invite.Target));
            Events.Add(new(Revision, Time, "system", "system", null, text));
        }

        Hits.Add("sweep", expired.Count >= Limits.SweepMax ? "full" : "some");
    }

    private bool IsLive(ModelInvite invite) => Time - invite.CreatedAt <= Limits.InviteTtlMs;

    /// <summary>A reason and a name are further fields of the proposal, so earlier state versions cannot read the proposal at all.</summary>
    private bool IsReadable(Proposal proposal) =>
        (Version >= 7 || proposal.Mutation.AuditReason is null) && (Version >= 11 || proposal.Mutation.OnBehalfOf is null);

    private Outcome Unreadable()
    {
        Hits.Add("entry", "unreadable mutation");
        return new(Code.InvalidArgument, Revision);
    }

    /// <summary>Step (5): the command itself. A rejected command changes nothing, except for the lease of a suspended machine that enrols.</summary>
    private Outcome Decide(Proposal proposal)
    {
        _actor = proposal.Actor;
        _suspendedMachine = null;
        _isAudited = Version >= 11 && (proposal.Mutation.AuditReason ?? proposal.Mutation.OnBehalfOf) is not null;
        var events = new List<(Actor Actor, string Role, string Text)>();
        var outcome = DecodingNow(proposal.Mutation) is not Code.Ok and var fault ? new(fault, Revision)
            : proposal.Mutation.AuditReason is { } reason && !IsDescription(reason) ? new(Code.InvalidArgument, Revision)
            : proposal.Mutation.OnBehalfOf is { } person && !IsDescription(person) ? new(Code.InvalidArgument, Revision)
            : proposal.Mutation is RunTransaction transaction ? Transact(transaction, events)
            : Run(proposal.Mutation, events);
        if (Nodes.Find(node => node.Key == _suspendedMachine) is { } suspended) RenewLease(suspended);
        if (!outcome.IsOk) return outcome;

        if (proposal.Mutation is RunTransaction) (_shownActor, _actorRole) = (_actor, RoleOfKind);
        if (_isAudited && events.Count == 0) events.Add((_shownActor, _actorRole, RecordOf(proposal.Mutation, outcome)));
        var (ofReason, ofPerson) = (proposal.Mutation.AuditReason, proposal.Mutation.OnBehalfOf);
        foreach (var (actor, role, text) in events)
            Events.Add(new(Revision, Time, actor.ToString(), role, ShownId(proposal), text) { Reason = ofReason, Person = ofPerson, IsAudited = _isAudited });
        return outcome;
    }

    private string RoleOfKind => _actor.Kind switch
    {
        ActorKind.Admin => "admin",
        ActorKind.NetworkAdmin => _actor.Level.ToText(),
        ActorKind.Node => "node",
        _ => "key",
    };

    private static string RecordOf(Mutation mutation, Outcome outcome)
    {
        List<(string, object)> attributes = [("command", MutationTable.Find(mutation.Kind)!.Name)];
        if (mutation.Subject.Network is { } network) attributes.Add(("network_id", network));
        if (!outcome.Results.Node.IsNobody) attributes.Add(("node_id", outcome.Results.Node));
        return Text("request.recorded", [.. attributes]);
    }

    /// <summary>Like <see cref="Decoding"/>, for the present state version.</summary>
    private Code DecodingNow(Mutation mutation) => mutation switch
    {
        RunTransaction or SetValue or RemoveValue or DeclareValue or AddMemberTags or RemoveMemberTags when Version < 5 => Code.UnknownCommand,
        { Kind: >= MutationKind.SetMember } when Version < 7 => Code.UnknownCommand,
        EnrolNode when Version < 10 => Code.UnknownCommand,
        LiftRemoval or SetPeerRules or SetMemberSuspended or SetNodeSuspended or AllocateValue when Version < 12 => Code.UnknownCommand,
        { Kind: >= MutationKind.SetAddressRange } when Version < 15 => Code.UnknownCommand,
        CreateJoinKey { ExternalId: not "" } or EnrolNode { HostName: not null } when Version < 15 => Code.InvalidArgument,
        CreateNetwork { Creator: null } or TransferOwnership { ToRegistry: true } when Version < 14 => Code.InvalidArgument,
        DeregisterNode { AllowReturn: true } when Version < 12 => Code.InvalidArgument,
        RegisterNode { RequireNew: true } when Version < 11 => Code.InvalidArgument,
        CreateJoinKey { RequiresApproval: true } when Version < 14 => Code.InvalidArgument,
        CreateJoinKey { Enrols: true } when Version < 10 => Code.InvalidArgument,
        DeclareValue { Declaration.Scopes: not ScopeKinds.Any } when Version < 9 => Code.InvalidArgument,
        DeclareValue { Declaration.Readers: ValueAccess.Peers } when Version < 10 => Code.InvalidArgument,
        CorrectClusterTime { Confirms: true } when Version is > 1 and < 9 => Code.InvalidArgument,
        RunTransaction transaction => transaction.Steps
            .Select(step => step.Mutation is RunTransaction ? Code.InvalidArgument : DecodingNow(step.Mutation)).FirstOrDefault(code => code != Code.Ok),
        _ => Decoding(mutation),
    };

    /// <summary>Applies a command or a step of a transaction, and adds its events with the role of the actor.</summary>
    private Outcome Run(Mutation mutation, List<(Actor Actor, string Role, string Text)> events)
    {
        (_shownActor, _actorRole) = (_actor, RoleOfKind);
        _results = default;
        _refusal = default;

        var code = IsRefusedAsSuspended(mutation) ? FaultOfFields(mutation) ?? Code.Suspended : Row(mutation);
        var texts = TakeEvents();
        if (code != Code.Ok) return new(code, Revision, _refusal);
        events.AddRange(texts.Select(text => (_shownActor, _actorRole, text)));
        EndValuesWithoutScope();
        NoteChanges();
        return new(code, Revision, _results);
    }

    /// <summary>Orders the events (reference/events.md): those of the command, removed invites by network and target, new owners by network.</summary>
    private List<string> TakeEvents()
    {
        List<string> events =
        [
            .. _ownEvents,
            .. _inviteEvents.OrderBy(gone => gone.Network).ThenBy(gone => gone.Target).Select(gone => gone.Event),
            .. _successionEvents.OrderBy(change => change.Network).Select(change => change.Event),
        ];
        _ownEvents.Clear();
        _inviteEvents.Clear();
        _successionEvents.Clear();
        return events;
    }

    private void PublishAsSystem()
    {
        foreach (var text in TakeEvents())
        {
            Events.Add(new(Revision, Time, "system", "system", null, text));
            Hits.Add("event", HitTable.EventName(text));
        }
    }

    private Code Row(Mutation mutation) => mutation switch
    {
        RegisterNode m => Register(m),
        DeregisterNode m => Deregister(m),
        RotateNodeKey m => Rotate(m),
        SetExternalId m => SetExternal(m),
        SetTaskExec m => SetTask(m),
        CreateNetwork m => Create(m),
        DeleteNetwork m => Delete(m),
        RenameNetwork m => Rename(m),
        SetNetworkEnterprise m => SetEnterprise(m),
        SetJoinRule m => SetRule(m),
        SetNetworkAdminToken m => SetAdminToken(m),
        SetNetworkPolicy m => SetPolicy(m),
        SetExprPolicy m => SetExpr(m),
        SetRbacPreassignments m => SetPreassignments(m),
        JoinNetwork m => Join(m),
        LeaveNetwork m => Leave(m),
        KickMember m => Kick(m),
        PromoteMember m => Promote(m),
        DemoteMember m => Demote(m),
        TransferOwnership m => Transfer(m),
        SetMemberTags m => ChangeTags(m.Network, m.Target, m.Tags, m.Node, _ => m.Tags),
        AddMemberTags m => ChangeTags(m.Network, m.Target, m.Tags, m.Node, held => held.Concat(m.Tags)),
        RemoveMemberTags m => ChangeTags(m.Network, m.Target, m.Tags, m.Node, held => held.Except(m.Tags)),
        InviteToNetwork m => Invite(m),
        RespondInvite m => Respond(m),
        RevokeInvite m => Revoke(m),
        DeclareValue m => Declare(m),
        SetValue m => Set(m),
        RemoveValue m => Remove(m),
        SetMember m => SetRole(m),
        SetMemberExpiry m => SetMemberEnd(m),
        SetNodeExpiry m => SetNodeEnd(m),
        SetNodeEphemeral m => Renew(m.Node, m.LifetimeS),
        RenewNode m => Renew(m.Node, lifetime: null),
        CreateJoinKey m => CreateKey(m),
        RevokeJoinKey m => RevokeKey(m),
        JoinWithKey m => UseKey(m),
        EnrolNode m => Enrol(m),
        LiftRemoval m => Lift(m),
        SetPeerRules m => SetRules(m),
        SetMemberSuspended m => SuspendMember(m),
        SetNodeSuspended m => SuspendNode(m),
        AllocateValue m => Allocate(m),
        SetAddressRange m => SetRange(m),
        ApproveMember m => Approve(m),
        RenameMember m => Rename(m),
        ClaimHostName m => Claim(m),
        FinishEnrolment m => Finish(m),
        ServeMachines m => Serve(m),
        RequestJoin m => Ask(m),
        DecideJoinRequest m => DecideRequest(m),
        WithdrawJoinRequest m => Withdraw(m),
        RotateSigningKey m => RotateSigning(m),
        CorrectClusterTime => CorrectTime(),
        MalformedMutation => Code.InvalidArgument,
        _ => Code.UnknownCommand,
    };

    private void Own(string action, params (string Name, object Value)[] attributes) =>
        _ownEvents.Add(Text(action, attributes));

    private static string Text(string action, params (string Name, object Value)[] attributes) =>
        EventText.Of(action, attributes.Select(a => KeyValuePair.Create(a.Name, a.Value)));
}
