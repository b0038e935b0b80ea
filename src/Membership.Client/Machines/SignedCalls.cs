using Membership.Protocol.Signing;

namespace Membership.Client;

/// <summary>Sends a machine's requests with whichever of its keys the registry has. Thread-safe.</summary>
internal sealed class SignedCalls(MachineKeys keys, HostRoutes routes, Watched<MachineStage> stage, CancellationToken stop)
{
    // The cluster that has rejected all former keys. It is empty until a host has named one.
    private volatile string _searched = "";

    /// <summary>Sends a request. If a rotation has replaced the key, even one whose response was lost, it sends the request again with the new key.</summary>
    /// <remarks>If a restore has revived a former key, it uses that one, and begins the rotation again.</remarks>
    public async Task SendAsync(Func<NodeKey, Task> send)
    {
        while (true)
        {
            var (switches, key) = (keys.Switches, keys.Current);
            try
            {
                await send(key).ConfigureAwait(false);
                return;
            }
            catch (MembershipRequestException e) when (e.Means(Meaning.UnknownSigner) || e.Code is Code.KeyInUse)
            {
                if (!await FindOtherKeyAsync(key, switches).ConfigureAwait(false)) throw;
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

    /// <summary>Finds a key that a restore has revived, before an enrolment would make the machine a new node.</summary>
    public async Task FindFormerKeyAsync()
    {
        var (switches, key) = (keys.Switches, keys.Current);
        if (keys.MayHaveFormer && !await IsKnownAsync(key).ConfigureAwait(false)) await FindOtherKeyAsync(key, switches).ConfigureAwait(false);
    }

    // Adopts the next key only if the registry knows it. A removal blocks the old key, so a removed machine could otherwise enrol with the new one.
    private async Task<bool> FindOtherKeyAsync(NodeKey rejected, int switches)
    {
        var cluster = routes.Cluster;
        var others = keys.FindOthers(cluster == _searched ? null : cluster);
        foreach (var other in others.TakeWhile(_ => keys.Switches == switches))
        {
            if (await IsKnownAsync(other).ConfigureAwait(false) && keys.Switches == switches) keys.Switch(rejected, other, routes.Cluster);
        }

        if (keys.Switches == switches && others is not []) _searched = cluster;
        stage.Update(now => keys.Next is { } next && next != now.NextKey ? now with { NextKey = next } : now);
        return keys.Switches != switches;
    }

    private async Task<bool> IsKnownAsync(NodeKey key)
    {
        try
        {
            await routes.RenewAsync(new(key, stage.Value.State), stop).ConfigureAwait(false);
            return true;
        }
        catch (MembershipRequestException e) when (e.Means(Meaning.UnknownSigner))
        {
            return false;
        }
    }
}
