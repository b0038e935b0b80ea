using Membership.Collections;
using Membership.State;
using Xunit;

namespace Membership.Tests.Model;

/// <summary>
/// Lists a whole state as sorted lines, so that the model's state can be compared with the real one. The frequent lines are tuples, because formatting them
/// would take more time than the comparison.
/// </summary>
internal static class StateView
{
    public static List<object> Of(MembershipModel model)
    {
        var view = new View(model.Version);
        view.Add($"revision {model.Revision} time {model.Time} founded {model.FoundedAt}");
        view.Add($"last node {model.LastNodeId} last network {model.LastNetworkId} floor time {model.SessionFloorTime}");
        view.Add($"version {model.Version} session time {model.SessionTime} time floor {model.TimeFloor}");
        view.Add(("running time and signing key", model.RunningTime, model.RenewalWait, model.SigningKey));
        view.Add($"freed {string.Join(',', model.FreedNetworkIds)}");
        view.Add(("machines", model.Hosts, model.UnseenFrom));
        foreach (var network in model.Networks.OrderBy(network => network.Id))
        {
            view.AddNetwork(
                network.Id, network.Name, network.JoinRule, network.Enterprise, network.CreatedAt, network.JoinToken,
                network.AdminToken, network.MaxMembers, network.AllowedPorts, network.Description, network.Rules);
            view.Add(("peer rules", string.Join(", ", network.Pairs)));
            view.Add(("owned by the registry", network.IsOwnedByRegistry));
            if (network.ExprPolicy.Length > 0) view.Add($"  policy {Convert.ToHexString(network.ExprPolicy)}");
            foreach (var waiting in network.PreAssignments.OrderBy(waiting => MembershipModel.Folded(waiting.ExternalId), StringComparer.Ordinal))
                view.Add($"  waits {waiting.ExternalId} {waiting.Role}");
            view.AddChange(model.UnchangedSince(new NetworkId(network.Id)));
            foreach (var (id, (made, creator, end, tags, used)) in network.Keys)
            {
                var key = new JoinKeyRow(
                    made.Verifier, made.Label, new(creator), 0, 0, end ?? ExpiryTables.Never, made.Uses, used, [.. tags], made.MemberLifetimeS);
                key = key with { Enrols = made.Enrols, RequiresApproval = made.RequiresApproval, NodeLifetimeS = made.NodeLifetimeS };
                view.AddJoinKey(id, key with { ExternalId = made.ExternalId });
                foreach (var (pair, removed) in network.Keys[id].RemovedPairs) view.Add(("removed pair", pair, removed.End, removed.Revision));
            }

            foreach (var (pair, removal) in network.Removals) view.AddRemoval(pair, removal);
            foreach (var (node, time) in network.Requests) view.Add(("request", node, time));
            foreach (var member in network.Members)
            {
                view.AddMember(member.Node, member.Role, member.JoinedAt, member.Tags, member.End ?? ExpiryTables.Never);
                view.Add(("set by", member.TagsSetter, member.ExpirySetter, member.ImposedEnd, member.IsSuspended));
                view.Add(("awaits approval", member.AwaitsApproval));
                view.Add(("name and enrolment", member.Name, member.Enrolment));
                view.AddChange(model.UnchangedSince(Scope.Of(new(network.Id), new(member.Node))));
            }
        }

        foreach (var node in model.Nodes.OrderBy(node => node.Id))
        {
            view.AddNode(node.Id, node.Key, node.KeyVersion, node.ExternalId, node.TaskExec, node.RegisteredAt, node.FormerKeys);
            foreach (var used in node.UsedKeys) view.Add(new UsedJoinKey(new(new(used.Network), used.Id), used.Enrols, used.End ?? ExpiryTables.Never));
            view.Add((node.LifetimeSetter, node.IsSuspended));
            view.Add(("host name and last seen", node.HostName, model.Version >= 15 ? node.SeenAt : node.RenewedAt));
            var expiry = new StoredNodeExpiry(node.FixedEnd ?? ExpiryTables.Never, node.LifetimeS, node.RenewedEnd ?? ExpiryTables.Never);
            view.Add(expiry with { LifetimeMaxS = node.LifetimeMaxS, RenewedAt = node.RenewedAt ?? 0 });
            view.AddChange(model.UnchangedSince(new NodeId(node.Id)));
        }

        foreach (var invite in model.Invites.OrderBy(invite => invite.Target).ThenBy(invite => invite.CreatedAt))
            view.AddInvite(invite.Target, invite.Network, invite.Inviter, invite.CreatedAt);
        foreach (var session in model.Sessions.OrderBy(session => session.LastUseRevision))
        {
            var floor = session.Floor is { } settled ? settled + 1 : 0;
            view.AddSession(
                session.Owner, floor, session.HighestExpired + 1 ?? 0, session.LastUse, session.LastUseRevision, session.GreatestIssuedAt ?? 0);
            foreach (var (sequence, stored) in session.Outcomes) view.AddOutcome(sequence, stored.Content, stored.Outcome, stored.Until ?? 0);
        }

        foreach (var (node, (id, stored, floor, issuedAt)) in model.Renewals)
        {
            view.Add(("renewal", node, id.Client, floor + 1 ?? 0, issuedAt));
            view.AddOutcome(id.Sequence, stored.Content, stored.Outcome, stored.Until ?? 0);
        }

        foreach (var (owner, (content, outcome), lastUse) in model.Keys) view.AddKey(owner, lastUse, content, outcome);
        view.Lines.AddRange(model.KeptRecords.OrderBy(kept => kept.Pair).ThenBy(kept => kept.Network));
        view.Lines.AddRange(model.Declarations.OrderBy(declaration => declaration.Name, StringComparer.Ordinal));
        view.Lines.AddRange(
            model.Values.OrderBy(value => (value.Scope.Network?.Value, value.Scope.Node?.Value)).ThenBy(value => value.Name, StringComparer.Ordinal));
        foreach (var (key, pool) in model.Pools.OrderBy(pool => pool.Key.Network).ThenBy(pool => pool.Key.Name, StringComparer.Ordinal))
            view.Add(("pool", key.Network, key.Name, pool.Last, string.Join(',', pool.Released)));
        return view.Lines;
    }

    public static List<object> Of(MembershipState state)
    {
        var (view, t, header) = (new View(state.Version), state.Tables, state.Header);
        view.Add($"revision {header.Revision} time {header.Time} founded {header.FoundedAt}");
        view.Add($"last node {header.LastNodeId} last network {header.LastNetworkId} floor time {header.SessionFloorTime}");
        view.Add($"version {header.StateVersion} session time {header.SessionTime} time floor {header.TimeFloor}");
        view.Add(("running time and signing key", header.RunningTime, header.RenewalWait, (header.SigningKey, header.FormerSigningKeyUntil)));
        view.Add($"freed {string.Join(',', Values(t.FreedIds))}");
        view.Add(("machines", ToModel(t.Machines.Settings), t.Machines.Seen.TryGetValue(NodeId.Nobody, out var unseenFrom) ? unseenFrom : (long?)null));
        foreach (var (id, network) in t.Networks) AddNetwork(view, t, id, network, header.ChangesKnownSince);
        foreach (var (id, node) in t.Nodes)
        {
            var (from, to) = Ranges.FormerKeys(id);
            var former = new List<PublicKey>();
            foreach (var (_, key) in t.FormerKeys.Between(from, to)) former.Add(key);
            view.AddNode(id.Value, node.PublicKey, node.KeyVersion, node.ExternalId, node.TaskExec, node.RegisteredAt, former);
            foreach (var used in node.UsedJoinKeys) view.Add(used);
            view.Add((node.LifetimeSetter, t.IsSuspended(id)));
            view.Add(("host name and last seen", t.Machines.Claims.GetValueOrDefault(id), state.LastSeen(id)));
            view.Add(t.Ends.Nodes.TryGetValue(id, out var end) ? end : StoredNodeExpiry.None);
            view.AddChange(Math.Max(node.ChangedAt, header.ChangesKnownSince));
        }

        // Inboxes are ordered by target, time and arrival.
        foreach (var (key, network) in t.Inbox)
        {
            Assert.True(t.Invites.TryGetValue(new(key.Target, network), out var invite));
            view.AddInvite(key.Target.Value, network.Value, invite.Inviter.Value, invite.CreatedAt);
        }

        foreach (var (_, key) in t.SessionsByUse)
        {
            Assert.True(t.Sessions.TryGetValue(key, out var session));
            view.AddSession(OwnerOf(key), session.MinSequence, session.ExpiredBelow, session.LastUse, session.LastUseRevision, session.GreatestIssuedAt);
            foreach (var (sequence, stored) in session.Outcomes) view.AddOutcome(sequence, stored.Content, stored.ToRepeated(), stored.ExpiresAfter);
        }

        foreach (var (node, latest) in t.Renewals)
        {
            view.Add(("renewal", node.Value, latest.Id.Client, latest.MinSequence, latest.GreatestIssuedAt));
            view.AddOutcome(latest.Id.Sequence, latest.Content, latest.ToRepeated(node), latest.ExpiresAfter);
        }

        foreach (var (_, key) in t.KeyedByUse)
        {
            Assert.True(t.KeyedOutcomes.TryGetValue(key, out var keyed));
            view.AddKey(OwnerOf(key), keyed.LastUse, keyed.Outcome.Content, keyed.Outcome.ToRepeated());
        }

        foreach (var (key, kept) in t.Joins.KeptExpiries) view.Add(new ModelKeptExpiry(key.Pair, key.Network.Value, kept.End, kept.Setter));
        view.Lines.AddRange(Values(t.Values.Declarations));
        foreach (var (key, row) in t.Values.Rows) view.Add(new StoredValue(key.Scope, key.Name, row.Content, row.Revision));
        foreach (var (key, pool) in t.Values.Pools) view.Add(("pool", key.Network.Value, key.Name, pool.Last, string.Join(',', pool.Released)));
        return view.Lines;
    }

    private static ModelSessionOwner OwnerOf(in SessionKey key) => new(key.Kind, key.Id, key.Kind == ActorKind.Key ? key.PublicKey.ToString() : "", key.Client);

    private static void AddNetwork(View view, in Tables t, NetworkId id, Network network, ulong knownSince)
    {
        view.AddNetwork(
            id.Value, network.Name, network.JoinRule, network.Enterprise, network.CreatedAt, network.JoinToken,
            network.AdminToken, (uint)network.Policy.MaxMembers, network.Policy.AllowedPorts, network.Policy.Description,
            network.Rules);
        view.Add(("peer rules", network.PeerRules.ToString()));
        view.Add(("owned by the registry", network.IsOwnedByRegistry));
        if (t.ExprPolicies.TryGetValue(id, out var document)) view.Add($"  policy {Convert.ToHexString(document.Span)}");
        var (from, to) = Ranges.PreAssignments(id);
        foreach (var (_, waiting) in t.PreAssignments.Between(from, to)) view.Add($"  waits {waiting.ExternalId} {waiting.Role}");
        view.AddChange(Math.Max(network.ChangedAt, knownSince));
        foreach (var (name, key) in t.Joins.Keys.CopyRange(JoinKeyName.RangeOf(id)))
        {
            view.AddJoinKey(name.Id, key);
            foreach (var (pair, removed) in t.Joins.RemovedPairs.CopyRange(KeyAndPair.RangeOf((name, name with { Id = name.Id + 1 }))))
                view.Add(("removed pair", pair.Pair, removed.End, removed.Revision));
        }

        foreach (var (key, removal) in t.Joins.Removals.CopyRange(RemovalKey.RangeOf(id))) view.AddRemoval(key.Pair, ToModel(removal));
        foreach (var (key, time) in t.Joins.RequestsByNetwork.CopyRange(Ranges.Members(id))) view.Add(("request", key.Node.Value, time));
        var (first, last) = Ranges.ByJoin(id);
        foreach (var (_, node) in t.MembersByJoin.Between(first, last))
        {
            Assert.True(t.Members.TryGetValue(id, node, out var member));
            view.AddMember(node.Value, member.Role, member.JoinedAt, member.Tags, t.Ends.OwnEndOf(id, node));
            view.Add(("set by", member.TagsSetter, member.ExpirySetter, EndOrNull(t.Ends.ImposedEndOf(id, node)), t.Suspensions.ContainsKey(new(node, id))));
            view.Add(("awaits approval", member.AwaitsApproval));
            view.Add(("name and enrolment", t.Machines.Names.GetValueOrDefault(new(node, id)), ToModel(t.Machines.Pending.GetValueOrDefault(new(node, id)))));
            view.AddChange(Math.Max(Math.Max(member.JoinRevision, member.ChangedAt), knownSince));
        }
    }

    private static ModelRemoval ToModel(Removal removal) =>
        new(removal.Cause, removal.Node.Value, removal.At, removal.Revision, [.. removal.Keys.Select(used => (used.Name.Id, used.Enrols))])
        {
            MemberEnd = EndOrNull(removal.MemberEnd),
            MemberEndSetter = removal.MemberEndSetter,
            NodeEnd = EndOrNull(removal.NodeEnd),
        };

    private static ModelHosts? ToModel(MachineSettings? settings) =>
        settings is null ? null : new(settings.ValueName) { Range = settings.Range, IsChosen = settings.IsChosen, HasSteps = settings.HasSteps };

    private static ModelEnrolment? ToModel(PendingEnrolment? pending) =>
        pending is null ? null : new(pending.Key.KeyId, pending.Key.Label) { IsDue = pending.IsDue, IsFromUpgrade = pending.IsFromUpgrade };

    private static long? EndOrNull(long end) => end == ExpiryTables.Never ? null : end;

    private static List<TValue> Values<TKey, TValue>(in OrderedMap<TKey, TValue> map)
        where TKey : IComparable<TKey>
    {
        var values = new List<TValue>();
        foreach (var (_, value) in map) values.Add(value);
        return values;
    }

    /// <summary>The lines of both state machines.</summary>
    private sealed class View(uint stateVersion)
    {
        public List<object> Lines { get; } = [];

        public void Add(object line) => Lines.Add(line);

        public void AddNetwork(
            ushort id, string name, JoinRule rule, bool enterprise, long createdAt, VersionedVerifier? joinToken,
            VersionedVerifier? adminToken, uint maxMembers, IEnumerable<ushort> ports, string description, RuleSet? rules)
        {
            Add($"network {id} {name} {rule} enterprise={enterprise} created {createdAt}");
            Add($"  tokens {Token(joinToken)} {Token(adminToken)} max {maxMembers} ports {string.Join(',', ports)} '{description}'");
            if (rules is not null) Add($"  {rules}");
        }

        public void AddMember(uint node, Role role, long joinedAt, IEnumerable<string> tags, long end) =>
            Add(("member", node, role, joinedAt, end, string.Join(',', tags)));

        public void AddNode(
            uint id, PublicKey key, uint version, string externalId, bool taskExec, long registeredAt, IEnumerable<PublicKey> former) =>
            Add(("node", id, key, version, externalId, taskExec, registeredAt, string.Join(',', former)));

        public void AddJoinKey(uint id, JoinKeyRow key) => Add((
            "join key", id, key.Verifier, key.Label, key.Creator, key.End, key.UsesMax, key.Used, string.Join(',', key.Tags), key.MemberLifetimeS, key.Enrols,
            key.NodeLifetimeS, key.RequiresApproval, key.ExternalId));

        public void AddRemoval(PublicKey pair, ModelRemoval removal) => Add(("removal", pair, removal with { Keys = [] }, string.Join(',', removal.Keys)));

        public void AddInvite(uint target, ushort network, uint inviter, long createdAt) =>
            Add($"invite of {target} to {network} by {inviter} at {createdAt}");

        public void AddSession(ModelSessionOwner owner, ulong minSequence, ulong expiredBelow, long lastUse, ulong lastUseRevision, long issuedAt) =>
            Add(("session", owner, minSequence, expiredBelow, lastUse, lastUseRevision, issuedAt));

        public void AddOutcome(ulong sequence, Fingerprint content, Outcome outcome, long until) =>
            Add(("outcome", sequence, content, outcome.Code, outcome.Revision, outcome.Results, outcome.Transaction, until));

        public void AddKey(ModelSessionOwner owner, long lastUse, Fingerprint content, Outcome outcome)
        {
            Add(("key", owner, lastUse));
            AddOutcome(ulong.MaxValue, content, outcome, until: 0);
        }

        /// <summary>Adds the revision since which the record of the previous line is unchanged.</summary>
        public void AddChange(ulong? revision)
        {
            if (stateVersion >= 5) Add(("unchanged since", revision));
        }

        private static string Token(VersionedVerifier? token) =>
            token is { } held ? $"{held.Version}:{held.Setter}:{held.Verifier.Salt}:{Convert.ToHexString(held.Verifier.Mac.Bytes)}" : "none";
    }
}
