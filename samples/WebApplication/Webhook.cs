using System.Text.Json.Serialization.Metadata;
using Membership;

namespace SmallRegistry;

internal sealed record PostedEvent(string Id, string Action, IReadOnlyDictionary<string, object> Attributes);

internal sealed record PostedGap(string Action, ulong FromRevision, ulong ToRevision);

/// <summary>Posts each event to the address in the setting <c>Webhook</c>. After an error, the library calls the method again.</summary>
internal sealed class Webhook(HttpClient http, IConfiguration settings) : ISubscriber
{
    public Task HandleAsync(Delivery delivery, CancellationToken cancel) =>
        PostAsync(new(delivery.Id, delivery.Event.Action, delivery.Event.ReadAttributes()), AppJson.Default.PostedEvent, cancel);

    public Task HandleGapAsync(DeliveryGap gap, CancellationToken cancel) =>
        PostAsync(new("gap", gap.FromRevision, gap.State.Revision), AppJson.Default.PostedGap, cancel);

    private async Task PostAsync<T>(T body, JsonTypeInfo<T> type, CancellationToken cancel)
    {
        using var answer = await http.PostAsJsonAsync(settings["Webhook"], body, type, cancel);
        answer.EnsureSuccessStatusCode();
    }
}
