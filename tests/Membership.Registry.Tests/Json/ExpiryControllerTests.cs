using System.Net;
using System.Net.Http.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Membership.Registry.Tests.Json;

/// <summary>An MVC action never takes an expiry that it could not find for "never".</summary>
public sealed class ExpiryControllerTests
{
    [Theory]
    [InlineData("inferred", HttpStatusCode.BadRequest, "[FromBody]")]
    [InlineData("inferred?expiry=01:00:00", HttpStatusCode.OK, "3600")]
    [InlineData("body", HttpStatusCode.OK, "60")]
    [InlineData("key", HttpStatusCode.OK, "0")]
    public async Task An_action_gets_the_expiry_or_rejects_the_request(string path, HttpStatusCode status, string content)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Services.AddControllers().AddApplicationPart(typeof(ExpiryController).Assembly);
        await using var web = builder.Build();
        web.MapControllers();
        await web.StartAsync();
        using var http = new HttpClient { BaseAddress = new(web.Urls.Single()) };

        using var response = await http.PostAsJsonAsync(path, Expiry.In(TimeSpan.FromMinutes(1)));

        Assert.Equal(status, response.StatusCode);
        Assert.Contains(content, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }
}

[ApiController]
public sealed class ExpiryController : ControllerBase
{
    [HttpPost("inferred")]
    public IActionResult Inferred(Expiry expiry) => Ok(expiry.Seconds);

    [HttpPost("body")]
    public IActionResult FromBody([FromBody] Expiry expiry) => Ok(expiry.Seconds);

    [HttpPost("key")]
    public IActionResult Key(Membership.Client.NewJoinKey key) => Ok(key?.Expiry.Seconds);
}
