using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Configuration;

namespace Membership.Client;

/// <summary>The properties of a new network. By default, it is an invite-only enterprise network that the registry owns.</summary>
public sealed record NewNetwork
{
    /// <summary>The node that owns the network, and is its first member; null to let the registry own it.</summary>
    public NodeId? Creator { get; set; }

    /// <summary>A name that no other network has: 1 to 63 characters of <c>a-z 0-9 -</c>, not starting or ending with <c>-</c>.</summary>
    public required string Name { get; set; }

    /// <summary>The default, <see cref="JoinRule.Invite"/>, admits only nodes that get an invite or a join key, or that an admin adds.</summary>
    public JoinRule JoinRule { get; set; } = JoinRule.Invite;

    /// <summary>
    /// The join token for <see cref="JoinRule.Token"/>, 1 to 256 UTF-8 bytes. With any other rule, it is rejected as <c>invalid_argument</c>.
    /// </summary>
    public string? JoinToken { get; set; }

    /// <summary>The network's admin token, 1 to 256 UTF-8 bytes; null for none.</summary>
    public string? AdminToken { get; set; }

    /// <summary>True for an enterprise network, which allows invites, approval, kicks, changes of roles and a policy. Default true.</summary>
    public bool Enterprise { get; set; } = true;

    /// <summary>The rules of a managed network; null for an unmanaged one. The client sends the original text of a duration, such as <c>24h</c>.</summary>
    public RuleSet? Rules { get; set; }

    /// <summary>The expression policy: a JSON object of at most 64 KiB with <c>version</c> 1; null for none.</summary>
    public string? ExprPolicy { get; set; }

    /// <summary>Lets the configuration binding generator, which ignores type converters, read <see cref="Creator"/>.</summary>
    [ConfigurationKeyName(nameof(Creator))]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [JsonIgnore]
    [SuppressMessage("Design", "CA1044", Justification = "Without a getter, serializers and the reflection binder skip it.")]
    public IConfigurationSection CreatorSetting { set => Creator = Setting.Read(value, text => NodeId.Parse(text)) ?? Creator; }

    /// <summary>Returns the network without its tokens.</summary>
    public override string ToString() => $"{Name}, {JoinRule.ToText()}";
}

/// <summary>A change of a network's policy. A property that is null leaves the current value unchanged. At least one property must have a value.</summary>
public sealed record PolicyChange
{
    /// <summary>The maximum number of members, 0 to 10000; 0 for no limit.</summary>
    public uint? MaxMembers { get; set; }

    /// <summary>Up to 100 ports, each 1 to 65535. The registry stores them for the nodes, and does not enforce them.</summary>
    public IReadOnlyList<uint>? AllowedPorts { get; set; }

    /// <summary>A description of the network: up to 256 UTF-8 bytes without control characters.</summary>
    public string? Description { get; set; }
}
