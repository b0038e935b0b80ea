using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Membership.Benchmarks.Replicas;
using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.Benchmarks.Real;

/// <summary>Runs the sample WebApplication as a sole voter on loopback, and enrols machines through it as if behind a proxy.</summary>
/// <param name="folder">An empty folder, so that the sample's settings files do not apply.</param>
internal sealed class WebHost(string folder) : IDisposable
{
    private const int Connections = 64;
    private const int ClientAddresses = 250;

    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(20);

    private readonly IPEndPoint[] _ports = LoopbackPorts.Take(4);
    private readonly string _secret = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));
    private readonly string _token = RandomNumberGenerator.GetHexString(32);
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private string _joinKey = "";

    public string Data => Path.Combine(folder, "data");

    private IPEndPoint HttpPort => _ports[0];

    private IPEndPoint ClientPort => _ports[1];

    /// <summary>Starts a process without waiting until it is ready. Its webhook has no receiver, and so uses almost no CPU time.</summary>
    public ChildProcess Start(string program, IReadOnlyDictionary<string, string> variables) => ChildProcess.Start(
        [
            program, $"--contentRoot={folder}", $"--Urls=http://{HttpPort}", "--Proxy=127.0.0.1", $"--Webhook=http://{_ports[3]}", "--HostLifetime=1.00:00:00",
            "--Logging:LogLevel:Default=Warning", $"--Membership:ClusterId={ReplicaPlan.ClusterId}", "--Membership:ReplicaId=a",
            $"--Membership:DataFolder={Data}", $"--Membership:Bootstrap={!Directory.Exists(Data)}", "--Membership:Replicas:0:Id=a",
            "--Membership:Replicas:0:Address=127.0.0.1:4711", $"--Membership:RaftListenEndPoint={_ports[2]}", $"--Registry:EndPoint={ClientPort}",
            $"--Registry:Secret={_secret}", $"--Registry:AdminTokens:0={_token}",
        ],
        variables);

    /// <summary>Fills the new cluster, and creates the join key.</summary>
    public async Task SeedAsync(Fleet fleet)
    {
        await using var admin = new MembershipClient(
            new() { Cluster = ReplicaPlan.ClusterId, Replicas = [new("127.0.0.1", ClientPort.Port)] }, ClientIdentity.AdminToken(_token));
        await fleet.SeedAsync(admin);
        _joinKey = (await admin.CreateJoinKeyAsync(
            new(1), new() { Enrols = true, NodeLifetime = Fleet.Lease, Uses = NewJoinKey.Unlimited, Expiry = Expiry.Never })).Require().Key;
    }

    /// <summary>Signs the requests of new machines in advance, because the host needs the cores later.</summary>
    public byte[][] Prepare(int machines) => [.. Enumerable.Range(0, machines).Select(_ => SignEnrolment())];

    /// <summary>Retries an enrolment until the starting host accepts it.</summary>
    public async Task EnrolFirstAsync(ChildProcess process, byte[] request)
    {
        while (!process.HasExited)
        {
            try
            {
                await EnrolAsync(request, machine: 0);
                return;
            }
            catch (HttpRequestException e) when (e.StatusCode is null or HttpStatusCode.ServiceUnavailable)
            {
                await Task.Delay(PollPause);
            }
        }

        throw new InvalidOperationException($"The host has exited:\n{process.Log}");
    }

    /// <exception cref="HttpRequestException">An enrolment failed.</exception>
    public Task EnrolAsync(byte[][] requests) => Parallel.ForAsync(
        0, requests.Length, new ParallelOptions { MaxDegreeOfParallelism = Connections }, (machine, _) => new(EnrolAsync(requests[machine], machine)));

    public void Dispose() => _http.Dispose();

    private byte[] SignEnrolment()
    {
        using var key = NodeKey.FromSeed(RandomNumberGenerator.GetBytes(NodeKey.SeedBytes));
        var enrolment = Enrolment.Create(key, _joinKey, ReplicaPlan.ClusterId);
        var body = new JsonObject { ["publicKey"] = $"{enrolment.PublicKey}", ["joinKey"] = enrolment.JoinKey, ["proof"] = enrolment.Proof };
        return Encoding.UTF8.GetBytes(body.ToJsonString());
    }

    private async Task EnrolAsync(byte[] body, int machine)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://{HttpPort}/enrol") { Content = new ByteArrayContent(body) };
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
        request.Headers.Add("X-Forwarded-For", $"192.0.2.{1 + (machine % ClientAddresses)}");
        request.Headers.Add("X-Forwarded-Proto", "https");
        using var response = await _http.SendAsync(request);
        response.EnsureSuccessStatusCode();
    }
}
