using System.Collections.Immutable;
using System.Net;
using System.Text.Json;
using Membership.Protocol.Machines;

namespace Membership.Client;

/// <summary>A machine's own membership of a network, with the network's settings.</summary>
public sealed class MachineNetwork
{
    internal MachineNetwork(JsonElement json)
    {
        Network = new(json.GetProperty(MachineFields.Network).GetUInt16());
        Name = json.GetProperty(MachineFields.Name).GetString()!;
        Role = RoleText.TryParse(json.GetProperty(MachineFields.Role).GetString(), out var role) ? role : Role.None;
        Tags = [.. json.GetProperty(MachineFields.Tags).EnumerateArray().Select(static tag => tag.GetString()!)];
        Address = json.TryGetProperty(MachineFields.Address, out var address) ? IPAddress.Parse(address.GetString()!) : null;
        MemberName = json.TryGetProperty(MachineFields.MemberName, out var name) ? name.GetString() : null;
        Conflict = json.TryGetProperty(MachineFields.AddressConflicts, out var conflicts) ? ReadConflict(conflicts[0]) : null;
        AddressRange = json.TryGetProperty(MachineFields.AddressRange, out var range) ? IPNetwork.Parse(range.GetString()!) : null;
        ExpiresAt = json.TryGetProperty(MachineFields.ExpiresAt, out var seconds) ? DateTimeOffset.FromUnixTimeSeconds(seconds.GetInt64()) : null;
        IsSuspended = json.TryGetProperty(MachineFields.Suspended, out _);
        AwaitsApproval = json.TryGetProperty(MachineFields.AwaitsApproval, out _);
        IsTruncated = json.TryGetProperty(MachineFields.ValuesTruncated, out _);
        var values = json.GetProperty(MachineFields.Values).EnumerateObject();
        Values = values.ToImmutableSortedDictionary(static value => value.Name, static value => value.Value, StringComparer.Ordinal);
    }

    /// <summary>The network.</summary>
    public NetworkId Network { get; }

    /// <summary>The network's name.</summary>
    public string Name { get; }

    /// <summary>The machine's name in this network, which is a DNS label; null for none.</summary>
    public string? MemberName { get; }

    /// <summary>The machine's role.</summary>
    public Role Role { get; }

    /// <summary>The machine's tags.</summary>
    public ImmutableArray<string> Tags { get; }

    /// <summary>The IP address that <c>MapMembershipMachines</c> has given the machine in this network; null for none.</summary>
    public IPAddress? Address { get; }

    /// <summary>The range of the network's IP addresses; null if the host allocates none.</summary>
    public IPNetwork? AddressRange { get; }

    /// <summary>The time at which the membership or the node expires, to the second; null for never. A lease does not count.</summary>
    public DateTimeOffset? ExpiresAt { get; }

    /// <summary>True while the machine has no access to this network, because it is suspended or <see cref="AwaitsApproval"/>.</summary>
    public bool IsSuspended { get; }

    /// <summary>True until an admin approves the machine.</summary>
    public bool AwaitsApproval { get; }

    /// <summary>The network's values that the machine may read, except quiet ones. Text is a JSON string, and so are bytes, in base64.</summary>
    /// <remarks>It is empty while <see cref="IsSuspended"/>.</remarks>
    public ImmutableSortedDictionary<string, JsonElement> Values { get; }

    /// <summary>True when values are missing, because those of the machine's networks have more than 160 KiB together.</summary>
    public bool IsTruncated { get; }

    /// <summary>True when the machine should have an address here, but has none.</summary>
    internal bool LacksAddress => this is { IsSuspended: false, Address: null, AddressRange: not null };

    /// <summary>The first peer that the host leaves out, because the machine has its address for another node; null for none.</summary>
    internal (NodeId Peer, string Address)? Conflict { get; }

    /// <summary>Returns the name and the address, if there is one.</summary>
    public override string ToString() => Address is null ? Name : $"{Name} ({Address})";

    private static (NodeId, string) ReadConflict(JsonElement json) =>
        (new(json.GetProperty(MachineFields.Node).GetUInt32()), json.GetProperty(MachineFields.Address).GetString()!);
}
