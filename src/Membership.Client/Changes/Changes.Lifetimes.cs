using Membership.Protocol.Requests;

namespace Membership.Client;

internal static partial class Changes
{
    public static Change<MemberExpiry> SetMemberExpiry(NetworkRef network, NodeId target, Expiry expiry) => Of(
        "set_member_expiry",
        f => f.Write(network).Write(FieldNames.Target, target).Write(expiry),
        a => new MemberExpiry(a.Network(), a.Node(FieldNames.Target), a.OptionalSeconds(FieldNames.ExpiresAt)));

    public static Change<NodeExpiry> SetNodeExpiry(NodeId node, Expiry expiry) =>
        Of("set_node_expiry", f => f.Write("node_id", node).Write(expiry), ReadNodeExpiry);

    public static Change<NodeExpiry> SetNodeEphemeral(NodeId node, TimeSpan? lifetime)
    {
        var seconds = SecondsOf(lifetime);
        return Of("set_node_ephemeral", f => f.Write("node_id", node).Write(FieldNames.Lifetime, seconds), ReadNodeExpiry);
    }

    public static Change<NodeExpiry> RenewNode(NodeId node) => Of("renew_node", f => f.Write("node_id", node), ReadNodeExpiry);

    public static Change<CreatedJoinKey> CreateJoinKey(NetworkRef network, NewJoinKey key)
    {
        ArgumentNullException.ThrowIfNull(key);
        var (tags, lifetime) = (key.Tags.ToArray(), SecondsOf(key.MemberLifetime));
        var change = Of(
            "create_join_key",
            f => f.Write(network).Write("label", key.Label).Write(key.Expiry).Write("uses", key.Uses).Write("tags", tags).Write(FieldNames.MemberLifetime, lifetime),
            a => new CreatedJoinKey(a.Network(), a.UInt32(FieldNames.KeyId), a.OptionalText(FieldNames.Key) ?? "")
            {
                ExpiresAt = a.OptionalSeconds(FieldNames.ExpiresAt),
                Uses = a.OptionalUInt32("uses") ?? key.Uses,
                MemberLifetime = a.Lifetime(FieldNames.MemberLifetime) ?? key.MemberLifetime,
            });
        return change with { Command = change.Command with { CreatesKey = true } };
    }

    public static Change<uint> RevokeJoinKey(NetworkRef network, uint keyId) =>
        Of("revoke_join_key", f => f.Write(network).Write(FieldNames.KeyId, keyId), a => a.UInt32(FieldNames.KeyId));

    public static Change<Admission> JoinWithKey(NodeId node, string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return new(new("join_with_key", f => f.Write("node_id", node).Write(FieldNames.Key, key)) { ShowsKey = true }, ReadAdmission);
    }

    public static Change<SentJoinRequest> RequestJoin(NodeId node, NetworkRef network) =>
        Of("request_join", f => f.Write("node_id", node).Write(network), a => new SentJoinRequest(a.Network(), a.Flag("existing")));

    public static Change<MemberRole> DecideJoinRequest(NetworkRef network, NodeId target, bool approve) => Of(
        "decide_join_request",
        f => f.Write(network).Write(FieldNames.Target, target).Write("approve", approve),
        a => new MemberRole(a.Network(), a.Node(FieldNames.Target), approve ? a.Role("role") : Role.None));

    public static Change<NetworkId> WithdrawJoinRequest(NodeId node, NetworkRef network) =>
        Of("withdraw_join_request", f => f.Write("node_id", node).Write(network), a => a.Network());

    public static Change<uint> RotateSigningKey(bool revoke) => Of("rotate_signing_key", f => f.Write("revoke", revoke), a => a.UInt32(FieldNames.KeyId));

    private static ulong SecondsOf(TimeSpan? lifetime) => lifetime is { } time ? (ulong)Expiry.In(time).Seconds : 0;

    private static NodeExpiry ReadNodeExpiry(AnswerReader a) => new(a.Node("node_id"), a.OptionalSeconds(FieldNames.ExpiresAt));
}
