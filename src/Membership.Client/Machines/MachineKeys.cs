using Membership.Protocol.Signing;

namespace Membership.Client;

/// <summary>A machine's key, and during a rotation the next one. Thread-safe.</summary>
/// <param name="current">The key.</param>
/// <param name="folder">The folder that stores the keys; null if the application owns the only one.</param>
internal sealed class MachineKeys(NodeKey current, MachineFolder? folder) : IDisposable
{
    private readonly Lock _sync = new();
    private volatile NodeKey _current = current;
    private volatile NodeKey? _next;
    private NodeKey? _former;

    /// <summary>The key that signs requests.</summary>
    public NodeKey Current => _current;

    /// <summary>The key of an unfinished rotation, which the registry may already have; null for none.</summary>
    public NodeKey? Next { get => _next; init => _next = value; }

    /// <summary>Returns the next key. A new one is on the disk before any host hears of it.</summary>
    /// <exception cref="InvalidOperationException">The client has no folder.</exception>
    public NodeKey Prepare()
    {
        if (folder is null) throw new InvalidOperationException("To rotate its key safely, the client must store it. Pass a folder to its constructor.");
        lock (_sync) return _next ??= folder.CreateNextKey();
    }

    /// <summary>Signs with the next key from now on, because a host has accepted it.</summary>
    public void Adopt(NodeKey next)
    {
        lock (_sync)
        {
            if (_next != next || _current == next) return;

            // A request may still be signing with the replaced key.
            _former?.Dispose();
            (_former, _current) = (_current, next);
        }
    }

    /// <summary>Replaces the stored key with the adopted one.</summary>
    public void Commit(NodeKey next)
    {
        lock (_sync)
        {
            if (_next != next) return;
            folder!.PromoteNextKey(next.PublicKey);
            _next = null;
        }
    }

    public void Dispose()
    {
        if (folder is null) return;
        foreach (var key in new[] { _former, _current, _next }) key?.Dispose();
    }
}
