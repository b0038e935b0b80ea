using System.IO.Hashing;
using Membership.Queries;

namespace Membership.Registry.Handling;

/// <summary>Remembers, as hashes, what one stream of a host has told its machine about itself. Not thread-safe.</summary>
/// <param name="renderSelf">Runs the host's function for the node itself. An empty array means no result.</param>
internal sealed class SentRecord(Func<Peer, byte[]>? renderSelf)
{
    private ulong? _stamp;
    private ulong? _machine;
    private ulong? _self;

    /// <summary>Adds the parts of the record that the machine lacks. It runs the host's code, so call it outside the read of the state.</summary>
    public PeerPage AddTo(PeerPage page, OwnRecord own)
    {
        // An agent may start a new list from nothing.
        if (page.IsReset) (_stamp, _machine, _self) = (null, null, null);
        var stamp = own.Stamp();
        if (stamp == _stamp) return page;
        _stamp = stamp;

        var machine = MachineJsonWriter.Write(own);
        var self = renderSelf?.Invoke(own.Self) ?? [];
        var (isMachineNew, isSelfNew) = (Replace(ref _machine, machine), Replace(ref _self, self));
        if (!isMachineNew && !isSelfNew) return page;

        // The field "machine" without the field "self" says that the host has no JSON for the node.
        var sendsMachine = isMachineNew || self.Length == 0;
        return page with { Machine = sendsMachine ? machine : null, Self = new(own.Self) { Text = self }, IsEmpty = false };
    }

    private static bool Replace(ref ulong? sent, byte[] text)
    {
        var former = sent;
        sent = XxHash64.HashToUInt64(text);
        return sent != former;
    }
}
