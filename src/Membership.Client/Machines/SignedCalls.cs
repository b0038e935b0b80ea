using Membership.Protocol.Signing;

namespace Membership.Client;

/// <summary>Sends a machine's requests with whichever of its keys the registry has. Thread-safe.</summary>
internal sealed class SignedCalls(MachineKeys keys, HostRoutes routes, Watched<MachineStage> stage, CancellationToken stop)
{
    /// <summary>Sends a request. If a rotation has replaced the key, even one whose response was lost, it sends the request again with the new key.</summary>
    public async Task SendAsync(Func<NodeKey, Task> send)
    {
        while (true)
        {
            var key = keys.Current;
            try
            {
                await send(key).ConfigureAwait(false);
                return;
            }
            catch (MembershipRequestException e) when (e.Means(Meaning.UnknownSigner) || e.Code is Code.KeyInUse)
            {
                if (!await IsReplacedAsync(key).ConfigureAwait(false)) throw;
            }
        }
    }

    /// <summary>Sends a request of the node, and ends its access if the registry knows none of its keys.</summary>
    public async Task SendAsNodeAsync(MachineStage sender, Func<Signer, Task> send)
    {
        try
        {
            await SendAsync(key => send(new(key, sender.State))).ConfigureAwait(false);
        }
        catch (MembershipRequestException e) when (e.Means(Meaning.UnknownSigner))
        {
            UpdateFor(sender, now => now.Rejected(e));
            throw;
        }
    }

    /// <summary>Changes the stage, unless the machine has lost its access since it sent a request.</summary>
    public void UpdateFor(MachineStage sender, Func<MachineStage, MachineStage> change) =>
        stage.Update(now => now.Period == sender.Period ? change(now) : now);

    // Adopts the next key only if the registry knows it. A removal blocks the old key, so a removed machine could otherwise enrol with the new one.
    private async Task<bool> IsReplacedAsync(NodeKey rejected)
    {
        if (keys.Next is not { } next || next == rejected || keys.Current != rejected) return keys.Current != rejected;
        try
        {
            await routes.RenewAsync(new(next, stage.Value.State), stop).ConfigureAwait(false);
            keys.Adopt(next);
            return true;
        }
        catch (MembershipRequestException e) when (e.Means(Meaning.UnknownSigner))
        {
            return keys.Current != rejected;
        }
    }
}
