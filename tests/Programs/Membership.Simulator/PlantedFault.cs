namespace Membership.Simulator;

/// <summary>
/// A fault of one line that the simulator or the properties must find. The library has no switches for these faults. <see cref="Plant"/> writes them into a
/// copy of its source.
/// </summary>
/// <param name="Name">The name of the switch.</param>
/// <param name="File">The file, relative to <c>src</c>.</param>
/// <param name="Original">Text that the file contains exactly once.</param>
/// <param name="Faulty">The replacement. <c>ON</c> stands for the switch, and <c>...</c> for the original.</param>
internal sealed record PlantedFault(string Name, string File, string Original, string Faulty)
{
    /// <summary>The name of the <see cref="AppContext"/> value that holds the name of the active fault.</summary>
    public const string Switch = "Membership.PlantedFault";

    /// <summary>Stands for the random runs in <see cref="ByFinder"/>.</summary>
    public const string Seeds = "seeds";

    private const string Log = "Membership.Replication/Storage/Log/";
    private const string Peers = "Membership.Replication/Transport/Peers/";
    private const string Raft = "Membership.Replication/Raft/";
    private const string Readers = "Membership.Replication/Readers/";
    private const string Requests = "Membership.Replication/Requests/";
    private const string Rules = "Membership/Mutations/Rules/";
    private const string SuspensionGate = "Membership/Mutations/SuspensionGate.cs";

    /// <summary>The faults of replication, by the class of schedules that must find them. Random runs must find those of <see cref="Seeds"/>.</summary>
    public static IReadOnlyDictionary<string, PlantedFault[]> ByFinder { get; } = new Dictionary<string, PlantedFault[]>
    {
        ["ElectionSchedules"] =
        [
            new("a follower answers before its flush", Log + "DurableLog.cs", "await FlushAsync(token).ConfigureAwait(false);", "if (!ON) ..."),
            new("a leader commits before its flush", Log + "DurableLog.Committing.cs", "written.IsCompletedSuccessfully ?", "ON || ..."),
            new("a vote is not stored", Log + "VoteFile.cs", "await WriteAsync(next,", "await WriteAsync(ON ? next with { Candidate = null } : next,"),
            new("a silent voter counts as a vote", Raft + "Package/Voter.cs", "RaftAnswer.Refused", "ON ? RaftAnswer.Granted : ..."),
            new("a conflicting entry is kept", Log + "DurableLog.cs", "known == term;", "(ON || known == term);"),
            new(
                "a snapshot does not replace the state", "Membership.Replication/Engine/StateMachineHost.cs", "loaded.State.AppliedIndex > store.AppliedIndex",
                "!ON && ..."),
            new("a refused pre-vote teaches no term", Raft + "Elections.cs", "verdict.Term > attempt.Term", "!ON && ..."),
            new("a candidate does not wait for its rival", Raft + "Package/ReplicaCluster.Voting.cs", "verdict.IsWon && HasRival", "!ON && ..."),
            new("a snapshot keeps a log that conflicts with it", Log + "DurableLog.cs", "term == snapshot.Term", "(ON || ...)"),
        ],
        ["DisruptionSchedules"] =
        [
            new("voters do not protect a living leader", Raft + "Package/ReplicaCluster.Voting.cs", "if (HasLivingLeader)", "if (!ON && HasLivingLeader)"),
            new(
                "a leader counts a silent voter as an answer", Raft + "Package/Voter.cs", "throw new MemberUnavailableException(this);",
                "if (ON) return new(request.Term, (byte)HeartbeatResult.Replicated); ..."),
        ],
        ["TransferSchedules"] =
        [
            new("the successor of a transfer never stands", Raft + "Elections.cs", "await SucceedAsync(notice.Term, token)", "ON || ..."),
        ],
        ["ReadSchedules"] =
        [
            new("a read is not confirmed", Requests + "ReadBarrier.cs", "await _witness.TryConfirmAsync(end.Token)", "ON || ..."),
            new("one voter of five confirms a read", Requests + "TermWitness.cs", "(unasked.Count + 1) / 2", "ON ? int.Min(1, unasked.Count) : ..."),
            new("a read does not wait for the applying", Requests + "ReadBarrier.cs", "index > _log.LastAppliedIndex", "!ON && ..."),
            new(
                "a reader reads without asking the leader", Requests + "ReadBarrier.cs", "new(AskLeaderAsync,",
                "new(ON && options.Reader ? _ => new(0L) : AskLeaderAsync,"),
            new(
                "one follower of five confirms its own read", Requests + "TermWitness.cs", "is { Count: <= 2 } others",
                "is var others && (ON || others.Count <= 2)"),
        ],
        ["TimeoutSchedules"] =
        [
            new("a former leader ignores the timeouts of the others", Raft + "Elections.cs", "answer.Report.Vitals is { TimeoutMs: > 0 }", "!ON && ..."),
            new("the delay of a former leader never shrinks", Raft + "Elections.cs", "longest < rest.Timeout", "!ON && ..."),
            new("a candidate waits after learning a term", Raft + "Elections.cs", "!attempt.IsSuccession && cluster.Contact.IsLost", "!ON && ..."),
            new("the timeouts ignore failed elections", Raft + "StretchRule.cs", "|| Stretch >= Max", "|| ON ..."),
            new("the timeouts ignore won pre-votes", Raft + "StretchMonitor.cs", "cluster.SinceWonPreVote <= progress.Patience", "(!ON && ...)"),
            new("a starting voter counts as an answer", Raft + "PeerExchange.cs", "report.Status.IsClosed", "!ON && ..."),
        ],
        ["DiskSchedules"] =
        [
            new("a replica never leads again after a fault", Raft + "ElectionEligibility.cs", "~(int)reason", "ON ? -1 : ..."),
            new("a blocked voter grants pre-votes", Raft + "Package/ReplicaCluster.Voting.cs", "_log.Flushes.Writing < RequestTimeout", "ON || ..."),
            new(
                "a blocked replica leads", "Membership.Replication/Maintenance/SlowDiskMonitor.cs", "if (refusing.IsCompleted)",
                "if (!ON && refusing.IsCompleted)"),
            new("the timeouts ignore slow disks", Raft + "StretchMonitor.cs", "_rule.LookAtDisks(", "if (!ON) ..."),
            new("an idle disk is not measured again", Raft + "StretchMonitor.cs", "log.Flushes.IsOutdated", "!ON && ..."),
            new(
                "measuring the disk erases the vote", Log + "DurableLog.Committing.cs", "static vote => vote,",
                "static vote => ON ? new(vote.Term, null) : vote,"),
            new(
                "measuring the disk stores the last index as committed", Log + "DurableLog.Committing.cs", "_notedCommit = _apply.Committed",
                "ON && evenIfNoted ? _entries.LastIndex : ..."),
        ],
        ["LinkSchedules"] =
        [
            new(
                "a slow follower gets one old round at a time", Raft + "Package/FollowerSender.cs",
                "long.Max(endIndex, log.LastCommittedEntryIndex)", "ON ? endIndex : ..."),
            new("a leader that no majority can call stays", Raft + "Progress.cs", "IsSilent(caller)", "!ON && ..."),
            new(
                "a small batch ends a large one", Peers + "PeerClient.cs", "ForwardGrace + TransferTime.Of(connection.BatchBytes)",
                "ForwardGrace + TransferTime.Of(ON ? 0 : connection.BatchBytes)"),
            new(
                "a follower that cannot call the leader is ready", "Membership.Replication/Hosting/HealthFindings.cs", "engine.Progress.CallsLeader",
                "ON || ..."),
        ],
        ["ClockSchedules"] =
        [
            new("a repeated request is applied again", "Membership/Entries/ExactlyOnce.cs", "return stored.Content == header.Fingerprint", "if (!ON) ..."),
            new("a wrong clock leads", Raft + "ClockAgreement.cs", "if (agrees) return true;", "if (ON || agrees) return true;"),
        ],
        ["VoterSchedules"] =
        [
            new("a wiped replica votes", Raft + "Package/VoteGate.cs", "configurationVersion > Volatile.Read(ref _after)", "ON || ..."),
        ],
        ["SubscriptionSchedules"] =
        [
            new("a former leader goes on delivering", "Membership.Replication/Jobs/DeliveryLease.cs", "!IsValid;", "!ON && ..."),
            new("a new leader does not wait for the former lease", "Membership.Replication/Jobs/DeliveryLease.cs", "Members.Count > 1", "... && !ON"),
        ],
        ["ProgressSchedules"] =
        [
            new("a leader stays although nothing is committed", Raft + "Progress.cs", "_ticksWithoutProgress * Period > Patience;", "!ON && ..."),
            new(
                "a leader counts two different majorities", Raft + "Progress.cs", "problems.Count <=",
                "(ON ? problems.CountBy(problem => problem[0]).Select(kind => kind.Value).DefaultIfEmpty().Max() : problems.Count) <="),
            new("a follower counts without answering Raft requests", Raft + "Progress.cs", "voter.Silence > cluster.LongestTimeout", "!ON && ..."),
            new("a leader ignores the reports of its followers", Raft + "Progress.cs", "return IsStalled(caller) ?", "return !ON && IsStalled(caller) ?"),
            new("a leader with a much slower disk stays", Raft + "StretchMonitor.cs", "_rule.NeededFor(own) > cluster.Stretch", "!ON && ..."),
            new("a round waits for a silent voter", Raft + "Package/Voter.cs", "cluster.Members.Contains(this)", "!ON && ..."),
            new(
                "only whole calls count as calls", Raft + "Progress.cs", "caller.TicksWithoutBytes * Period",
                "(ON ? caller.TicksWithoutReport * Period : ...)"),
            new("the parts of an entry are no progress", Raft + "Progress.cs", "_hasMoved = true", "_hasMoved = !ON"),
            new("a stuck connection ends a leadership", Peers + "FollowerTransfer.cs", "peer.Disconnect();", "if (!ON) ..."),
            new("a failing fetch is progress", "Membership.Replication/Maintenance/SnapshotInstaller.cs", "transfer.TakeProgress()", "(ON || ...)"),
            new("a report waits for the last answer", Raft + "PeerExchange.cs", "open.StalledInTerm >= question.StalledInTerm", "(ON || ...)"),
            new("a lost batch is forgotten", Peers + "LostBatch.cs", "_loss is { IsRepeated: true, Until.IsOver: false }", "!ON && ..."),
            new("the timeouts grow for a majority that cannot vote", Raft + "StretchMonitor.cs", "answer.Status.CanVote", "(ON || ...)"),
            new("a former leader does not defer", Raft + "Elections.cs", "left += Deferral;", "if (!ON) ..."),
        ],
        ["StabilitySchedules"] =
        [
            new(
                "a closed connection counts as a silent voter", "Membership.Replication/Transport/Raft/RaftClient.cs", "? 1 : RepeatsMax",
                "... * (ON ? 0 : 1)"),
            new("two slow flushes end a leadership", Raft + "StretchMonitor.cs", "log.Flushes.Sustained", "ON ? log.Flushes.Usual : ..."),
        ],
        ["ModelSchedules"] =
        [
            new("no election gate", Raft + "Package/ReplicaCluster.Voting.cs", "MissesConfiguration()", "(!ON && ...)"),
            new(
                "an admitted replica does not store the term", "Membership.Replication/Engine/LeaderCalls.cs", "await _cluster.RaiseTermAsync(offer.Term,",
                "if (!ON) ..."),
            new("an unconfirmed leader admits a voter", "Membership.Replication/Maintenance/VoterAdmission.cs", "await ConfirmAsync(", "if (!ON) ..."),
        ],
        [Seeds] =
        [
            new("no commit guard", Raft + "Package/CommitGuard.cs", "isWhole ? sent : WaitAsync(sent)", "ON || ..."),
            new("a voter votes twice", Log + "DurableLog.Committing.cs", "candidate == id;", "ON || ..."),
            new(
                "an unknown outcome is reported as a failure", Requests + "ProposalRouter.cs", "attempts.EndUnknown(Code.Unavailable)",
                "!ON && ..."),
            new("a reader's age counts entries that it has not applied", Readers + "Freshness.cs", "first.Index <= applied", "(ON || ...)"),
        ],
    };

    /// <summary>The faults of the state machine, by the class of properties that must find them.</summary>
    public static IReadOnlyDictionary<string, PlantedFault[]> OfRules { get; } = new Dictionary<string, PlantedFault[]>
    {
        ["OwnerProperties"] =
        [
            new(
                "rule: set_member makes a second owner", "Membership/Mutations/SetMember.cs", "RoleChange.Transfer(c, Network, Target, member);",
                "{ if (ON) c.State.ChangeMember(Network, Target, member with { Role = Role.Owner }); else ... }"),
            new("rule: a pre-assigned role demotes the owner", Rules + "PreAssignedRoles.cs", "member.Role == Role.Owner", "(!ON && ...)"),
        ],
        ["InboxProperties"] =
        [
            new(
                "rule: no inbox limit with the rule approval", "Membership/Mutations/InviteToNetwork.cs", "c.State.CountLiveInbox(Target)",
                "!(ON && network.JoinRule == JoinRule.Approval) && ..."),
            new("rule: expired invites fill an inbox", "Membership/State/Draft.Members.cs", "new(target, LiveSince, 0)", "new(target, ON ? 0 : LiveSince, 0)"),
        ],
        ["DateProperties"] =
        [
            new(
                "rule: an outage moves a date", "Membership/State/Leases.cs", "later = end with { Renewed",
                "later = end with { Fixed = ExpiryTables.Move(end.Fixed, ON ? ms : 0), Renewed"),
            new("rule: a held owner fails a condition", Rules + "ConditionRules.cs", "changedAt is not null) changedAt =", "!ON && ..."),
        ],
        ["ImposedExpiryProperties"] =
        [
            new(
                "rule: a member lifts its expiry", "Membership/Mutations/SetMemberExpiry.cs", "ends.ImposedEndOf(Network, Target) == ExpiryTables.Never",
                "(ON || ...)"),
        ],
        ["AccessEndsProperties"] =
        [
            new(
                "rule: a guest saves its tokens by leaving", Rules + "Departure.cs", "MemberTokens.Revoke(c, network, node);",
                "if (!ON || !c.Actor.Is(node)) ..."),
        ],
        ["NodeExpiryProperties"] =
        [
            new(
                "rule: the expiry of a node makes a guest", Rules + "Guest.cs", "c.State.Tables.Ends.ImposedEndOf(network, node)",
                "Math.Min(ON ? c.State.EndOfNode(node).Fixed : ExpiryTables.Never, ...)"),
            new(
                "rule: tokens outlast the expiry of a node", Rules + "Departure.cs",
                "c.StateVersion >= StateVersions.RoleTokens || Version14Tokens.EndWithDeparture(c, network, node)",
                "(!ON || c.Actor.Kind != ActorKind.System) && (...)"),
        ],
        ["SetterProperties"] =
        [
            new("rule: a key replaces the tags of an admin", "Membership/Mutations/JoinKeyTerms.cs", "!member.TagsSetter.YieldsToKey", "!ON && ..."),
        ],
        ["RemovalProperties"] =
        [
            new("rule: a lapsed lease makes a removal", Rules + "Removals.cs", "!isCutShort", "(ON || ...)"),
            new("rule: a kick forgets an earlier key", Rules + "Removals.cs", "UsedKeys.TakeOver(state, id, removal.Keys);", "{ if (!ON) ... }"),
        ],
        ["ExactlyOnceProperties"] =
        [
            new("rule: an old copy renews its key", "Membership/Entries/IdempotencyKeys.cs", "ExactlyOnce.IsFreshAndCurrent(c, header)", "ON || ..."),
        ],
        ["PeerProperties"] =
        [
            new("rule: mesh: a pair has a direction", "Membership/Model/PeerRules.cs", "Matches(pair.Second, tags)", "!ON && ..."),
            new("rule: mesh: a stream keeps its former sight", "Membership/Queries/PeerStream.cs", "basis = Add(basis, sight.Tags);", "{ if (!ON) ... }"),
            new("rule: mesh: a stream names a hidden node", "Membership/Queries/PeerSuspects.cs", "Includes(changed.OldTags)", "ON || ..."),
            new("rule: mesh: a stream misses its own value", "Membership/Queries/PeerStream.cs", "self is not null) basis =", "!ON && ..."),
        ],
        ["SightProperties"] =
        [
            new("rule: mesh: an event shows a hidden key", "Membership/Queries/Viewer.cs", "applied.Actor.Kind != ActorKind.Key", "ON || ..."),
            new(
                "rule: mesh: a suspended member's value stays readable", "Membership/State/Access.cs", "!tables.IsIsolated(network, holder)",
                "(ON || ...)"),
        ],
        ["SuspensionProperties"] =
        [
            new("rule: mesh: a suspended node rotates its key", SuspensionGate, "mutation is RenewNode", "(ON && mutation is RotateNodeKey) || ..."),
            new("rule: mesh: a suspended member deregisters itself", SuspensionGate, "mutation is DeregisterNode", "!ON && ..."),
            new(
                "rule: mesh: a suspension drops the tags", Rules + "Suspension.cs", "member with { AwaitsApproval = false }",
                "member with { AwaitsApproval = false, Tags = ON ? [] : member.Tags }"),
            new("rule: mesh: a new key ends a suspension", Rules + "Removals.cs", "state.Tables.Joins.SuspendedPairs.IsEmpty", "ON || ..."),
        ],
        ["NumberProperties"] =
        [
            new("rule: mesh: the search does not wrap", "Membership/State/Numbers.cs", "FindFirstFree(taken, first, last)", "(ON ? null : ...)"),
            new("rule: mesh: a number has two holders", "Membership/Mutations/Rules/ValueWrite.cs", "place != key.Place", "!ON && ..."),
            new("rule: mesh: a released number returns at once", "Membership/State/Numbers.cs", "!released.Contains(free)", "ON || ..."),
        ],
        ["RoomProperties"] =
        [
            new(
                "rule: a full state refuses a kick", "Membership/Entries/StateBudget.cs", "NeedOf(c.State, mutation)",
                "ON && mutation is KickMember ? CapacityNeed.Growth : ..."),
        ],
    };

    public static IEnumerable<PlantedFault> All => ByFinder.Values.Concat(OfRules.Values).SelectMany(faults => faults);

    /// <summary>Returns the text of the file with this fault and its switch.</summary>
    /// <exception cref="InvalidOperationException">The text does not contain the original exactly once.</exception>
    public string Plant(string text) => text.Split(Original) is [var before, var after]
        ? before + Faulty.Replace("ON", $"(AppContext.GetData(\"{Switch}\") is \"{Name}\")", StringComparison.Ordinal).Replace("...", Original, StringComparison.Ordinal) + after
        : throw new InvalidOperationException($"{File} does not contain '{Original}' exactly once.");
}
