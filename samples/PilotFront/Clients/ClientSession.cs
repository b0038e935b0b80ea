using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Membership;
using Membership.Client;
using Membership.Protocol.Commands;
using Membership.Protocol.Requests;
using PilotFront.Cluster;
using PilotFront.Old;

namespace PilotFront.Clients;

/// <summary>Answers the requests of one client.</summary>
internal sealed class ClientSession(
    FrontSettings settings, ReplicaRelay relay, Registrations registrations, Repetition repetition, JoinProofs proofs, Differences differences, FrontStore store,
    IPEndPoint client) : IAsyncDisposable
{
    private static readonly RequestParser Parser = new(takesStockWords: true);

    // The old registry would change memberships or keys without the cluster, or would send more than one answer.
    private static readonly HashSet<string> Refused = ["provision_network", "directory_sync", "subscribe_replication", "recover_identity"];

    // The fields by which requests to the old registry name their sender or their subject.
    private static readonly string[] NodeFields = ["node_id", "requester_id", "from_node_id"];

    private OldRegistry? _old;

    /// <summary>Returns the answer to a request.</summary>
    /// <param name="request">The content of the client's frame.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<byte[]> AnswerAsync(byte[] request, CancellationToken cancel)
    {
        JsonObject? fields;
        try
        {
            fields = JsonNode.Parse(request, documentOptions: new() { AllowDuplicateProperties = false }) as JsonObject;
        }
        catch (JsonException)
        {
            fields = null;
        }

        if (fields is null) return ErrorFrame.Write(Code.InvalidJson);
        var type = fields["type"] is JsonValue value && value.TryGetValue<string>(out var text) ? text : "";
        try
        {
            return await AnswerAsync(type, request, fields, cancel);
        }
        catch (IOException)
        {
            // The message has an address that clients need not know.
            if (_old is not null) await _old.DisposeAsync();
            _old = null;
            return ErrorFrame.Write(Code.Unavailable);
        }
        catch (InvalidOperationException)
        {
            // A value has an invalid type or invalid characters.
            return ErrorFrame.Write(Code.InvalidArgument);
        }
        catch (Exception e) when (e is MembershipRequestException or OldRegistryException)
        {
            return ErrorFrame.Write(Code.Unavailable, (e as OldRegistryException)?.Message);
        }
    }

    public ValueTask DisposeAsync() => _old?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task<byte[]> AnswerAsync(string type, byte[] request, JsonObject fields, CancellationToken cancel)
    {
        if (Refused.Contains(type)) return ErrorFrame.Write(Code.UnknownCommand, $"{type} cannot be used here: change networks, members and keys one by one, at the cluster");

        switch (type)
        {
            case "register":
                return await registrations.RegisterAsync(request, fields, client, await OldAsync(cancel), cancel);

            // Daemons send this request at each stop. At both registries, they would lose their memberships by it. So the front refuses it, and the node falls silent.
            case "deregister" when fields["admin_token"] is null:
                return ErrorFrame.Write(Code.AdminRequired, "admin token required: without it the node stays registered, and keeps its memberships");
        }

        // The old registry keeps the expiry of keys.
        var isKnown = Parser.TryParse(request, out var parsed, out var fault) || fault.Code != Code.UnknownCommand;
        if (!isKnown || type == "get_key_info")
        {
            return NodeFields.Any(name => fields[name] is JsonValue id && id.TryGetValue<double>(out var node) && differences.HasFormerKey(new((uint)node)))
                ? ErrorFrame.Write(Code.StaleCredential, "the key of the node was replaced, and the directory does not have the new key yet")
                : await AskOldAsync(type, request, cancel);
        }

        if (parsed?.Type is "watch" or "watch_peers") return ErrorFrame.Write(Code.UnknownCommand, "watch cannot be used here: connect to a replica");
        var isChange = parsed?.Command is MutationCommand;
        (NetworkId Network, NodeId Node)? joining = (parsed?.Command as MutationCommand)?.Mutation switch
        {
            JoinNetwork join => (join.Network, join.Node),
            RespondInvite { Accept: true } accepted => (accepted.Network, accepted.Node),
            _ => null,
        };
        if (joining is { } joins) proofs.Add(joins.Network, joins.Node, fields);
        if (type == "rotate_key") await OldAsync(cancel);
        var answer = await relay.AskAsync(request, isQuery: !isChange, cancel);
        if (OldRegistry.Read(answer)["error"] is not null)
        {
            if (joining is { } refused) proofs.Remove(refused.Network, refused.Node);
            return answer;
        }

        if (type is "list_nodes" or "list_networks") return await AddDirectoryAsync(fields, answer, cancel);
        if (!isChange) return answer;
        if (type == "rotate_key") await registrations.RotateAsync(request, new(fields["node_id"]!.GetValue<uint>()), await OldAsync(cancel), cancel);
        await repetition.CatchUpAsync([], cancel);
        return answer;
    }

    private async Task<byte[]> AddDirectoryAsync(JsonObject fields, byte[] answer, CancellationToken cancel)
    {
        try
        {
            return await DirectoryData.AddAsync(fields, answer, await OldAsync(cancel), store, cancel);
        }
        catch (IOException)
        {
            // The cluster's own data is more important than host names.
            return answer;
        }
    }

    private async Task<byte[]> AskOldAsync(string type, byte[] request, CancellationToken cancel)
    {
        var old = await OldAsync(cancel);
        var answer = await old.PassAsync(request, cancel);
        if (type is not ("lookup" or "resolve")) return answer;
        var fields = OldRegistry.Read(answer);
        if (type == "resolve") ClientAddress.Restore(fields, old.FrontAddress);
        else if (fields["networks"] is { } networks) fields["networks"] = new JsonArray([.. NetworkIds.OfCluster(networks, store).Select(network => (JsonNode)network.Value)]);

        // Only the answer to resolve has the true address of a node.
        if (ClientAddress.IsOfFront(fields["real_addr"], old.FrontAddress) && type == "lookup") fields.Remove("real_addr");
        return JsonSerializer.SerializeToUtf8Bytes(fields);
    }

    private async Task<OldRegistry> OldAsync(CancellationToken cancel)
    {
        if (_old is { IsStale: false }) return _old;
        if (_old is not null) await _old.DisposeAsync();
        _old = null;
        return _old = await OldRegistry.ConnectAsync(settings.Old, settings.OldAdminToken, cancel);
    }
}
