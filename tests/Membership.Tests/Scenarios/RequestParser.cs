using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Membership.State;

namespace Membership.Tests.Scenarios;

/// <summary>A proposal, and the names for the objects that it creates: one for each step of a transaction, and otherwise one.</summary>
internal readonly record struct Request(Proposal Proposal, IReadOnlyList<string> NewNames)
{
    public MutationKind Kind => Proposal.Mutation.Kind;

    /// <summary>Returns the mutation or the steps of a successful request, each with its results.</summary>
    public IEnumerable<(MutationKind Kind, MutationResults Results, string NewName)> Parts(Outcome outcome) => Proposal.Mutation is RunTransaction transaction
        ? transaction.Steps.Select(step => step.Mutation.Kind).Zip(outcome.Transaction!.Steps, NewNames)
        : [(Kind, outcome.Results, NewNames[0])];
}

/// <summary>
/// Parses a line <c>as SENDER [id=CLIENT:SEQUENCE] [settled=N] [issued=TIME]: COMMAND …</c>. SENDER is <c>admin</c>, <c>admin#2</c> (another admin token),
/// a node, <c>key NAME</c> or <c>network_admin NETWORK</c>. Indented lines are the conditions and steps of a transaction.
/// </summary>
internal sealed partial class RequestParser(ScenarioNames names, ScenarioTokens tokens)
{
    private readonly MutationParser _mutations = new(names, tokens);
    private ulong _lastSequence;

    /// <summary>Returns the requests of a block. A request includes the indented lines that follow it.</summary>
    public static List<string> Split(IEnumerable<string> lines)
    {
        var requests = new List<string>();
        foreach (var line in lines.SelectMany(Expand))
        {
            if (line.StartsWith(' ')) requests[^1] += $"\n{line}";
            else requests.Add(line);
        }

        return requests;
    }

    /// <summary>Returns a line for each number of a range such as <c>club{1..100}</c>. A line without a range stays as it is.</summary>
    private static IEnumerable<string> Expand(string line)
    {
        if (NumberRange().Match(line) is not { Success: true } range) return [line];
        var (first, last) = ((int)ScenarioNumber.Parse(range.Groups[1].Value), (int)ScenarioNumber.Parse(range.Groups[2].Value));
        return Enumerable.Range(first, last - first + 1).Select(number => line.Replace(range.Value, $"{number}", StringComparison.Ordinal));
    }

    public Request Parse(string line, MembershipState state)
    {
        var colon = line.IndexOf(": ", StringComparison.Ordinal);
        if (!line.StartsWith("as ", StringComparison.Ordinal) || colon < 0)
            throw new ScenarioException($"'{line}' is not a request: a request looks like 'as alice: leave_network alice ops'");

        var command = line[(colon + 2)..];
        var who = new Arguments(CommandWords.Split(line["as ".Length..colon]));
        var actor = Actor(who, state);
        var id = Id(who);
        var settled = who.Number<ulong>("settled");
        var issued = who.Named("issued");
        who.End();

        var lines = command.Split('\n');
        var words = CommandWords.Split(lines[0]);
        var mutation = _mutations.Parse(words[0].Value, new(words.Skip(1)), actor, state);
        List<string> newNames = [MutationParser.FirstArgument(words)];
        if (mutation is RunTransaction) (mutation, newNames) = _mutations.ParseTransaction(lines.Skip(1), actor, state);
        else if (lines.Length > 1) throw new ScenarioException("only run_transaction has indented lines");

        return new(
            new(id, Content(id.IsOfKey ? command : $"{settled} {issued} {command}"), actor, mutation)
            {
                Settled = settled,
                IssuedAt = issued is null ? null : (ScenarioTime.StartMs + ScenarioTime.ParseMs(issued)) / 1000,
            },
            newNames);
    }

    private Actor Actor(Arguments who, MembershipState state)
    {
        var name = who.Next("who asks");
        if (name == "admin") return Membership.Actor.Admin();
        if (name.StartsWith("admin#", StringComparison.Ordinal))
            return Membership.Actor.Admin((uint)ScenarioNumber.Parse(name["admin#".Length..]));
        if (name == "key") return Membership.Actor.ForKey(names.Key(who.Next("the key")));
        return name == "network_admin" ? NetworkAdmin(who, state) : Node(name, who, state);
    }

    // The version of the token comes from the current state, unless the line names another one.
    private Actor NetworkAdmin(Arguments who, MembershipState state)
    {
        var network = names.Network(who.Next("the network"));
        state.Tables.Networks.TryGetValue(network, out var held);
        var version = who.Number<ulong>("version") ?? held?.AdminToken?.Version ?? 0;
        return Membership.Actor.NetworkAdmin(network, version, who.Flag("as_owner") ? Role.Owner : Role.Admin);
    }

    private Actor Node(string name, Arguments who, MembershipState state)
    {
        var id = names.Node(name);
        state.Tables.Nodes.TryGetValue(id, out var held);
        return Membership.Actor.ForNode(id, who.Number<ulong>("key_version") ?? held?.KeyVersion ?? 1);
    }

    // Without an id, a request gets the next sequence of a client that never retries.
    private RequestId Id(Arguments who)
    {
        if (who.Named("idempotency_key") is { } key) return names.IdOfKey(key);
        if (who.Named("id") is not { } text) return new(names.Client("auto"), ++_lastSequence);

        var colon = text.LastIndexOf(':');
        return colon > 0
            ? new(names.Client(text[..colon]), ScenarioNumber.Parse(text[(colon + 1)..]))
            : throw new ScenarioException($"id={text}: an id looks like laptop:5");
    }

    [GeneratedRegex(@"\{(\d+)\.\.(\d+)\}")]
    private static partial Regex NumberRange();

    // The fingerprint depends on the text of the line, so a retry must have the same text. With an idempotency key, only the command counts.
    private static Fingerprint Content(string text) =>
        Fingerprint.FromBytes(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, Fingerprint.Length));
}
