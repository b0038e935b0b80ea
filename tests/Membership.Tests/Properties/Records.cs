using Membership.Events;
using Membership.Queries;
using Membership.State;
using Membership.Testing.Rules;
using Membership.Tests.Model;
using Xunit;

namespace Membership.Tests.Properties;

/// <summary>All records that the public queries show, one on each line. Cluster time, revisions, sessions and the trails are not records.</summary>
internal static class Records
{
    public static List<string> Of(MembershipState state) => [.. ApartFromSweep(state), .. JoinTokens(state), .. Removals(state)];

    /// <summary>Leaves out the records that only the sweep of an expired member writes: its removal, and the verifier of its join token.</summary>
    public static List<string> ApartFromSweep(MembershipState state)
    {
        var (admin, credentials, lines) = (state.AsAdmin(), new CredentialRecords(state), new List<string>());
        foreach (var id in state.Nodes())
        {
            var node = admin.GetNode(id).Answer!;
            lines.Add($"{node} in {string.Join(',', node.Networks)}, former keys {string.Join(',', credentials.FormerKeys(id, max: 100))}");
            lines.AddRange(state.Inbox(id).Select(invite => $"node {id}: {invite}"));
        }

        foreach (var network in state.Networks())
        {
            var id = network.Id;
            lines.Add($"{network} ports {string.Join(',', network.Policy.AllowedPorts)}");
            lines.Add($"network {id}: admin token {credentials.AdminToken(id)?.Verifier}");
            lines.Add($"network {id}: policy {Convert.ToHexString(admin.GetExprPolicy(id).Answer?.Document?.ToArray() ?? [])}");
            lines.AddRange(state.Members(id).Select(member => $"{member} tags {string.Join(',', member.Tags)}"));
            lines.AddRange(admin.ListJoinKeys(id).Answer!.Select(key => $"network {id}: {key} tags {string.Join(',', key.Tags)}"));
            lines.AddRange(admin.ListJoinRequests(id).Answer!.Select(request => $"{request}"));
            lines.AddRange(admin.ListInvites(id).Answer!.Items.Select(invite => $"network {id}: {invite}"));
            lines.AddRange((admin.GetRbacPreassignments(id).Answer?.Roles ?? []).Select(role => $"network {id}: {role}"));
        }

        lines.AddRange(admin.ListValueDeclarations().Answer!.Select(declaration => $"{declaration}"));
        lines.AddRange(state.Values().Select(value => $"{value.Scope}: {value.Name} is {value.Content.Kind} {value.Content}"));
        return lines;
    }

    /// <summary>Returns an event as text, because events compare their lists by reference. The text lacks the version of the actor's credential.</summary>
    public static string LineOf(AppliedEvent e) =>
        $"{e.Revision} at {e.Time} by {e.Actor} {e.Actor.Level} as {e.ActorRole} for {e.RequestId} {e.OnBehalfOf}: "
        + $"{EventText.Of(e.Event.Action, e.Event.ReadAttributes())}";

    /// <summary>Fails with the records that differ.</summary>
    public static void AssertEqual(MembershipState expected, MembershipState actual) => AssertEqual(Of(expected), Of(actual));

    public static void AssertEqual(List<string> left, List<string> right)
    {
        if (left.SequenceEqual(right)) return;
        Assert.Fail($"The records or their order differ.\nMissing: {string.Join('\n', left.Except(right))}\nExtra: {string.Join('\n', right.Except(left))}");
    }

    private static IEnumerable<string> JoinTokens(MembershipState state) =>
        state.Networks().Select(network => $"network {network.Id}: join token {new CredentialRecords(state).JoinToken(network.Id)?.Verifier}");

    private static IEnumerable<string> Removals(MembershipState state) =>
        from network in state.Networks()
        from removal in state.AsAdmin().ListRemovals(network.Id).Answer!.Items
        select $"network {network.Id}: {removal} keys {string.Join(',', removal.KeyIds)}";
}
