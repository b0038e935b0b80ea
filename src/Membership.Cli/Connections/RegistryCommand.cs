using System.CommandLine;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Client;
using Membership.Protocol.Requests;

namespace Membership.Cli.Connections;

/// <summary>
/// A command that sends requests to replicas. It has all options for the connection. If a request is refused, the command ends with the registry's error
/// code.
/// </summary>
/// <param name="path">The words of the command.</param>
/// <param name="description">One or two sentences for the help.</param>
/// <param name="symbols">The arguments in their order, and the command's own options.</param>
/// <param name="runAsync">Sends the requests and shows the result.</param>
internal class RegistryCommand(
    string path, string description, IEnumerable<Symbol> symbols, Func<CommandContext, RegistryConnection, Task> runAsync)
    : ToolCommand(path, description, [.. symbols, .. ConnectionOptions.All], context => RunAsync(context, runAsync))
{
    protected override bool UsesProfile => true;

    private static async Task RunAsync(CommandContext context, Func<CommandContext, RegistryConnection, Task> runAsync)
    {
        Profile.Use(context);
        await using var registry = RegistryConnection.Open(context);
        UnusedOptions.Check(context, registry);
        try
        {
            await NameLookup.ResolveAsync(context, registry);
            await runAsync(context, registry);
            if (registry.ReadOptions.Consistency == Consistency.Stale) await ShowAgeAsync(context, registry);
        }
        catch (MembershipRequestException e)
        {
            throw RegistryErrors.Of(e, registry.EndPoints);
        }
        catch (PlaintextTokenException e)
        {
            throw ToolException.WrongArgument($"{e.Message.TrimEnd('.')}, set --tls or, at your own risk, --insecure-plaintext");
        }
    }

    // Lists hide the outcomes of their pages, so one more query asks the same replica. Only a reader tells an age.
    private static async Task ShowAgeAsync(CommandContext context, RegistryConnection registry)
    {
        if ((await registry.Client.ListNetworksAsync(new() { Limit = 1, Consistency = Consistency.Stale }, context.Cancel)).Age is { } age)
            context.Terminal.WriteError($"note: this result is from a reader, and its state is {age.TotalSeconds:0.0} s old");
    }
}

/// <summary>Waits for the outcome of requests and shows it.</summary>
internal static class RequestResults
{
    /// <summary>Waits until a request has succeeded.</summary>
    /// <exception cref="MembershipRequestException">The request was rejected, or its outcome is unknown.</exception>
    public static async Task<Done<T>> DoneAsync<T>(this Task<ClientOutcome<T>> request)
    {
        var outcome = await request;
        outcome.Require();
        return (Done<T>)outcome;
    }

    /// <summary>Waits for a change. If the registry rejects one of its tags, the error names the tag and the accepted format.</summary>
    public static async Task ExplainTagsAsync(this Task change, IEnumerable<string> tags)
    {
        try
        {
            await change;
        }
        catch (MembershipRequestException e) when (e.Code == Code.TagInvalid && TagFormat.FindProblem(tags) is { } problem)
        {
            throw RegistryErrors.Explained(e, $"{problem}, correct it");
        }
    }

    /// <summary>Waits until a request has succeeded. Then shows its answer, the revision and, after a change, the request id.</summary>
    /// <inheritdoc cref="DoneAsync"/>
    public static async Task ShowAsync<T>(this CommandContext context, Task<ClientOutcome<T>> request, Func<T, Fields> toFields)
    {
        var done = await request.DoneAsync();
        var fields = toFields(done.Answer);
        fields.Add("revision", done.Revision);
        if (done.RequestId is { } id) fields.Add("request_id", id);
        context.Show(fields);
    }
}
