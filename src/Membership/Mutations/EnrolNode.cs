using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>enrol_node</c>: registers a public key, and adds its node to the network of a join key. A member gets its existing id.</summary>
/// <remarks>Since state version 11, a key that is new to a member takes effect with its lifetimes and tags, or the results say that it did not.</remarks>
/// <param name="PublicKey">The key of the machine.</param>
/// <param name="Network">The network that the join key names.</param>
/// <param name="KeyId">The id of the join key.</param>
/// <param name="Proof">The keyed hash of the secret in the request.</param>
/// <param name="Verdict">
/// The result of the checks before the proposal: <see cref="Code.Ok"/>, <see cref="Code.KeyInvalid"/>, or <see cref="Code.SignatureInvalid"/> without a valid
/// proof of possession. An actor that holds the key needs no such proof.
/// </param>
public sealed record EnrolNode(PublicKey PublicKey, NetworkId Network, uint KeyId, TokenMac Proof, Code Verdict = Code.Ok) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.EnrolNode;

    internal override MutationSubject Subject => new(Network);

    internal override PublicKey? RegisteredKey => PublicKey;

    internal override ShapeFault? CheckShape() => Proof.Bytes.IsEmpty ? new(Code.InvalidArgument, "key") : ShapeFault.Network(Network);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(5);
        w.Write(PublicKey);
        w.Write(Network);
        w.Write(KeyId);
        w.Write(Proof);
        w.Write((ushort)Verdict);
    }

    internal static EnrolNode Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(5);
        return new(r.ReadPublicKey(), r.ReadNetworkId(), r.ReadUInt32(), r.ReadTokenMac(), FieldFormats.ReadVerdict(ref r, Code.KeyInvalid, Code.SignatureInvalid));
    }

    internal override Code Apply(MutationContext c)
    {
        if (!c.Actor.IsAdmin && !c.Actor.Holds(PublicKey)) return Code.NotAuthorized;
        if (Verdict == Code.KeyInvalid || (Verdict != Code.Ok && c.Actor.IsAdmin)) return Verdict;

        Node? known = null;
        if (c.State.TryGetKeyHolder(PublicKey, out var holder) && (!c.State.TryGetNode(holder.Node, out known) || known.KeyVersion != holder.Version))
            return Code.KeyInUse;

        var (id, name) = (holder.Node, new JoinKeyName(Network, KeyId));
        var isMember = c.State.TryGetNetwork(Network, out var network) && c.State.IsMember(Network, id);
        var (hasTerms, isApplied) = (c.State.Header.StateVersion >= StateVersions.EnrollingAgain, true);
        if (JoinKeyUse.Find(c, name, Proof, PublicKey, known) is not { Enrols: true } key)
        {
            // The first request may have used up the join key, so a member that has enrolled here needs no live one.
            var last = isMember ? known!.UsedJoinKeys.LastOrDefault(used => used.Enrols && used.Name.Network == Network) : default;
            if (!last.Enrols) return Code.JoinTokenInvalid;
            isApplied = last.Name == name && last.End > c.Now;
        }
        else if (isMember)
        {
            if (hasTerms) isApplied = JoinKeyTerms.TryReplace(c, name, key, id, known!);
            else JoinKeyMemory.NoteUse(c, name, key, id);
        }
        else
        {
            if (Admission.CheckRoom(c, network, id) is var room and not Code.Ok) return room;
            if (known is null && Register(c, key.NodeLifetimeS, out id) is var code and not Code.Ok) return code;
            JoinKeyUse.Admit(c, name, key, id);
            if (hasTerms) isApplied = JoinKeyTerms.TrySetLifetime(c, Network, key, id);
        }

        RenewNode.Renew(c, id, c.State.EndOfNode(id));
        c.State.TryGetMember(Network, id, out var member);
        var (ofNode, own) = (c.Results.Number, c.State.DateOf(c.State.Tables.Ends.OwnEndOf(Network, id)));
        c.Results = new(id, hasTerms && !isApplied ? Network : default, member.Role, ofNode == 0 || (own > 0 && own < ofNode) ? own : ofNode, isMember);
        return Code.Ok;
    }

    private Code Register(MutationContext c, uint lifetimeS, out NodeId id)
    {
        var code = new RegisterNode(PublicKey).Apply(c);
        id = c.Results.Node;
        if (code != Code.Ok || lifetimeS == 0) return code;
        RenewNode.Renew(c, id, NodeEnd.None with { LifetimeS = lifetimeS, LifetimeMaxS = lifetimeS });
        c.Emit(new NodeEphemeralSet(id, lifetimeS));
        return Code.Ok;
    }
}
