using Membership.Protocol.Signing;

namespace Membership.Client;

/// <summary>A machine's keys: the one that signs, the next one during a rotation, and the former ones that a restore can revive. Thread-safe.</summary>
internal sealed class MachineKeys : IDisposable
{
    private const int FormerMax = 32;

    private readonly Lock _sync = new();
    private readonly KeyStore? _store;
    private readonly List<StoredKey> _former = [];

    // The keys in node.key and node.key.next.
    private StoredKey? _stored;
    private StoredKey? _pending;
    private volatile NodeKey _current;
    private volatile NodeKey? _next;
    private volatile int _switches;
    private bool _isLoaded;

    /// <summary>Uses a key that the application owns, and that cannot be rotated.</summary>
    public MachineKeys(NodeKey key) => _current = key;

    public MachineKeys(KeyStore store)
    {
        (_store, _stored) = (store, store.Open());
        _current = _stored.Key;
    }

    /// <summary>Increases whenever <see cref="Current"/> changes, which can be back to the same key.</summary>
    public int Switches => _switches;

    /// <summary>The key that signs requests.</summary>
    public NodeKey Current => _current;

    /// <summary>The key of an unfinished rotation, which the registry may already have; null for none.</summary>
    public NodeKey? Next => _next;

    /// <summary>False when the machine has certainly never finished a rotation.</summary>
    public bool MayHaveFormer => _former.Count > 0 || (_store is not null && !_isLoaded);

    /// <summary>Reads the next and the former keys, unless that has succeeded before.</summary>
    /// <exception cref="IOException">The disk has failed.</exception>
    public void Load()
    {
        lock (_sync)
        {
            if (_isLoaded || _store is null) return;
            _pending ??= _store.ReadNext();
            _next ??= _pending?.Key;
            _former.AddRange(_store.ReadFormer().ExceptBy([.. _former.Select(static key => key.Key.PublicKey)], static key => key.Key.PublicKey));
            _isLoaded = true;
        }
    }

    /// <summary>Returns the other keys that a registry may have, the newest first. Only a restored cluster can have one that another has replaced.</summary>
    /// <param name="cluster">The registry's cluster; null to omit the former keys.</param>
    public NodeKey[] FindOthers(string? cluster)
    {
        try
        {
            Load();
        }
        catch (Exception e) when (MachineFiles.IsFailure(e))
        {
            // The start has reported it, and the next search tries again.
        }

        lock (_sync)
        {
            var former = _former.Where(key => cluster is not null && key.RetiredIn != cluster);
            return [.. former.Prepend(_stored).Prepend(_pending).Select(static key => key?.Key).OfType<NodeKey>().Where(key => key != _current)];
        }
    }

    /// <summary>Returns the next key. It is on the disk, and known to be able to replace the stored one, before any host hears of it.</summary>
    /// <exception cref="InvalidOperationException">The client has no folder.</exception>
    /// <exception cref="IOException">The stored key cannot be replaced.</exception>
    public NodeKey Prepare()
    {
        if (_store is null) throw new InvalidOperationException("To rotate its key safely, the client must store it. Pass a folder to its constructor.");
        lock (_sync)
        {
            Load();
            _store.ProveReplaceable();
            return _next = (_pending ??= _store.CreateNext()).Key;
        }
    }

    /// <summary>Proves again that a key from an earlier run can replace the stored one. A rotation back to the stored key needs no disk.</summary>
    /// <exception cref="IOException">It cannot.</exception>
    public void Verify(NodeKey next)
    {
        lock (_sync)
        {
            if (next == _pending?.Key) _store!.ProveReplaceable();
        }
    }

    /// <summary>Signs with another of the keys, because a host has accepted it. Unless that is the newest, the machine must then rotate again.</summary>
    /// <param name="rejected">The key that it replaces. If another request has replaced that one meanwhile, nothing happens.</param>
    /// <param name="accepted">The key.</param>
    /// <param name="cluster">The host's cluster.</param>
    public void Switch(NodeKey rejected, NodeKey accepted, string cluster)
    {
        lock (_sync)
        {
            if (_current != rejected) return;
            _current = accepted;
            _switches++;
            _next = _pending?.Key ?? (accepted == _stored!.Key ? null : _stored.Key);
            if (accepted != _pending?.Key || _former.Exists(key => key.Key.PublicKey == _stored!.Key.PublicKey)) return;

            _former.Insert(0, _stored! with { RetiredIn = cluster });
            if (_former.Count <= FormerMax) return;
            _former[^1].Dispose();
            _former.RemoveAt(_former.Count - 1);
        }
    }

    /// <summary>Stores the next key as the current one, if a host has accepted it.</summary>
    public void Commit()
    {
        lock (_sync)
        {
            if (_current != _pending?.Key) return;
            Load();
            _store!.Promote(_current.PublicKey, _former);
            (_stored, _pending, _next) = (_pending, null, null);
        }
    }

    public void Dispose()
    {
        foreach (var key in _former.Append(_stored).Append(_pending)) key?.Dispose();
    }
}
