using Membership.Web.Http;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;

namespace Membership.Registry.Tests.Limiting;

public sealed class HttpConnectionStateTests
{
    [Fact]
    public async Task Two_simultaneous_first_requests_count_on_the_same_connection()
    {
        using var connection = new LazyItems();

        var states = await Task.WhenAll(BeginAsync(), BeginAsync());

        Assert.Same(states[0], states[1]);

        Task<HttpConnectionState> BeginAsync()
        {
            var context = new DefaultHttpContext();
            context.Features.Set<IConnectionItemsFeature>(connection);
            return Task.Factory.StartNew(() => HttpConnectionState.Of(context), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
    }

    // Creates its dictionary without a lock, as Kestrel does. The first caller waits a moment for a second one.
    private sealed class LazyItems : IConnectionItemsFeature, IDisposable
    {
        private readonly Barrier _both = new(2);

        public IDictionary<object, object?> Items
        {
            get
            {
                if (field is { } items) return items;
                _both.SignalAndWait(TimeSpan.FromMilliseconds(200));
                return field = new Dictionary<object, object?>();
            }

            set;
        }

        public void Dispose() => _both.Dispose();
    }
}
