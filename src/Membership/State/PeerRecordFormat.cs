using System.Collections.Immutable;
using Membership.Serialization;

namespace Membership.State;

/// <summary>The canonical form of peer rules, suspensions and the histories of pools. See <see cref="RecordFormat"/>.</summary>
internal static class PeerRecordFormat
{
    public static void Write(ref FieldWriter w, PeerRules rules)
    {
        w.WriteArrayHeader(rules.Pairs.Length);
        foreach (var pair in rules.Pairs)
        {
            w.WriteArrayHeader(2);
            w.Write(pair.First);
            w.Write(pair.Second);
        }
    }

    public static PeerRules ReadRules(ref FieldReader r)
    {
        var pairs = new TagPair[r.ReadArrayHeader(PeerRules.PairsMax)];
        for (var i = 0; i < pairs.Length; i++)
        {
            r.ReadArrayHeaderOf(2);
            pairs[i] = new(r.ReadText(), r.ReadText());
        }

        return new(pairs);
    }

    public static void WriteSuspension(ref FieldWriter w, NodeNetworkKey key)
    {
        w.WriteArrayHeader(2);
        w.Write(key.Node);
        w.Write(key.Network);
    }

    public static NodeNetworkKey ReadSuspension(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(2);
        return new(r.ReadNodeId(), r.ReadNetworkId());
    }

    public static void Write(ref FieldWriter w, PoolKey pool, PoolHistory history)
    {
        w.WriteArrayHeader(4);
        w.Write(pool.Network);
        w.Write(pool.Name);
        w.Write(history.Last);
        w.WriteArrayHeader(history.Released.Length);
        foreach (var number in history.Released) w.Write(number);
    }

    public static (PoolKey Pool, PoolHistory History) ReadPool(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(4);
        var pool = new PoolKey(r.ReadNetworkId(), r.ReadText());
        var last = r.ReadUInt32();
        var released = ImmutableArray.CreateBuilder<uint>(r.ReadArrayHeader(PoolHistory.ReleasedMax));
        while (released.Count < released.Capacity) released.Add(r.ReadUInt32());
        return (pool, new(last, released.MoveToImmutable()));
    }
}
