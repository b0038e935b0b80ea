using Grpc.Core;
using Microsoft.AspNetCore.SignalR;
using Microsoft.EntityFrameworkCore;

namespace HostPackages;

internal sealed class EchoHub : Hub
{
    // A broadcast goes through Redis, even to the clients of the same instance.
    public Task Broadcast(string text) => Clients.All.SendAsync("news", text);
}

internal sealed class EchoService : Echo.EchoBase
{
    public override Task<Words> Say(Words request, ServerCallContext context) => Task.FromResult(request);
}

internal sealed record Note(int Id, string Text);

internal sealed class Notebook(DbContextOptions<Notebook> options) : DbContext(options)
{
    public DbSet<Note> Notes => Set<Note>();
}
