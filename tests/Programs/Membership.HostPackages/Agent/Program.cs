using Membership.Client;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;

// Enrols, and then calls the host's hub with the MessagePack protocol. Takes the host's URL and a join key.
using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(50));
await using var machine = new MachineClient("agent", new() { Hosts = [new(args[0])], JoinKey = args[1] });
var state = await machine.ReadChangesAsync(timeout.Token).FirstAsync(state => state.IsCurrent);

await using var hub = new HubConnectionBuilder().WithUrl($"{args[0]}hub").AddMessagePackProtocol().Build();
var news = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
hub.On<string>("news", news.SetResult);
await hub.StartAsync(timeout.Token);
await hub.InvokeAsync("Broadcast", $"{state.Status}", timeout.Token);
return await news.Task.WaitAsync(timeout.Token) == "Member" ? 0 : 1;
