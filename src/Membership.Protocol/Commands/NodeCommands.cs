using System.Collections.Immutable;
using Membership.Client;
using Membership.Protocol.Forms;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;
using Membership.Queries;
using static Membership.Protocol.Commands.AnswerParts;

namespace Membership.Protocol.Commands;

/// <summary>The commands for nodes.</summary>
internal static class NodeCommands
{
    internal static readonly Field<string> KeyText = Field.PublicKey.As(FieldTypes.Text);
    private static readonly Field<ImmutableArray<NetworkId>> NetworkIds = new("networks", new ListType<NetworkId>(FieldTypes.Network), "The networks of the node.", "[1]");

    public static readonly Change<(PublicKey Key, string? ExternalId, bool RequireNew), RegisterNode, NodeRegistration> RegisterNode = new(
        "register_node", "Registers a node by its public key.", Credential.Any, CommandOrder.Pipelined,
        request: f => new RegisterNode(KeyOf(f.Take(KeyText, i => i.Key.ToString())), f.Maybe(Field.ExternalId, i => i.ExternalId))
        {
            RequireNew = f.IfTrue(Field.RequireNew, i => i.RequireNew),
        },
        answer: Registration);

    public static readonly Change<(NodeId Node, bool AllowReturn), DeregisterNode, NodeRegistration> DeregisterNode =
        Deregistration<(NodeId Node, bool AllowReturn)>(
            "deregister_node", f => new DeregisterNode(f.Node(i => i.Node)) { AllowReturn = f.IfTrue(Field.AllowReturn, i => i.AllowReturn) });

    public static readonly Change<(NodeId Node, string Key, string Proof), RotateNodeKey, RotatedKey> RotateNodeKey = new(
        "rotate_node_key", "Rotates a node's key.", Credential.Any, CommandOrder.ChangesCredential,
        request: f =>
        {
            var (node, key, proof) = (f.Node(i => i.Node), f.Take(KeyText, i => i.Key), f.Take(Field.NewKeyProof, i => i.Proof));
            var mutation = new RotateNodeKey(node, KeyOf(key));
            return new(mutation)
            {
                Complete = inputs => SignedText.Verify(mutation.PublicKey, SignedText.RotateNodeKey(inputs.ClusterId, node, key), proof)
                    ? mutation
                    : mutation with { Verdict = Code.SignatureInvalid },
            };
        },
        answer: a => new(a.Take(Field.NodeId, x => x.Results.Node), a.Take(Field.KeyVersion, x => x.Results.KeyVersion)));

    public static readonly Change<(NodeId Node, string ExternalId), SetExternalId, NodeExternalId> SetExternalId = new(
        "set_external_id", "Sets a node's external id.", Credential.Admin, CommandOrder.Pipelined,
        request: f => new SetExternalId(f.Node(i => i.Node), f.Take(Field.ExternalId, i => i.ExternalId)),
        answer: a => new(a.Take(Field.NodeId, x => x.Results.Node), a.Take(Field.ExternalId, x => x.Mutation.ExternalId)));

    public static readonly Change<(NodeId Node, bool Enabled), SetTaskExec, NodeTaskExec> SetTaskExec = new(
        "set_task_exec", "Sets whether a node executes tasks.", Credential.Any, CommandOrder.Pipelined,
        request: f => new SetTaskExec(f.Node(i => i.Node), f.Take(Field.Enabled, i => i.Enabled)),
        answer: a => new(a.Take(Field.NodeId, x => x.Results.Node), a.Take(Field.TaskExec, x => x.Mutation.Enabled)))
    {
        Challenge = m => new(m.Node, SignedText.SetTaskExec(m.Node)),
    };

    public static readonly Change<(NodeId Node, Expiry Expiry), SetNodeExpiry, NodeExpiry> SetNodeExpiry = new(
        "set_node_expiry", "Sets or clears a node's fixed expiry.", Credential.Admin, CommandOrder.Pipelined,
        request: f => new SetNodeExpiry(f.Node(i => i.Node), f.Expiry(i => i.Expiry)),
        answer: a => new(a.Take(Field.NodeId, x => x.Mutation.Node), a.NewExpiry()))
    {
        Example = Field.ExpiresInS,
    };

    public static readonly Change<(NodeId Node, long LifetimeS), SetNodeEphemeral, NodeExpiry> SetNodeEphemeral = new(
        "set_node_ephemeral", "Makes a node ephemeral, so that it expires unless it renews its lease.", Credential.Any, CommandOrder.Pipelined,
        request: f => new SetNodeEphemeral(f.Node(i => i.Node), (uint)f.Take(Field.LifetimeS, i => i.LifetimeS)),
        answer: a => new(a.Take(Field.NodeId, x => x.Mutation.Node), a.NewExpiry()));

    public static readonly Change<NodeId, RenewNode, NodeExpiry> RenewNode = new(
        "renew_node", "Records that a node was seen, and renews its lease.", Credential.Any, CommandOrder.Pipelined,
        request: f => new RenewNode(f.Node(node => node)),
        answer: a => new(a.Take(Field.NodeId, x => x.Mutation.Node), a.NewExpiry()));

    public static readonly Change<(NodeId Node, bool Suspended), SetNodeSuspended, NodeSuspension> SetNodeSuspended = new(
        "set_node_suspended", "Suspends a node in all its networks, or resumes it.", Credential.Admin, CommandOrder.Pipelined,
        request: f => new SetNodeSuspended(f.Node(i => i.Node), f.Take(Field.Suspended, i => i.Suspended)),
        answer: a => new(a.Take(Field.NodeId, x => x.Mutation.Node), a.Take(Field.Suspended, x => x.Mutation.Suspended)));

    public static readonly Question<NodeId, GetNode, NodeAnswer, NodeInfo> GetNode = new(
        "get_node", "Returns a node with its networks.",
        request: f => new(f.Take(Field.NodeId, node => node)),
        find: (q, s) => s.State.GetNode(q.Node),
        answer: a => Node(a.Of(x => x.Value)));

    /// <summary>Returns the arguments that replace the key of a node. They have the new key's signature.</summary>
    internal static (NodeId, string, string) NewKey(NodeId node, NodeKey newKey, string cluster) =>
        (node, newKey.PublicKey.ToString(), newKey.SignText(SignedText.RotateNodeKey(cluster, node, newKey.PublicKey.ToString())));

    /// <summary>Decodes a key. An invalid text becomes 32 zero bytes. They encode a point of small order, so the replica rejects them as an invalid key.</summary>
    internal static PublicKey KeyOf(string text) => Base64Text.TryDecode(text, out var bytes) && bytes.Length == PublicKey.Length ? new(bytes) : default;

    internal static Change<TIn, DeregisterNode, NodeRegistration> Deregistration<TIn>(string name, Form<TIn, ParsedMutation<DeregisterNode>> request) => new(
        name, "Deletes a node, and removes it from all networks.", Credential.Any, CommandOrder.Pipelined, request, answer: Registration)
    {
        Challenge = m => new(m.Node, SignedText.Deregister(m.Node)),
    };

    private static NodeRegistration Registration<T>(Fields<Applied<T>> a) =>
        new(a.Take(Field.NodeId, x => x.Results.Node), a.Take(Field.Existing, x => x.Results.Existed));

    private static NodeInfo Node(Fields<NodeAnswer> a)
    {
        var (id, key, version) = (a.Take(Field.NodeId, n => n.Id), a.Take(Field.PublicKey, n => n.PublicKey), a.Take(Field.KeyVersion, n => n.KeyVersion));
        var (taskExec, registeredAt) = (a.Take(Field.TaskExec, n => n.TaskExec), a.Time(Field.RegisteredAt, n => n.RegisteredAt));
        var (expiresAt, lifetime) = (a.MaybeTime(Field.ExpiresAt, n => n.ExpiresAt), a.Maybe(Field.LifetimeS, n => n.LifetimeS == 0 ? null : n.LifetimeS));
        return new(id, key, version, taskExec, registeredAt, a.Take(NetworkIds, n => n.Networks), a.Maybe(Field.ExternalId, n => n.ExternalId))
        {
            FormerKeys = a.Maybe(Field.FormerKeys, n => n.FormerKeys.IsEmpty ? null : n.FormerKeys) ?? [],
            ExpiresAt = expiresAt,
            Lifetime = Lifetime(lifetime),
            RenewedAt = a.MaybeTime(Field.RenewedAt, n => n.RenewedAt),
            LastSeen = a.MaybeTime(Field.LastSeen, n => n.LastSeen),
            LifetimeSetBy = a.Maybe(Field.LifetimeSetBy, n => n.LifetimeSetBy),
            IsSuspended = a.IfTrue(Field.Suspended, n => n.IsSuspended),
        };
    }
}
