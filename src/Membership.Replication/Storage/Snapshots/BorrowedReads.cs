using Membership.State;

namespace Membership.Replication.Storage;

/// <summary>Reads a state for the duration of a task.</summary>
internal static class BorrowedReads
{
    /// <summary>Entries copy what they change only until the task completes. After <see cref="MembershipStore.Current"/>, they would keep copying.</summary>
    public static async Task<T> ReadAsync<T>(this MembershipStore store, Func<MembershipState, Task<T>> read)
    {
        var state = store.Borrow();
        try
        {
            return await read(state).ConfigureAwait(false);
        }
        finally
        {
            state.Return();
        }
    }
}
