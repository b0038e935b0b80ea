namespace Membership.Tests.Model;

/// <summary>Assigns request ids to mutations: usually the next sequence of a client, sometimes a key, a retry, a reused id or a settled one.</summary>
internal sealed class RequestGenerator(Chance chance)
{
    private readonly Dictionary<(ModelSessionOwner Owner, ulong Client), ulong> _sequences = [];
    private readonly List<Proposal> _sent = [];
    private ulong _content;

    /// <summary>Creates the request of a mutation.</summary>
    /// <param name="time">Cluster time when the request is applied, Unix ms.</param>
    public Proposal Next(Actor actor, Mutation mutation, long time)
    {
        if (_sent.Count > 0 && chance.Percent(6)) return Retry(chance.Pick(_sent), time);
        if (chance.Percent(12))
            return Send(new(RequestId.ForKey($"key {chance.Between(1, 30)}"), new(0, ++_content), actor, mutation) { IssuedAt = IssuedAt(actor, time) });

        var client = (ulong)(chance.Percent(70) ? 1 : chance.Between(2, 5));
        var owner = ModelSessionOwner.Of(actor, client);
        var last = _sequences.GetValueOrDefault((owner, client));
        var sequence = chance.Between(0, 99) switch
        {
            < 4 => last - Math.Min(last, (ulong)chance.Between(0, 3)),
            < 8 => last + 3,
            _ => last + 1,
        };
        _sequences[(owner, client)] = Math.Max(last, sequence);
        return Send(new(new(client, sequence), new(0, ++_content), actor, mutation)
        {
            Settled = Settled(sequence),
            IssuedAt = IssuedAt(actor, time),
        });
    }

    /// <summary>A repetition with an idempotency key may have another time.</summary>
    private Proposal Retry(Proposal first, long time) =>
        first.RequestId.Sequence == ulong.MaxValue && chance.Percent(50) ? first with { IssuedAt = IssuedAt(first.Actor, time) } : first;

    private Proposal Send(Proposal proposal)
    {
        _sent.Add(proposal);
        if (_sent.Count > 40) _sent.RemoveAt(0);
        return proposal;
    }

    private ulong? Settled(ulong sequence) => chance.Between(0, 99) switch
    {
        < 30 => null,
        < 31 => sequence + (ulong)chance.Between(0, 1),
        _ when sequence == 0 => null,
        < 75 => sequence - 1,
        _ => sequence - Math.Min(sequence, (ulong)chance.Between(1, 4)),
    };

    /// <summary>Nodes and keys usually sign their requests. Tokens never do.</summary>
    private long? IssuedAt(Actor actor, long time)
    {
        if (actor.Kind is not (ActorKind.Node or ActorKind.Key) || chance.Percent(25)) return null;
        return time / 1000 + chance.Between(0, 99) switch
        {
            < 60 => -chance.Between(0, 3),
            < 90 => -chance.Between(4, 40),
            < 92 => -120,
            < 94 => -121,
            < 96 => 60,
            < 97 => 61,
            < 98 => 66,
            _ => -chance.Between(41, 130),
        };
    }
}
