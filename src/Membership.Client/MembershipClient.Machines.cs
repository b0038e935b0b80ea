using System.Net;
using Membership.Protocol.Commands;
using Membership.Queries;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    /// <summary>Approves a machine that waits for it. It succeeds for an active member too, but never lifts a suspension.</summary>
    /// <remarks>First compare the <see cref="PublicKey.Fingerprint"/> in the member list with the one that the machine shows. To decline, kick it.</remarks>
    /// <returns><include file="Commands.xml" path="commands/approve_member/*"/></returns>
    public Task<ClientOutcome<TargetOfNetwork>> ApproveMemberAsync(NetworkId network, NodeId target, CancellationToken cancel = default) =>
        MutateAsync(MachineCommands.ApproveMember.With((network, target)), cancel);

    /// <summary>Sets a member's name: 1 to 63 characters of <c>a-z 0-9 -</c>, not only digits. It lasts as long as the membership.</summary>
    /// <returns><include file="Commands.xml" path="commands/rename_member/*"/></returns>
    public Task<ClientOutcome<TargetOfNetwork>> RenameMemberAsync(NetworkId network, NodeId target, string name, CancellationToken cancel = default) =>
        MutateAsync(MachineCommands.RenameMember.With((network, target, Required(name))), cancel);

    /// <summary>Sets the range of the machines' IP addresses, and returns how many members have moved. A dry run of the same step tells that first.</summary>
    /// <remarks>Each member keeps its offset in the range if that fits, so a range with another first address moves all of them.</remarks>
    /// <param name="range">The IPv4 or IPv6 range; null for no addresses.</param>
    /// <param name="valueName">The member value that holds the offsets; null for the one that the hosts use.</param>
    /// <param name="cancel">Cancels waiting for the response.</param>
    /// <returns><include file="Commands.xml" path="commands/set_address_range/*"/></returns>
    public Task<ClientOutcome<uint>> SetAddressRangeAsync(IPNetwork? range, string? valueName = null, CancellationToken cancel = default) =>
        MutateAsync(MachineCommands.SetAddressRange.With((range, valueName)), cancel);

    /// <summary>Gets the range of the machines' IP addresses, how much of it is used, and any conflicts.</summary>
    /// <returns><include file="Commands.xml" path="commands/get_address_range/*"/></returns>
    public Task<ClientOutcome<AddressRangeInfo>> GetAddressRangeAsync(QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(MachineCommands.GetAddressRange.With(default), options, cancel);
}
