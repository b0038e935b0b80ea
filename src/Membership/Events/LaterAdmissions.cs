using System.Collections.Immutable;

namespace Membership.Events;

/// <summary>The nodes that join a network, and the networks that become open, after an event and within its revision.</summary>
/// <remarks>
/// All events of a transaction have one revision. So only their order shows which of them happened before a viewer could see the network. The value follows
/// from the neighbours of an event and is not part of its content, so all values are equal.
/// </remarks>
internal readonly struct LaterAdmissions : IEquatable<LaterAdmissions>
{
    private readonly ReadOnlyMemory<ulong> _admissions;

    private LaterAdmissions(ReadOnlyMemory<ulong> admissions) => _admissions = admissions;

    public bool IsEmpty => _admissions.IsEmpty;

    /// <summary>Sets <see cref="AppliedEvent.Later"/> of the events from <paramref name="start"/> to before <paramref name="end"/>, which have one revision.</summary>
    public static void Mark(ImmutableArray<AppliedEvent>.Builder events, int start, int end)
    {
        // The array is filled from its end, so the events share it.
        ulong[]? admissions = null;
        var first = 0;
        for (var i = end - 1; i > start; i--)
        {
            if (AdmissionOf(events[i].Event) is { } admission)
            {
                admissions ??= new ulong[first = i - start];
                admissions[--first] = admission;
            }

            if (admissions is not null) events[i - 1].Later = new(admissions.AsMemory(first));
        }
    }

    /// <summary>Returns true when the node joins the network later. Node 0 asks whether the network becomes open later.</summary>
    public bool Include(NetworkId network, NodeId node) => _admissions.Span.Contains(KeyOf(network, node));

    public bool Equals(LaterAdmissions other) => true;

    public override bool Equals(object? obj) => obj is LaterAdmissions;

    public override int GetHashCode() => 0;

    private static ulong? AdmissionOf(Event happened) => happened switch
    {
        NetworkJoined joined => KeyOf(joined.Network, joined.Node),
        NetworkJoinRuleChanged { NewRule: JoinRule.Open } opened => KeyOf(opened.Network, NodeId.Nobody),
        _ => null,
    };

    private static ulong KeyOf(NetworkId network, NodeId node) => ((ulong)network.Value << 32) | node.Number;
}
