using System.Net;
using Membership.Server.Settings;
using Microsoft.Extensions.Configuration;

namespace Membership.Server.Commands;

/// <summary>The command <c>probe</c>: a health check for containers, whose image has no other HTTP client.</summary>
internal static class ProbeCommand
{
    /// <summary>The first word of the command line.</summary>
    public const string Name = "probe";

    private const string Usage = $"""
        usage: membership-server {Name} [settings]

        Requests /health/ready from the --metrics address in the given settings and prints the response. Exits with code 0 if the replica is
        ready, and 1 otherwise.
        """;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    /// <summary>Runs the command and returns the exit code.</summary>
    /// <param name="args">The arguments after the name.</param>
    /// <param name="variables">The settings from the environment; null for those of this process.</param>
    public static async Task<int> RunAsync(string[] args, IConfiguration? variables = null)
    {
        if (args is ["--help"])
        {
            Console.WriteLine(Usage);
            return 0;
        }

        try
        {
            var address = ReplicaSettings.ParseListen("metrics", ReplicaSettings.Require(ReplicaSettings.Collect(args, variables), "metrics"));
            if (address.Address.Equals(IPAddress.Any) || address.Address.Equals(IPAddress.IPv6Any)) address.Address = IPAddress.Loopback;
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = Limit };
            using var answer = await http.GetAsync(new Uri($"http://{address}/health/ready"));
            Console.WriteLine(await answer.Content.ReadAsStringAsync());
            return answer.IsSuccessStatusCode ? 0 : 1;
        }
        catch (Exception e) when (e is FormatException or IOException or UnauthorizedAccessException or HttpRequestException or OperationCanceledException)
        {
            Console.Error.WriteLine(e.Message);
            return 1;
        }
    }
}
