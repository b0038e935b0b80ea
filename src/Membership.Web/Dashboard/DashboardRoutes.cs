using Membership.Replication;
using Membership.Web.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Membership.Web.Dashboard;

/// <summary>Serves the dashboard: its files and its data.</summary>
internal sealed class DashboardRoutes
{
    private const string Folder = "Membership.Web.Dashboard.";
    private static readonly string[] Scripts =
    [
        "page.js", "views.js", "routes.js", "rows.js", "cluster.js", "charts.js", "networks.js", "nodes.js", "records.js",
        "network.js", "tables.js", "members.js", "rules.js", "joins.js", "machines.js", "addresses.js",
    ];

    private readonly IHostApplicationLifetime _lifetime;
    private readonly HttpAdmission _admission;
    private readonly DashboardAccess _access;
    private readonly DashboardQueries _queries;
    private readonly DashboardFeed _feed;

    public DashboardRoutes(IServiceProvider services, PageReaders readers)
    {
        var loggers = services.GetRequiredService<ILoggerFactory>();
        var replica = new Lazy<MembershipReplica>(services.GetRequiredService<MembershipReplica>);
        _lifetime = services.GetRequiredService<IHostApplicationLifetime>();
        _admission = new(services);
        _access = new(readers, services, _admission, loggers.CreateLogger<DashboardAccess>());
        var time = services.GetService<TimeProvider>() ?? TimeProvider.System;
        var tokens = new TokenLabels(services);
        _queries = new(replica, time, tokens);
        _feed = new(replica, new(replica, time, loggers.CreateLogger<ClusterPoller>()), tokens);
    }

    public void Map(RouteGroupBuilder group)
    {
        var page = Read("page.html");
        group.MapGet("/", (HttpRequest request) => RedirectToFolder(request) ?? Results.Bytes(page, "text/html; charset=utf-8"));
        MapFile(group, "page.css", "text/css; charset=utf-8");
        MapFile(group, "network.css", "text/css; charset=utf-8");
        MapFile(group, "page.svg", "image/svg+xml");
        foreach (var script in Scripts) MapFile(group, script, "text/javascript; charset=utf-8");
        _queries.Map(group);
        group.MapGet("/api/feed", (HttpContext context, ulong? after, bool? poll) => TypedResults.ServerSentEvents(
            _feed.RunAsync(
                DashboardFeed.ReadLastSeen(context.Request, after), poll is true, () => _access.HasAccess(context) && MemberChecks.StillHold(context),
                _lifetime.ApplicationStopping, context.RequestAborted)));
        group.WithMetadata(DashboardPolicy.Start).ExcludeFromDescription();
        ((IEndpointConventionBuilder)group).Add(endpoint =>
        {
            if (endpoint.RequestDelegate is not { } serve) return;
            RequestDelegate checkAndServe = context => _access.CheckAsync(context, allowed => ServeAsync(allowed, serve));
            endpoint.RequestDelegate = context => _admission.ServeAsync(context, checkAndServe);
        });
    }

    // The page has relative addresses, so that a proxy can serve it at another path. These addresses work only when the page's own address ends with a slash.
    private static IResult? RedirectToFolder(HttpRequest request)
    {
        var path = (request.PathBase + request.Path).ToUriComponent();
        return path.EndsWith('/') ? null : Results.Redirect(path[(path.LastIndexOf('/') + 1)..] + "/");
    }

    private static void MapFile(RouteGroupBuilder group, string name, string type)
    {
        var content = Read(name);
        group.MapGet("/" + name, () => Results.Bytes(content, type));
    }

    private static byte[] Read(string name)
    {
        using var resource = typeof(DashboardRoutes).Assembly.GetManifestResourceStream(Folder + name)!;
        using var bytes = new MemoryStream();
        resource.CopyTo(bytes);
        return bytes.ToArray();
    }

    private static async Task ServeAsync(HttpContext context, RequestDelegate serve)
    {
        try
        {
            await serve(context);
        }
        catch (ReplicaUnavailableException e) when (!context.Response.HasStarted)
        {
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            HttpAdmission.CloseIfUnavailable(context, Code.Unavailable);
            await context.Response.WriteAsJsonAsync(new DashboardError(e.Message), DashboardJson.Default.DashboardError);
        }
    }
}
