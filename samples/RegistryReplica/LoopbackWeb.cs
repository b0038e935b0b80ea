using System.Globalization;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RegistryReplica;

/// <summary>Separate web servers for services on this machine. Each has its own port and is independent of the others.</summary>
internal static class LoopbackWeb
{
    private const int ReceiveBytesMax = 64 * 1024;

    /// <summary>Reads a port from a setting.</summary>
    /// <exception cref="FormatException">The text is not a port.</exception>
    public static int ReadPort(string setting, string text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port != 0
            ? port
            : throw new FormatException($"{setting}: '{text}' is not a port number (the address is always 127.0.0.1)");

    /// <summary>Builds a server without routes, and does not start it.</summary>
    public static WebApplication Build(int port, ILoggerFactory loggers, Action<IServiceCollection> add)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.Services.AddRouting().AddSingleton(loggers);
        add(builder.Services);

        // The kernel keeps further bytes of a request until the registry counts them.
        builder.WebHost.UseKestrelCore().UseSockets(sockets => sockets.MaxReadBufferSize = ReceiveBytesMax).ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Listen(IPAddress.Loopback, port, listen => listen.UseMembershipLimits());
        });
        return builder.Build();
    }
}
