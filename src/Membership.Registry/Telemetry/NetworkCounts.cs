namespace Membership.Registry.Telemetry;

/// <summary>A counter for each network. The counters lie in pages by id, because a hash table would take a fortieth of a stale read.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class NetworkCounts
{
    private const int PageSize = 256;

    private readonly long[]?[] _pages = new long[]?[(ushort.MaxValue + 1) / PageSize];

    public long this[NetworkId network] => Volatile.Read(ref _pages[network.Value / PageSize]) is null ? 0 : Interlocked.Read(ref CounterOf(network));

    public void Increment(NetworkId network) => Interlocked.Increment(ref CounterOf(network));

    public void Forget(NetworkId network) => Interlocked.Exchange(ref CounterOf(network), 0);

    /// <summary>Returns the networks whose counter is not 0.</summary>
    public IEnumerable<NetworkId> Counted() => Enumerable.Range(0, _pages.Length).Where(page => _pages[page] is not null)
        .SelectMany(page => Enumerable.Range(page * PageSize, PageSize)).Select(id => new NetworkId((ushort)id)).Where(network => this[network] > 0);

    private ref long CounterOf(NetworkId network) => ref (_pages[network.Value / PageSize] ?? AddPage(network.Value / PageSize))[network.Value % PageSize];

    private long[] AddPage(int page) => Interlocked.CompareExchange(ref _pages[page], new long[PageSize], null) ?? _pages[page]!;
}
