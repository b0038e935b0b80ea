using System.Buffers;
using System.Collections.Immutable;
using System.ComponentModel;
using System.Runtime.CompilerServices;
using Membership.Mutations;
using Membership.Serialization;

namespace Membership;

/// <summary>A step of <see cref="RunTransaction"/>. A mutation converts to a step.</summary>
/// <param name="Mutation">The change. It can name a new node by <see cref="NodeOf"/>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TransactionStep(Mutation Mutation)
{
    /// <summary>The network to write into a mutation that has <see cref="NetworkFrom"/>.</summary>
    public static NetworkId NewNetwork => new(ushort.MaxValue);

    /// <summary>The index of an earlier step that creates a network. The new network replaces the one in the mutation. Null for no replacement.</summary>
    public int? NetworkFrom { get; init; }

    /// <summary>The existing network that the step names; null when it names none.</summary>
    internal NetworkId? Network => NetworkFrom is null ? Mutation.Subject.Network : null;

    /// <summary>Returns an id that stands for the node of an earlier step, which is a <see cref="RegisterNode"/> or an <see cref="EnrolNode"/>.</summary>
    /// <remarks>The id is not the node's number, and has a meaning only in later steps of the same transaction.</remarks>
    /// <param name="step">The index of that step, from 0.</param>
    public static NodeId NodeOf(int step)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)step, (uint)Limits.Production.TransactionStepsMax, nameof(step));
        return StandIns.Of(step, tag: 0);
    }

    /// <summary>Returns the step with this mutation.</summary>
    public static implicit operator TransactionStep(Mutation mutation) => new(mutation);

    /// <summary>Returns the index of the step for which an id stands; null for an ordinary id.</summary>
    internal static int? StepOf(NodeId node) => StandIns.Read(node) is (var step, 0) ? step : null;

    // For the lack of inlining here and in Read, see RunTransaction.ApplyStep.
    [MethodImpl(MethodImplOptions.NoInlining)]
    internal void Write(ref FieldWriter w)
    {
        w.WriteArrayHeader(3);
        w.Write((byte)Mutation.Kind);
        w.WriteIndex(NetworkFrom);
        Mutation.WriteFields(ref w);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    internal static TransactionStep Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(3);
        var (kind, networkFrom) = ((MutationKind)r.ReadByte(), r.ReadIndex());
        if (kind == MutationKind.RunTransaction) throw new FormatViolationException("a transaction within a transaction");
        return new(MutationTable.Read(kind, ref r)) { NetworkFrom = networkFrom };
    }
}

/// <summary>The results of the steps that a transaction has applied so far. Later steps take the ids of new nodes and networks from them.</summary>
internal sealed class EarlierSteps(ImmutableArray<TransactionStep> steps) : IIdSubstitution
{
    private readonly ImmutableArray<MutationResults>.Builder _results = ImmutableArray.CreateBuilder<MutationResults>(steps.Length);
    private ArrayBufferWriter<byte>? _fields;
    private bool _hasNewNodes;
    private int? _networkFrom;

    public void Add(in MutationResults results)
    {
        _hasNewNodes |= steps[_results.Count].Mutation.RegisteredKey is not null;
        _results.Add(results);
    }

    public ImmutableArray<MutationResults> TakeResults() => _results.MoveToImmutable();

    /// <summary>Returns the mutation of a step with its real ids. The fields are encoded and decoded again, so no mutation needs code for this.</summary>
    public Mutation Resolve(TransactionStep step)
    {
        if (!_hasNewNodes && step.NetworkFrom is null) return step.Mutation;

        _networkFrom = step.NetworkFrom;
        (_fields ??= new()).ResetWrittenCount();
        var w = new FieldWriter(_fields);
        step.Mutation.WriteFields(ref w);
        w.Flush();
        var r = new FieldReader(_fields.WrittenMemory) { Ids = this };
        return MutationTable.Read(step.Mutation.Kind, ref r);
    }

    public NetworkId Replace(NetworkId network) => _networkFrom is { } from ? _results[from].Network : network;

    public NodeId Replace(NodeId node) =>
        TransactionStep.StepOf(node) is { } from && from < _results.Count && steps[from].Mutation.RegisteredKey is not null ? _results[from].Node : node;
}
