using System.Net;
using Membership.Registry.Admission;
using Membership.Registry.Tests.Handlers;
using Membership.Registry.Tests.Web;
using Membership.Web.Http;
using Microsoft.AspNetCore.Http;

namespace Membership.Registry.Tests.Limiting;

/// <summary>A full host chooses a request to evict, and aborts it a moment later. The request can end in between.</summary>
public sealed class RequestEvictionTests
{
    [Fact]
    public async Task An_eviction_does_not_touch_a_request_that_has_ended()
    {
        await using var host = await ReplicaHost.StartAsync();
        HttpAdmission admission = null!;
        await using var web = await ServedApplication.StartAsync(host, application => admission = new(application.Services));
        var context = new DefaultHttpContext { Connection = { RemoteIpAddress = IPAddress.Loopback } };
        Action evict = null!;
        await admission.ServeAsync(context, served =>
        {
            evict = ((SourceLease)served.Items[typeof(SourceLease)]!).Evict!;
            return Task.CompletedTask;
        });

        context.Uninitialize();

        Assert.Null(Record.Exception(evict));
    }
}
