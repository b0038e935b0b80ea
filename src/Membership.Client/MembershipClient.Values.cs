using System.Collections.Immutable;
using Membership.Protocol.Commands;
using Membership.Protocol.Json;
using Membership.Queries;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    /// <summary>Sets the rules for all values with one name. The same declaration can be sent again, such as at each start.</summary>
    /// <returns><include file="Commands.xml" path="commands/declare_value/*"/></returns>
    public Task<ClientOutcome<ValueDeclaration>> DeclareValueAsync(ValueDeclaration declaration, CancellationToken cancel = default) =>
        MutateAsync(ValueCommands.DeclareValue.With(Required(declaration)), cancel);

    /// <summary>Creates or replaces a value.</summary>
    /// <param name="scope">The node, network, member or cluster. The value is removed with it.</param>
    /// <param name="name">1 to 128 characters of <c>a-z 0-9 . _ - / :</c>.</param>
    /// <param name="content">Text, JSON or bytes.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns><include file="Commands.xml" path="commands/set_value/*"/></returns>
    public Task<ClientOutcome<ValueChange>> SetValueAsync(Scope scope, string name, ValueContent content, CancellationToken cancel = default) =>
        MutateAsync(ValueCommands.SetValue.With((scope, Required(name), content)), cancel);

    /// <summary>Removes a value. The request also succeeds if the scope has no such value.</summary>
    /// <returns><include file="Commands.xml" path="commands/remove_value/*"/></returns>
    public Task<ClientOutcome<ValueChange>> RemoveValueAsync(Scope scope, string name, CancellationToken cancel = default) =>
        MutateAsync(ValueCommands.RemoveValue.With((scope, Required(name))), cancel);

    /// <summary>Gives a node or a member a free number of a range, or returns the number that it has.</summary>
    /// <remarks>The value is the number in decimal, so <see cref="SetValueAsync"/> moves it, and <see cref="FindValueAsync"/> finds its holder.</remarks>
    /// <param name="scope">The node or the member. The numbers of members are unique within their network.</param>
    /// <param name="name">A name that is declared as <see cref="ValueDeclaration.Unique"/>.</param>
    /// <param name="first">The lowest number of the range.</param>
    /// <param name="last">The highest number of the range.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns><include file="Commands.xml" path="commands/allocate_value/*"/></returns>
    public Task<ClientOutcome<AllocatedValue>> AllocateValueAsync(Scope scope, string name, uint first, uint last, CancellationToken cancel = default) =>
        MutateAsync(ValueCommands.AllocateValue.With((scope, Required(name), first, last)), cancel);

    /// <summary>Reads a value.</summary>
    /// <returns><include file="Commands.xml" path="commands/get_value/*"/></returns>
    public Task<ClientOutcome<StoredValue>> GetValueAsync(Scope scope, string name, QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(ValueCommands.GetValue.With((scope, Required(name))), options, cancel);

    /// <summary>Finds the value that has a unique name and the given content, such as the node with a host name.</summary>
    /// <param name="name">A name that is declared as <see cref="ValueDeclaration.Unique"/>.</param>
    /// <param name="content">The content.</param>
    /// <param name="network">The network among whose members to search; null to search the values of nodes, networks and the cluster.</param>
    /// <param name="options">The required consistency.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns>
    /// A value that the caller may not read counts as absent.
    /// <include file="Commands.xml" path="commands/find_value/*"/>
    /// </returns>
    public Task<ClientOutcome<StoredValue>> FindValueAsync(
        string name, ValueContent content, NetworkId? network = null, QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(ValueCommands.FindValue.With((Required(name), content, network)), options, cancel);

    /// <summary>Lists the values that the caller may read, ordered by network, node and name. A page can be short or empty although more pages follow.</summary>
    /// <returns><include file="Commands.xml" path="commands/list_values/*"/></returns>
    public Task<ClientOutcome<ListPage<StoredValue>>> ListValuesAsync(ValueSelection selection, ListOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(ValueCommands.ListValues.With(Required(selection)), options, cancel);

    /// <summary>Enumerates the values that the caller may read.</summary>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public IAsyncEnumerable<StoredValue> EnumerateValuesAsync(ValueSelection selection, QueryOptions? options = null, CancellationToken cancel = default) =>
        EnumerateAsync(async (page, stop) => (await ListValuesAsync(selection, page, stop).ConfigureAwait(false)).Require(), options, cancel);

    /// <summary>Lists the declarations of values, ordered by name.</summary>
    /// <returns><include file="Commands.xml" path="commands/list_value_declarations/*"/></returns>
    public Task<ClientOutcome<ImmutableArray<ValueDeclaration>>> ListValueDeclarationsAsync(QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(ValueCommands.ListValueDeclarations.With(default), options, cancel);
}
