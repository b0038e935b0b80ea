using Membership;

namespace SmallRegistry;

/// <summary>Posts each event to the address in the setting <c>Webhook</c>. After an error, the library calls the method again.</summary>
internal sealed class Webhook(HttpClient http, IConfiguration settings) : ISubscriber
{
    public Task HandleAsync(Delivery delivery, CancellationToken cancel) =>
        PostAsync(new { delivery.Id, delivery.Event.Action, Attributes = delivery.Event.ReadAttributes() }, cancel);

    public Task HandleGapAsync(DeliveryGap gap, CancellationToken cancel) =>
        PostAsync(new { Action = "gap", gap.FromRevision, ToRevision = gap.State.Revision }, cancel);

    private async Task PostAsync(object body, CancellationToken cancel)
    {
        using var answer = await http.PostAsJsonAsync(settings["Webhook"], body, cancel);
        answer.EnsureSuccessStatusCode();
    }
}
