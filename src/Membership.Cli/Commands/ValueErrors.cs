using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Client;

namespace Membership.Cli.Commands;

/// <summary>Finds out why a change of a value was rejected, because several causes share one error code.</summary>
internal sealed class ValueErrors(CommandContext context, MembershipClient client, Scope scope, string name)
{
    /// <summary>The range of an allocation; null for another change.</summary>
    public string? Range { get; init; }

    public async Task ExplainAsync(Task change)
    {
        try
        {
            await change;
        }
        catch (MembershipRequestException e)
        {
            if (await FindCauseAsync(e.Code) is not { } cause) throw;
            throw RegistryErrors.Explained(e, cause);
        }
    }

    private async Task<string?> FindCauseAsync(Code? code) => code switch
    {
        Code.ValueNameInvalid => $"'{SafeText.Shorten(name)}' is not a valid name, use 1 to 128 characters of a-z 0-9 . _ - / :",
        Code.NotAuthorized => await FindWrongScopeAsync(),
        _ when Range is null => null,
        Code.ValueNotUnique => $"'{name}' is not declared as unique, which an allocation needs, see 'membership value declare {name} --unique'",
        Code.RangeFull => $"all numbers from {Range} are taken for '{name}', use a larger range or remove unused values",
        Code.ValueInvalid => await FindWrongNumberAsync(),
        _ => null,
    };

    private async Task<string?> FindWrongNumberAsync() => await client.GetValueAsync(scope, name, cancel: context.Cancel) is Done<StoredValue> held
        ? $"the value '{name}' of {scope} is '{SafeText.Shorten($"{held.Answer.Content}")}', "
            + $"remove it or set it to a decimal number from {Range} without leading zeros"
        : null;

    private async Task<string?> FindWrongScopeAsync()
    {
        var declarations = await client.ListValueDeclarationsAsync(cancel: context.Cancel);
        if (declarations.Code != Code.Ok) return null;
        var allowed = declarations.Require().FirstOrDefault(one => one.Name == name)?.Scopes ?? ScopeKinds.Any;
        var given = scope switch
        {
            { Network: null, Node: null } => ScopeKinds.Cluster,
            { Network: null } => ScopeKinds.Node,
            { Node: null } => ScopeKinds.Network,
            _ => ScopeKinds.Member,
        };
        if (allowed == ScopeKinds.Any || allowed.HasFlag(given)) return null;
        return $"'{name}' is declared for the scope {string.Join(" or ", allowed.ToTexts())}, not {given.ToTexts()[0]}, "
            + "use --network for a network, --of for a node, and both for a member";
    }
}
