using System.Collections.Immutable;
using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>create_join_key</c>: adds a key by which nodes join a network, under any join rule.</summary>
/// <remarks><c>IMembership.CreateJoinKeyAsync</c> generates the id and the secret, and returns the text of the key.</remarks>
/// <param name="Network">The network.</param>
/// <param name="KeyId">A random number other than 0 and the highest one.</param>
/// <param name="Verifier">The verifier of the secret.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CreateJoinKey(NetworkId Network, uint KeyId, TokenVerifier Verifier) : Mutation
{
    /// <summary>The uses of a key whose request states none.</summary>
    internal const uint DefaultUses = 1;

    /// <summary>The expiry of a key whose request states none.</summary>
    internal static Expiry DefaultExpiry => TimeSpan.FromDays(90);

    /// <summary>A text for people: up to 256 UTF-8 bytes without control characters.</summary>
    public string Label { get; init; } = "";

    /// <summary>The expiry of the key, within the next ten years; default 90 days.</summary>
    public Expiry Expiry { get; init; } = DefaultExpiry;

    /// <summary>The number of nodes that the key admits, by default one; 0 for any number.</summary>
    public uint Uses { get; init; } = DefaultUses;

    /// <summary>The tags of the new members.</summary>
    public ImmutableArray<string> Tags { get; init; } = [];

    /// <summary>The seconds after which each new membership expires; 0 for no expiry.</summary>
    public uint MemberLifetimeS { get; init; }

    /// <summary>True when the key also allows <see cref="EnrolNode"/>. Only an admin can create such a key.</summary>
    public bool Enrols { get; init; }

    /// <summary>True when the machines that the key admits wait until a manager resumes them. It needs <see cref="Enrols"/>.</summary>
    public bool RequiresApproval { get; init; }

    /// <summary>The lifetime of the nodes that the key registers: 30 s to ten years, or 0 for permanent nodes. It needs <see cref="Enrols"/>.</summary>
    public uint NodeLifetimeS { get; init; }

    /// <summary>The external id of the nodes that the key registers; empty for none. It needs <see cref="Enrols"/>.</summary>
    public string ExternalId { get; init; } = "";

    /// <summary>The node id of the sender; null when the request has none. If the actor is a node, the id must be that of the actor.</summary>
    public NodeId? Node { get; init; }

    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.CreateJoinKey;

    internal override MutationSubject Subject => new(Network);

    internal override uint FieldsSinceVersion => this switch
    {
        { ExternalId.Length: > 0 } => StateVersions.Machines,
        { RequiresApproval: true } => StateVersions.Approval,
        { Enrols: true } => StateVersions.Enrolment,
        _ => 0,
    };

    internal override bool ReturnsSecret => true;

    internal override ShapeFault? CheckShape()
    {
        if (KeyId is 0 or uint.MaxValue || Verifier.Mac.Bytes.IsEmpty) return new(Code.InvalidArgument, "key_id");
        if (Tags.IsDefault || Tags.Contains(null!)) return new(Code.InvalidArgument, "tags");
        if (RequiresApproval && !Enrols) return new(Code.InvalidArgument, "enrols");
        if (NodeLifetimeS > 0 && !Enrols) return new(Code.InvalidArgument, "node_lifetime_s");
        if (ShapeFault.Text(ExternalId, "external_id") is { } text) return text;
        if (ExternalId.Length > 0 && !Enrols) return new(Code.InvalidArgument, "external_id");
        return ShapeFault.Note(Label, "label") ?? ShapeFault.Node(Node, "node_id") ?? ShapeFault.Network(Network);
    }

    internal override void WriteFields(ref FieldWriter w)
    {
        var fields = FieldsIn(FieldsSinceVersion);
        w.WriteArrayHeader(fields);
        w.Write(Network);
        w.Write(KeyId);
        w.Write(Verifier.Salt);
        w.Write(Verifier.Mac);
        w.Write(Label);
        FieldFormats.Write(ref w, Expiry);
        w.Write(Uses);
        w.Write(Tags);
        w.Write(MemberLifetimeS);
        w.Write(Node);
        if (fields > 11) w.Write(NodeLifetimeS);
        if (fields > 12) w.Write(RequiresApproval);
        if (fields > 13) w.Write(ExternalId);
    }

    internal static CreateJoinKey Read(ref FieldReader r)
    {
        var fields = r.ReadArrayHeader(int.MaxValue);
        if (fields < 11 || fields > FieldsIn(r.StateVersion)) throw new FormatViolationException("wrong number of fields");
        var enrols = fields > 11;
        return new(r.ReadNetworkId(), r.ReadUInt32(), new(r.ReadSalt(), r.ReadTokenMac()))
        {
            Label = r.ReadText(),
            Expiry = FieldFormats.ReadExpiry(ref r),
            Uses = r.ReadUInt32(),
            Tags = r.ReadTexts(int.MaxValue),
            MemberLifetimeS = r.ReadUInt32(),
            Node = r.ReadOptionalNodeId(),
            Enrols = enrols,
            NodeLifetimeS = enrols ? r.ReadUInt32() : 0,
            RequiresApproval = fields > 12 && r.ReadBoolean(),
            ExternalId = fields > 13 ? r.ReadText() : "",
        };
    }

    // The replica then proposes the mutation again, with another random id.
    internal override bool HasStaleProof(MutationContext c) => c.State.TryGetJoinKey(new(Network, KeyId), out _);

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Growth;

    internal override Code Apply(MutationContext c)
    {
        if (RoleGate.OwnerOrAdmin(c, Network, Node, out var network) is var gate and not Code.Ok) return gate;

        // The owner of a network must not open a closed registration, or confer the roles of an external id.
        if (Enrols && !c.Actor.IsAdmin) return Code.AdminRequired;
        if (!NameRules.FitsBytes(ExternalId, c.Limits.ExternalIdBytesMax)) return Code.ExternalIdInvalid;
        if (!Expiry.TryGetTimeLeft(c.Now, c.Limits, out var left) || MemberLifetimeS > c.Limits.LifetimeMaxS) return Code.ExpiryInvalid;
        if (!SetNodeEphemeral.IsLifetime(NodeLifetimeS, c.Limits)) return Code.ExpiryInvalid;
        if (TagChange.Check(Tags, c.Limits) is var code and not Code.Ok) return code;
        if (IsFull(c)) return Code.TooManyJoinKeys;
        if (HasStaleProof(c)) return Code.KeyInUse;

        var end = left == 0 ? ExpiryTables.Never : Math.Min(c.Now + left, FieldReader.TimeMax);
        ImmutableArray<string> tags = [.. Tags.Distinct(StringComparer.Ordinal)];
        var key = new JoinKeyRow(Verifier, Label, c.Actor.Node, c.Now, c.Revision, end, Uses, Used: 0, tags, MemberLifetimeS);
        var setter = c.Actor.Kind == ActorKind.NetworkAdmin ? network.AdminToken!.Value.Setter : default;
        key = key with { Enrols = Enrols, RequiresApproval = RequiresApproval, NodeLifetimeS = NodeLifetimeS, TokenSetter = setter, ExternalId = ExternalId };
        c.State.PutJoinKey(new(Network, KeyId), key);
        c.Results = new() { KeyId = KeyId };
        c.Emit(new JoinKeyCreated(Network, KeyId, Label, left == 0 ? 0 : (uint)Math.Min(end / 1000, uint.MaxValue), Uses, tags, MemberLifetimeS)
        {
            Enrols = Enrols,
            RequiresApproval = RequiresApproval,
            NodeLifetimeS = NodeLifetimeS,
        });
        return Code.Ok;
    }

    private static int FieldsIn(uint? stateVersion) => stateVersion switch
    {
        < StateVersions.Enrolment => 11,
        < StateVersions.Approval => 12,
        < StateVersions.Machines => 13,
        _ => 14,
    };

    private bool IsFull(MutationContext c)
    {
        var (from, to) = JoinKeyName.RangeOf(Network);
        var held = c.State.Tables.Joins.Keys.CountBetween(from, to);
        if (!RecordShares.HasRoomInNetwork(c, held, RecordShares.JoinKeyBytes)) return true;
        if (held < c.Limits.JoinKeysMax) return false;
        var live = 0;
        foreach (var (_, key) in c.State.Tables.Joins.Keys.Between(from, to))
        {
            if (c.State.Tables.IsLive(Network, key, c.Now)) live++;
        }

        return live >= c.Limits.JoinKeysMax;
    }
}
