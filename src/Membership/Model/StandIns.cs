namespace Membership;

/// <summary>The highest node ids stand for the nodes that steps of a transaction register.</summary>
/// <remarks>
/// The lowest ten bits are the index of the step. The bits above them are the tag of a client's transaction, by which the client recognizes a stand-in of
/// another transaction. Mutations contain only stand-ins with the tag 0.
/// </remarks>
internal static class StandIns
{
    /// <summary>The highest tag.</summary>
    public const int TagMax = (1 << 14) - 1;

    private const int StepBits = 10;
    private const uint FirstUntagged = uint.MaxValue << StepBits;

    public static NodeId Of(int step, int tag) => new(FirstUntagged - ((uint)tag << StepBits) + (uint)step);

    /// <summary>Returns the step and the tag of a stand-in; null for the id of a node.</summary>
    public static (int Step, int Tag)? Read(NodeId node)
    {
        var (step, tag) = ((int)(node.Number & ~FirstUntagged), (int)(~node.Number >> StepBits));
        return tag <= TagMax && step < Limits.Production.TransactionStepsMax ? (step, tag) : null;
    }
}
