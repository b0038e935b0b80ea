using System.ComponentModel;
using Membership.Events;
using Membership.Legacy;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>enrol_node</c>: registers a public key, and adds its node to the network of a join key. A member gets its existing id.</summary>
/// <remarks>A key that is new to a member replaces the lifetimes and tags that no caller has set. The results say if the member keeps other ones.</remarks>
/// <param name="PublicKey">The key of the machine.</param>
/// <param name="Network">The network that the join key names.</param>
/// <param name="KeyId">The id of the join key.</param>
/// <param name="Proof">The keyed hash of the secret in the request.</param>
/// <param name="Verdict">
/// The result of the checks before the proposal: <see cref="Code.Ok"/>, <see cref="Code.KeyInvalid"/>, or <see cref="Code.SignatureInvalid"/> without a valid
/// proof of possession. An actor that holds the key needs no such proof.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record EnrolNode(PublicKey PublicKey, NetworkId Network, uint KeyId, TokenMac Proof, Code Verdict = Code.Ok) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.EnrolNode;

    /// <summary>The host name that the machine has sent to the machine routes; null for none.</summary>
    internal string? HostName { get; init; }

    internal override uint FieldsSinceVersion => HostName is null ? 0 : StateVersions.Machines;

    internal override MutationSubject Subject => new(Network);

    internal override PublicKey? RegisteredKey => PublicKey;

    private JoinKeyName KeyName => new(Network, KeyId);

    internal override int WorkUnits => WorkUnitsOfNewKey;

    internal override ShapeFault? CheckShape()
    {
        if (Proof.Bytes.IsEmpty) return new(Code.InvalidArgument, "key");
        return ShapeFault.Network(Network) ?? (HostName is null ? null : ClaimHostName.CheckHostName(HostName));
    }

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(HostName is null ? 5 : 6);
        w.Write(PublicKey);
        w.Write(Network);
        w.Write(KeyId);
        w.Write(Proof);
        w.Write((ushort)Verdict);
        if (HostName is not null) w.Write(HostName);
    }

    internal static EnrolNode Read(ref FieldReader r)
    {
        var hasName = r.ReadArrayHeaderOfOneMore(5);
        if (hasName && r.StateVersion < StateVersions.Machines) throw new FormatViolationException("wrong number of fields");
        return new(r.ReadPublicKey(), r.ReadNetworkId(), r.ReadUInt32(), r.ReadTokenMac())
        {
            Verdict = FieldFormats.ReadVerdict(ref r, Code.KeyInvalid, Code.SignatureInvalid),
            HostName = hasName ? r.ReadText() : null,
        };
    }

    internal override CapacityNeed NeedIn(Draft state) =>
        state.TryGetKeyHolder(PublicKey, out var holder) && state.IsMember(Network, holder.Node) ? CapacityNeed.Outcome : CapacityNeed.Growth;

    internal override Code Apply(MutationContext c)
    {
        // 1. The caller holds the key pair, or has the machine's proof.
        if (!c.Actor.IsAdmin && !c.Actor.Holds(PublicKey)) return Code.NotAuthorized;
        if (Verdict == Code.KeyInvalid || (Verdict != Code.Ok && c.Actor.IsAdmin)) return Verdict;

        // 2. The pair is not a former one of a node.
        var node = c.State.TryGetKeyHolder(PublicKey, out var holder) ? c.State.GetNode(holder.Node) : null;
        if (node is not null && node.KeyVersion != holder.Version) return Code.KeyInUse;
        var id = holder.Node;
        if (c.StateVersion <= 11) return Version11JoinKeys.Enrol(c, this, id, node);

        // 3. A member enrols again.
        if (c.State.TryGetNetwork(Network, out var network) && c.State.IsMember(Network, id)) return EnrolAgain(c, id, node!);

        // 4. The key enrols, and does not refuse the pair. The node is not suspended.
        if (JoinKeyUse.FindAdmitting(c, KeyName, Proof, PublicKey) is not { Enrols: true } key) return Code.JoinTokenInvalid;
        if (c.State.Tables.IsSuspended(id)) return Code.Suspended;
        if (c.StateVersion >= StateVersions.SuspendedEnrolments && c.State.Tables.IsOrWillBeSuspended(Network, id, PublicKey)) return Code.Suspended;

        // 5. There is room for the member.
        if (Admission.CheckRoom(c, network, id) is var room and not Code.Ok) return room;

        // 6. An unknown pair is registered.
        if (node is null && Register(c, key.NodeLifetimeS, out id) is var code and not Code.Ok) return code;
        if (node is null && key.ExternalId.Length > 0) SetExternalId.Set(c, id, key.ExternalId);

        // 7. The node joins, and gets the key's lifetime. Its new membership must not be named after a former host name.
        if (node is not null && HostName is not null) Activation.Claim(c, id, HostName);
        var (_, keepsExpiry) = JoinKeyUse.Admit(c, KeyName, key, id);
        var isApplied = JoinKeyTerms.ApplyLifetime(c, Network, key, id) && !keepsExpiry;
        if (!isApplied) UsedKeys.Note(c.State, id, KeyName, enrols: true, isApplied: false);

        // 8. The node is renewed.
        return RenewAndAnswer(c, id, wasMember: false, isApplied);
    }

    /// <summary>Registers the key pair. A machine that returns before the fixed expiry of its former node keeps that date.</summary>
    internal Code Register(MutationContext c, uint lifetimeS, out NodeId id)
    {
        var code = new RegisterNode(PublicKey).Apply(c);
        id = c.Results.Node;
        if (code != Code.Ok) return code;
        if (lifetimeS > 0) SetNodeEphemeral.Set(c, id, lifetimeS, maxS: lifetimeS, c.Recorded(new(SetterKind.JoinKey)));
        var ofRemoval = Removals.Find(c.State, KeyName, PublicKey)?.NodeEnd ?? ExpiryTables.Never;
        SetNodeExpiry.Set(c, id, Math.Min(ofRemoval, KeptExpiries.Find(c.State, NetworkId.Backbone, PublicKey).End));
        return Code.Ok;
    }

    /// <summary>Renews the node, stores its host name, and sets the results.</summary>
    internal Code RenewAndAnswer(MutationContext c, NodeId id, bool wasMember, bool isApplied)
    {
        // A host only passes on the machine's signed request.
        if (c.StateVersion >= StateVersions.Machines) c.AttributeTo(PublicKey);
        if (HostName is not null && !(wasMember && IsFull(c.State))) Activation.Claim(c, id, HostName);
        RenewNode.Renew(c, id, c.State.EndOfNode(id));
        var ofNode = c.Results.ExpiresAt;
        var ofMembership = c.State.DateOf(c.State.Tables.Ends.OwnEndOf(Network, id));
        var member = c.State.GetMember(Network, id);
        c.Results = new() { Node = id, Role = member.Role, ExpiresAt = EarlierOf(ofNode, ofMembership), Existed = wasMember };
        if (!isApplied) c.Results = c.Results.WithKeyNotApplied(Network);
        return Code.Ok;
    }

    // A member's enrolment is exempt from the state size limit, so it must not add a host name and member names beyond it.
    private static bool IsFull(Draft state) => state.Header.Limit.BytesMax is > 0 and var max && state.Tables.LimitedBytes(state.Header) >= max;

    // The date 0 stands for no expiry.
    private static uint EarlierOf(uint one, uint other) => one == 0 || other == 0 ? Math.Max(one, other) : Math.Min(one, other);

    // A new key takes effect at the first enrolment after the member is resumed.
    private Code RejectSuspended(MutationContext c, NodeId id, Node node, JoinKeyRow? key)
    {
        var last = UsedKeys.LastEnrolling(node, Network);
        if (last is null && key is not { Enrols: true }) return Code.JoinTokenInvalid;
        if (c.StateVersion >= StateVersions.SuspendedEnrolments) return Code.Suspended;

        // Up to state version 13, the enrolment succeeds, and only renews the lease.
        return RenewAndAnswer(c, id, wasMember: true, isApplied: last is { IsApplied: true } used && used.Name == KeyName);
    }

    // Another key changes no terms, because a manager decides about those that the member has. It is remembered, so that declining the machine covers it.
    private Code KeepWaiting(MutationContext c, NodeId id, Node node, JoinKeyRow? key)
    {
        if (UsedKeys.LastEnrolling(node, Network) is not { } admitting) return Code.JoinTokenInvalid;
        if (key is { Enrols: true } && !node.UsedJoinKeys.Any(used => used.Name == KeyName))
        {
            UsedKeys.Note(c.State, id, KeyName, enrols: true, isApplied: false);
            UsedKeys.Note(c.State, id, admitting.Name, enrols: true, admitting.IsApplied);
        }

        return RenewAndAnswer(c, id, wasMember: true, isApplied: admitting.IsApplied && admitting.Name == KeyName);
    }

    private Code EnrolAgain(MutationContext c, NodeId id, Node node)
    {
        var key = JoinKeyUse.FindValid(c, KeyName, Proof);
        if (c.State.Tables.OnlyAwaitsApproval(Network, id)) return KeepWaiting(c, id, node, key);
        if (c.State.Tables.IsSuspended(Network, id)) return RejectSuspended(c, id, node, key);
        if (key is { Enrols: true } && !node.UsedJoinKeys.Any(used => used.Name == KeyName))
            return RenewAndAnswer(c, id, wasMember: true, JoinKeyTerms.Apply(c, KeyName, key, id));

        // The first request may have used up the join key, so a member that has enrolled here needs no live one.
        if (UsedKeys.LastEnrolling(node, Network) is not { } last) return Code.JoinTokenInvalid;
        if (last.Name != KeyName) return RenewAndAnswer(c, id, wasMember: true, isApplied: false);
        var isApplied = last.IsApplied || (key is { Enrols: true } && JoinKeyTerms.ApplyAgain(c, KeyName, key, id));
        return RenewAndAnswer(c, id, wasMember: true, isApplied);
    }
}
