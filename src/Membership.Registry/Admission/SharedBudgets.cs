using System.Net;
using Membership.Registry.Wire;
using Membership.Replication;

namespace Membership.Registry.Admission;

/// <summary>
/// Holds the budgets that all entry points of a registry share. They follow the first options that the host gives, and the defaults until then.
/// </summary>
/// <remarks>The budgets are created at their first use, so that a host without remote callers does not charge each entry. Thread-safe.</remarks>
internal sealed class SharedBudgets(MembershipReplica replica, TimeProvider time, LimitReached report)
{
    private readonly Lock _sync = new();
    private WireOptions? _options;
    private volatile Budgets? _budgets;

    public Budgets Value => _budgets ?? Create(time);

    /// <summary>Sets the options, unless other ones are set already. Returns true when the given ones are in force.</summary>
    public bool TryUse(WireOptions options)
    {
        lock (_sync)
        {
            if (_options is not null) return _options == options;
            _options = options;
            _budgets?.Dispose();
            _budgets = null;
            return true;
        }
    }

    /// <summary>Returns the budgets for a port. Null for a further port with other options, which needs budgets of its own.</summary>
    public Budgets? ShareWith(WireOptions options, TimeProvider clock) => TryUse(options) ? Create(clock) : null;

    private Budgets Create(TimeProvider clock)
    {
        lock (_sync) return _budgets ??= new(_options ?? new() { EndPoint = new(IPAddress.Loopback, 0) }, clock, replica, report);
    }
}
