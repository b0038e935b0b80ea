using Membership.Protocol.Requests;

namespace Membership.Registry.Admission;

/// <summary>What a request is charged at the <see cref="Gate"/>. The state machine reports its work and trail records afterwards.</summary>
/// <remarks>Source: "Rate limits" in reference/limits.md.</remarks>
internal readonly record struct Cost
{
    /// <summary>The units of <see cref="Budgets.Changes"/>.</summary>
    public int Changes { get; init; }

    /// <summary>True when <see cref="Budgets.Renewals"/> pays for the change.</summary>
    public bool Renews { get; init; }

    /// <summary>True when the source pays for a new node.</summary>
    public bool Registers { get; init; }

    /// <summary>True when the source pays for an enrolment. It gets the cost back if the join key is wrong.</summary>
    public bool Enrols { get; init; }

    /// <summary>True when the node pays for an attempt with a join token or a join key.</summary>
    public bool Guesses { get; init; }

    /// <summary>True when the caller must have paid for its earlier work and records.</summary>
    public bool Works { get; init; }

    /// <summary>True when the caller's earlier transactions must have ended. A rejected one could otherwise repeat its work before it is charged.</summary>
    public bool IsTransaction { get; init; }

    /// <summary>The cost of a signed request at a route of the host.</summary>
    public static Cost OfRoute => new() { Changes = 1 };

    /// <summary>The cost of an enrolment for the machine, at every entry point.</summary>
    public static Cost OfEnrolment => new() { Enrols = true, Guesses = true };

    /// <summary>Returns the cost of a mutation or a dry run. Anyone can replay a legacy signature, so the node's work budget does not apply to it.</summary>
    public static Cost Of(MutationCommand command, Actor caller, bool isLegacy) => (caller.Kind, command.Mutation) switch
    {
        (ActorKind.Node, RenewNode { IsAnnotated: false }) => new() { Changes = 1, Renews = true },
        (ActorKind.Node, var mutation) => new()
        {
            Changes = Math.Max(1, command.Steps.Count), Guesses = command.ShowsJoinToken, Works = !isLegacy, IsTransaction = mutation is RunTransaction,
        },
        (ActorKind.NetworkAdmin, var mutation) => new() { Works = true, IsTransaction = mutation is RunTransaction },

        // The join key limits the new nodes. Many machines may share an address, so the limit of registrations would be too low.
        (ActorKind.Key, _) => command.Enrols ? OfEnrolment : new() { Registers = true },
        _ => default,
    };

    /// <summary>Returns the units of <see cref="Budgets.Refusals"/> for a response: 0 unless its code counts against the sender.</summary>
    public static int OfAnswer(Code code, Request? request, int bytes) =>
        code.Row().IsCharged ? Math.Max(1, (request?.Command as MutationCommand)?.Steps.Count ?? 0) + (bytes >> 10) : 0;

    /// <summary>Returns the units of <see cref="Budgets.Refusals"/> for a request that exceeds the memory budget, whose bytes must be discarded.</summary>
    public static int OfDiscarded(int bytes) => 1 + (bytes >> 10);
}
