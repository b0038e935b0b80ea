using Membership.Protocol.Commands;
using Membership.Protocol.Requests;

namespace Membership.Registry.Requests;

/// <summary>Determines when a request may start, relative to the other requests of its connection.</summary>
internal enum StartRule
{
    /// <summary>The request starts after all earlier requests are answered. Later requests wait for its answer.</summary>
    Exclusive = 0,

    /// <summary>Like <see cref="Exclusive"/>, but the request waits for events. It is cancelled when the connection ends.</summary>
    Waiting = 1,

    /// <summary>The request may run at the same time as other queries.</summary>
    Concurrent = 2,

    /// <summary>The mutation starts at once, and is proposed after the earlier mutations.</summary>
    Pipelined = 3,

    /// <summary>The request starts at once. The client matches the answer by its call number.</summary>
    Unordered = 4,

    /// <summary>The numbered mutation starts after earlier mutations are answered. Later requests wait for its answer, but earlier queries may still run.</summary>
    AloneAmongMutations = 5,
}

/// <summary>Chooses the rule for a request by the <see cref="CommandOrder"/> of its command.</summary>
internal static class StartRules
{
    public static StartRule Of(in ReadRequest read)
    {
        if (read.EndsConnection) return StartRule.Exclusive;
        if (read.Request is not { } request) return read.Call is null ? StartRule.Exclusive : StartRule.Unordered;
        if (request.Order == CommandOrder.Exclusive) return StartRule.Exclusive;
        if (request.Order == CommandOrder.Waiting) return StartRule.Waiting;
        if (MayOvertake(request)) return StartRule.Unordered;
        if (request.Order == CommandOrder.Concurrent) return StartRule.Concurrent;
        if (MayBePipelined(request)) return StartRule.Pipelined;
        return request.Call is null ? StartRule.Exclusive : StartRule.AloneAmongMutations;
    }

    private static bool MayOvertake(Request request) => request.Call is not null && (request.IsInAnyOrder || request.Command is not MutationCommand);

    private static bool MayBePipelined(Request request) =>
        request is { Order: CommandOrder.Pipelined } or { Order: CommandOrder.ChecksJoinToken, Command: MutationCommand { ShowsJoinToken: false } };
}
