using System.Collections.Immutable;
using Membership.Protocol.Commands;
using Membership.Protocol.Json;
using Membership.Queries;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    /// <summary>Declares the rules for all values with a given name. It is safe to send the same declaration at every startup.</summary>
    /// <returns><include file="Commands.xml" path="commands/declare_value/*"/></returns>
    public Task<ClientOutcome<ValueDeclaration>> DeclareValueAsync(ValueDeclaration declaration, CancellationToken cancel = default) =>
        MutateAsync(ValueCommands.DeclareValue.With(Required(declaration)), cancel);

    /// <summary>Creates or replaces a value.</summary>
    /// <param name="scope">The node, network, member or cluster that holds the value. The value is deleted along with its holder.</param>
    /// <param name="name">1 to 128 characters of <c>a-z 0-9 . _ - / :</c>.</param>
    /// <param name="content">A string, JSON or bytes.</param>
    /// <param name="cancel">Cancels waiting for the response.</param>
    /// <returns><include file="Commands.xml" path="commands/set_value/*"/></returns>
    public Task<ClientOutcome<ValueChange>> SetValueAsync(Scope scope, string name, ValueContent content, CancellationToken cancel = default) =>
        MutateAsync(ValueCommands.SetValue.With((scope, Required(name), content)), cancel);

    /// <summary>Removes a value. Succeeds even if the value does not exist.</summary>
    /// <returns><include file="Commands.xml" path="commands/remove_value/*"/></returns>
    public Task<ClientOutcome<ValueChange>> RemoveValueAsync(Scope scope, string name, CancellationToken cancel = default) =>
        MutateAsync(ValueCommands.RemoveValue.With((scope, Required(name))), cancel);

    /// <summary>Allocates a free number from a range to a node or member, or returns its existing number.</summary>
    /// <remarks>
    /// The number is stored as a decimal value, so you can change it with <see cref="SetValueAsync"/> and look up its holder with <see cref="FindValueAsync"/>.
    /// </remarks>
    /// <param name="scope">The node or member. A member's number is unique within its network.</param>
    /// <param name="name">A name that is declared as <see cref="ValueDeclaration.Unique"/>.</param>
    /// <param name="first">The start of the range, inclusive.</param>
    /// <param name="last">The end of the range, inclusive.</param>
    /// <param name="cancel">Cancels waiting for the response.</param>
    /// <returns><include file="Commands.xml" path="commands/allocate_value/*"/></returns>
    public Task<ClientOutcome<AllocatedValue>> AllocateValueAsync(Scope scope, string name, uint first, uint last, CancellationToken cancel = default) =>
        MutateAsync(ValueCommands.AllocateValue.With((scope, Required(name), first, last)), cancel);

    /// <summary>Gets a value.</summary>
    /// <returns><include file="Commands.xml" path="commands/get_value/*"/></returns>
    public Task<ClientOutcome<StoredValue>> GetValueAsync(Scope scope, string name, QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(ValueCommands.GetValue.With((scope, Required(name))), options, cancel);

    /// <summary>Looks up a unique value by its content, for example to find the node with a given host name.</summary>
    /// <param name="name">A name that is declared as <see cref="ValueDeclaration.Unique"/>.</param>
    /// <param name="content">The content.</param>
    /// <param name="network">The network whose member values to search, or null to search node, network and cluster values.</param>
    /// <param name="options">Read consistency options.</param>
    /// <param name="cancel">Cancels waiting for the response.</param>
    /// <returns>
    /// A value that the caller cannot read is reported as not found.
    /// <include file="Commands.xml" path="commands/find_value/*"/>
    /// </returns>
    public Task<ClientOutcome<StoredValue>> FindValueAsync(
        string name, ValueContent content, NetworkId? network = null, QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(ValueCommands.FindValue.With((Required(name), content, network)), options, cancel);

    /// <summary>Lists the values that the caller can read, ordered by network, node and name.</summary>
    /// <remarks>Without a limit, it reads all pages. With one, a short or empty page is not necessarily the last.</remarks>
    /// <returns><include file="Commands.xml" path="commands/list_values/*"/></returns>
    public Task<ClientOutcome<ListPage<StoredValue>>> ListValuesAsync(ValueSelection selection, ListOptions? options = null, CancellationToken cancel = default) =>
        AskForPagesAsync(ValueCommands.ListValues.With(Required(selection)), options, cancel);

    /// <summary>Enumerates the values that the caller can read.</summary>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public IAsyncEnumerable<StoredValue> EnumerateValuesAsync(ValueSelection selection, QueryOptions? options = null, CancellationToken cancel = default) =>
        EnumerateAsync(async (page, stop) => (await ListValuesAsync(selection, page, stop).ConfigureAwait(false)).Require(), options, cancel);

    /// <summary>Lists value declarations, ordered by name.</summary>
    /// <returns><include file="Commands.xml" path="commands/list_value_declarations/*"/></returns>
    public Task<ClientOutcome<ImmutableArray<ValueDeclaration>>> ListValueDeclarationsAsync(QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(ValueCommands.ListValueDeclarations.With(default), options, cancel);
}
