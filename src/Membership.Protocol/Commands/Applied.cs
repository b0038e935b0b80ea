using Membership.Events;
using Membership.Protocol.Requests;
using Membership.Protocol.Tokens;

namespace Membership.Protocol.Commands;

/// <summary>A successful mutation, from which its answer is made.</summary>
internal sealed record Applied<T>(T Mutation, Effects Effects)
{
    public MutationResults Results => Effects.Results;
}

/// <summary>The effects of a mutation.</summary>
/// <param name="Results">The results in its outcome.</param>
/// <param name="Network">The network whose documents the answer shows; null when it shows none, or when the caller has no right to see them.</param>
internal readonly record struct Effects(MutationResults Results, NetworkVersion? Network)
{
    /// <summary>The join keys that the request has created; null when the answer shows no secret.</summary>
    public JoinKeySecrets? JoinKeys { get; init; }

    /// <summary>The steps of a transaction; null for another mutation.</summary>
    public IReadOnlyList<AppliedStep>? Steps { get; init; }

    /// <summary>The events of a dry run; otherwise null.</summary>
    public IReadOnlyList<AppliedEvent>? Events { get; init; }

    /// <summary>The admitted members that are suspended; null for none.</summary>
    public SuspendedAdmissions? Suspended { get; init; }

    public bool IsSuspended(NodeAddress member) => Suspended?.Contains(member) is true;

    public bool AwaitsApproval(NodeAddress member) => Suspended?.AwaitsApproval(member) is true;
}

/// <summary>A step of a successful transaction. Its mutation has the ids that earlier steps have created.</summary>
internal sealed record AppliedStep(MutationCommand Command, Mutation Mutation, Effects Effects);
