using System.Text.Json;
using System.Text.Json.Serialization;
using Membership.Registry;

namespace PortedRegistry;

/// <summary>Passes each message to its handler.</summary>
internal sealed class Messages(RegistryHandlers handlers, NodeMessages nodes)
{
    public ValueTask<RegistryAnswer> AnswerAsync(byte[] message, RequestSource source, CancellationToken cancel)
    {
        var fields = OwnFields.Of(message);
        return fields?.Type switch
        {
            "register" => nodes.RegisterAsync(message, fields, source, cancel),
            "lookup" => nodes.LookUpAsync(fields, source, cancel),

            "create_network" => handlers.HandleCreateNetwork(message, source, cancel),
            "delete_network" => handlers.HandleDeleteNetwork(message, source, cancel),
            "rename_network" => handlers.HandleRenameNetwork(message, source, cancel),
            "set_network_enterprise" => handlers.HandleSetNetworkEnterprise(message, source, cancel),
            "list_networks" => handlers.HandleListNetworks(message, source, cancel),
            "join_network" => handlers.HandleJoinNetwork(message, source, cancel),
            "leave_network" => handlers.HandleLeaveNetwork(message, source, cancel),
            "invite_to_network" => handlers.HandleInviteToNetwork(message, source, cancel),
            "poll_invites" => handlers.HandlePollInvites(message, source, cancel),
            "respond_invite" => handlers.HandleRespondInvite(message, source, cancel),
            "kick_member" => handlers.HandleKickMember(message, source, cancel),
            "promote_member" => handlers.HandlePromoteMember(message, source, cancel),
            "demote_member" => handlers.HandleDemoteMember(message, source, cancel),
            "transfer_ownership" => handlers.HandleTransferOwnership(message, source, cancel),
            "get_member_role" => handlers.HandleGetMemberRole(message, source, cancel),
            "set_member_tags" => handlers.HandleSetMemberTags(message, source, cancel),
            "get_member_tags" => handlers.HandleGetMemberTags(message, source, cancel),

            // This serves list_nodes, deregister and all further commands. An unreadable message gets its error here.
            _ => handlers.HandleAsync(message, source, cancel),
        };
    }
}

/// <summary>The fields of a message that the registry reads itself.</summary>
internal sealed record OwnFields(
    [property: JsonPropertyName("type")] string? Type,
    [property: JsonPropertyName("node_id")] uint Node,
    [property: JsonPropertyName("listen_addr")] string? ListenAddress,
    [property: JsonPropertyName("signature")] string? Signature)
{
    /// <summary>Returns null for an unreadable message.</summary>
    public static OwnFields? Of(byte[] message)
    {
        try
        {
            return JsonSerializer.Deserialize<OwnFields>(message);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
