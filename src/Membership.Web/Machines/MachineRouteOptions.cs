using System.ComponentModel;
using System.Net;
using System.Text.Json.Nodes;
using Membership.Client;
using Membership.Queries;
using Microsoft.Extensions.Configuration;

namespace Membership.Web;

/// <summary>Configures the routes of <c>MapMembershipMachines</c>. Give all hosts of a cluster the same options.</summary>
public sealed class MachineRouteOptions
{
    private IPNetwork? _range = DefaultRange;

    /// <summary>The IPv4 or IPv6 range of a new registry's addresses; null for no addresses. Defaults to 100.64.0.0/10.</summary>
    /// <remarks>
    /// The first host stores it in the registry. From then on all hosts serve the stored range, which <see cref="IMembership.SetAddressRangeAsync"/> changes.
    /// </remarks>
    public IPNetwork? AddressRange
    {
        get => _range;
        set
        {
            // The configuration binder writes the present value back.
            if (value != _range) RangeBeforeUpgrade = value;
            _range = value;
        }
    }

    /// <summary>Lets the configuration binder read <see cref="AddressRange"/> from a string such as <c>10.8.0.0/16</c> or <c>none</c>.</summary>
    [ConfigurationKeyName(nameof(AddressRange))]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public IConfigurationSection? AddressRangeSetting
    {
        get => null;
        set
        {
            if (value?.Value is not { Length: > 0 } text) return;
            if (!AddressRanges.TryParse(text.Trim(), out var range, out var problem))
                throw new InvalidOperationException($"The setting {value.Path} is invalid: '{text}' {problem}.");
            _range = range;
        }
    }

    /// <summary>
    /// The name of the member value with a machine's offset in the range. It is stored with the first range. Defaults to <c>address.number</c>.
    /// </summary>
    public string AddressValue { get; set; } = AddressPlan.DefaultValueName;

    /// <summary>Adds steps that take effect once for each membership that a join key creates, after any approval; null for none.</summary>
    /// <remarks>
    /// It gets the transaction, the node and the network. The node can be a placeholder, and <see cref="Transaction.AdmittedBy"/> has the join key. The
    /// steps run as an admin, and the machine has no address and no peers until they succeed. The function itself can be called more than once.
    /// </remarks>
    public Action<Transaction, NodeId, NetworkId>? AddEnrolmentSteps { get; set; }

    /// <summary>Changes the default JSON of a peer and of the machine itself; null to keep it. It must depend only on the peer, and must not block.</summary>
    /// <remarks>If it throws an exception, the peer counts as removed.</remarks>
    public Action<Peer, JsonObject>? AddFields { get; set; }

    /// <summary>The range that state version 14 has served with these options. Its hosts could not read a range from configuration.</summary>
    internal IPNetwork? RangeBeforeUpgrade { get; private set; } = DefaultRange;

    private static IPNetwork DefaultRange => new(new([100, 64, 0, 0]), 10);
}
