using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Membership.Registry.Tests.Handlers;
using Membership.Registry.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Membership.Registry.Tests.Web;

/// <summary>A web application on loopback with a replica and its registry, and a client for it.</summary>
internal sealed class ServedApplication : IAsyncDisposable
{
    private readonly WebApplication _web;

    private ServedApplication(WebApplication web)
    {
        _web = web;
        Http = new(new SocketsHttpHandler { AllowAutoRedirect = false }) { BaseAddress = new(web.Urls.Single()) };
    }

    public HttpClient Http { get; }

    public IServiceProvider Services => _web.Services;

    /// <summary>Starts the application.</summary>
    /// <param name="host">The replica.</param>
    /// <param name="map">Adds the routes.</param>
    /// <param name="configure">Sets the options of the registry.</param>
    /// <param name="wire">The limits; null for the defaults.</param>
    /// <param name="add">Adds services.</param>
    /// <param name="trustedProxy">The only address whose forwarding headers count; null for loopback.</param>
    public static async Task<ServedApplication> StartAsync(
        ReplicaHost host, Action<WebApplication> map, Action<RegistryOptions>? configure = null, WireOptions? wire = null,
        Action<IServiceCollection>? add = null, IPAddress? trustedProxy = null)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddSingleton(host.Replica).AddSingleton<TimeProvider>(host.Time);
        builder.Services.AddMembershipRegistry(
            wire ?? new() { EndPoint = new(IPAddress.Loopback, 0) }, host.Secret, configure ?? (options => options.AdminTokens.Add(RegistryClient.AdminToken)));
        add?.Invoke(builder.Services);
        var web = builder.Build();

        // Like a proxy on this machine, the application accepts the client's address from a header.
        var forwarding = new ForwardedHeadersOptions { ForwardedHeaders = ForwardedHeaders.XForwardedFor | ForwardedHeaders.XForwardedProto };
        if (trustedProxy is not null)
        {
            forwarding.KnownIPNetworks.Clear();
            forwarding.KnownProxies.Add(trustedProxy);
        }

        web.UseForwardedHeaders(forwarding);
        map(web);
        await web.StartAsync();
        return new(web);
    }

    /// <summary>Sends a GET request with headers such as <c>Authorization</c>.</summary>
    public async Task<HttpResponseMessage> GetAsync(string path, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        foreach (var (name, value) in headers) request.Headers.TryAddWithoutValidation(name, value);
        return await Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    /// <summary>Returns a password in the format of browsers.</summary>
    public static (string Name, string Value) Password(string password) =>
        ("Authorization", new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"operator:{password}"))).ToString());

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await _web.DisposeAsync();
    }
}
