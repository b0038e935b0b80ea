using System.Text;
using Membership.Client;
using Membership.Protocol.Commands;

namespace Membership.Registry.Tests.Client;

/// <summary>The client knows of every request with a token, so that it sends none to another machine in plain text.</summary>
public sealed class PlaintextTests
{
    [Theory]
    [InlineData("sesame")]
    [InlineData(null)]
    public void A_request_shows_a_token_exactly_if_its_fields_have_one(string? token)
    {
        Call[] calls =
        [
            MemberCommands.JoinNetwork.With((Clients.Alice, Clients.Ops, token)),
            NetworkCommands.SetJoinRule.With((Clients.Ops, JoinRule.Token, token)),
            NetworkCommands.SetNetworkAdminToken.With((Clients.Ops, token)),
            NetworkCommands.CreateNetwork.With(new() { Creator = Clients.Alice, Name = "ops", JoinRule = JoinRule.Token, JoinToken = token }),
            NetworkCommands.CreateNetwork.With(new() { Creator = Clients.Alice, Name = "ops", AdminToken = token, JoinRule = JoinRule.Open }),
            token is null ? JoinCommands.RequestJoin.With((Clients.Alice, Clients.Ops)) : JoinCommands.JoinWithKey.With((Clients.Alice, token)),
        ];
        foreach (var identity in new[] { ClientIdentity.Anonymous, ClientIdentity.Node(Clients.Alice, Clients.Key) })
        {
            foreach (var call in calls.Concat(calls.Select(step => TransactionCommands.RunTransaction.With(new([step], [])))))
            {
                var request = identity.Seal(new(call, identity), stamp: null, "alpha", TimeProvider.System);
                var fields = new ScriptedRequest(1, Encoding.UTF8.GetString(request.Frame.Span[sizeof(int)..])).Fields.GetRawText();
                Assert.Equal((token is not null, token is not null), (fields.Contains("sesame", StringComparison.Ordinal), request.ShowsToken));
            }
        }
    }
}
