using Membership.Protocol.Commands;
using Membership.Protocol.Requests;

namespace Membership.Registry.Wire;

/// <summary>Determines when a request may start, relative to the other requests of its connection.</summary>
internal enum RequestOrder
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

/// <summary>Chooses the order of a request by the <see cref="CommandOrder"/> of its command.</summary>
internal static class RequestOrders
{
    public static RequestOrder Of(in ReadRequest read)
    {
        if (read.Request is not { } request) return read.Call is null || read.EndsConnection ? RequestOrder.Exclusive : RequestOrder.Unordered;
        var order = request.Order;
        if (order == CommandOrder.Exclusive) return RequestOrder.Exclusive;
        if (order == CommandOrder.Waiting) return RequestOrder.Waiting;
        if (request.Call is not null && (request.IsInAnyOrder || request.Command is not MutationCommand)) return RequestOrder.Unordered;
        if (order == CommandOrder.Concurrent) return RequestOrder.Concurrent;
        var isPipelined = order == CommandOrder.Pipelined
            || (order == CommandOrder.ChecksJoinToken && request.Command is MutationCommand { ShowsJoinToken: false });
        return isPipelined ? RequestOrder.Pipelined : request.Call is null ? RequestOrder.Exclusive : RequestOrder.AloneAmongMutations;
    }
}
