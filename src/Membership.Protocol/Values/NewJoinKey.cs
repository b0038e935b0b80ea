using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Configuration;

namespace Membership.Client;

/// <summary>The properties of a new join key. By default, it admits one node and lasts 90 days.</summary>
public sealed record NewJoinKey
{
    /// <summary>The <see cref="Uses"/> of a key that admits any number of nodes.</summary>
    public const uint Unlimited = uint.MaxValue;

    /// <summary>A human-readable string: up to 256 UTF-8 bytes without control characters.</summary>
    public string? Label { get; set; }

    /// <summary>
    /// The expiry of the key: a <see cref="TimeSpan"/> or a <see cref="DateTimeOffset"/> within the next ten years, or <see cref="Expiry.Never"/>.
    /// Default 90 days.
    /// </summary>
    public Expiry Expiry { get; set; } = CreateJoinKey.DefaultExpiry with { IsImplied = true };

    /// <summary>The number of nodes that the key admits: at least one, or <see cref="Unlimited"/>. Null means one.</summary>
    public uint? Uses { get; set; }

    /// <summary>The tags of the new members.</summary>
    public IReadOnlyList<string> Tags { get; set => field = value ?? []; } = [];

    /// <summary>The time after which each new membership expires; null for no expiry.</summary>
    public TimeSpan? MemberLifetime { get; set; }

    /// <summary>True when the key also registers nodes, even where registration is closed. Only registry admins can create such a key.</summary>
    public bool Enrols { get; set; }

    /// <summary>
    /// True when each machine that the key admits waits without access until a manager approves it with <c>ApproveMemberAsync</c>, or declines
    /// it with a kick. It needs <see cref="Enrols"/>.
    /// </summary>
    public bool RequiresApproval { get; set; }

    /// <summary>
    /// The TTL of the lease that each enrolled node gets, which makes the node ephemeral; null for permanent nodes. It needs <see cref="Enrols"/>, and
    /// both <see cref="Uses"/> and <see cref="Expiry"/>, because a machine whose lease lapses can return only with a valid key.
    /// </summary>
    public TimeSpan? NodeLifetime { get; set; }

    /// <summary>
    /// The external id of the person to whom the key's machines belong; null for none. Each node that the key registers gets it, with any role that is
    /// pre-assigned to it. An existing node can join with the key only if it has this id. It needs <see cref="Enrols"/>.
    /// </summary>
    public string? ExternalId { get; set; }

    /// <summary>Lets the configuration binding generator, which ignores type converters, read <see cref="Expiry"/>.</summary>
    [ConfigurationKeyName(nameof(Expiry))]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [JsonIgnore]
    [SuppressMessage("Design", "CA1044", Justification = "Without a getter, serializers and the reflection binder skip it.")]
    public IConfigurationSection ExpirySetting { set => Expiry = Setting.Read(value, TextTypeConverter.ParseExpiry) ?? Expiry; }

    // On the wire, 0 means no limit.
    internal uint? SentUses => Uses == Unlimited ? 0 : Uses ?? CreateJoinKey.DefaultUses;
}
