using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Client;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;

namespace Membership.Cli.Connections;

/// <summary>A client with the replicas and the credential of the command line. It connects when the first request is sent.</summary>
internal sealed class RegistryConnection : IAsyncDisposable
{
    // Replaces a missing cluster id. The client requires an id, but does not send this one.
    private const string NoCluster = "unknown";

    private static readonly TimeSpan DefaultLimit = TimeSpan.FromSeconds(10);

    private readonly MembershipClientOptions _options;
    private readonly MembershipClient _connections;

    private RegistryConnection(MembershipClientOptions options, Credential credential, CommandContext context)
    {
        _options = options;
        Key = credential.Key;
        Node = credential.Node;
        ReadOptions = new() { Consistency = context.Get(ConnectionOptions.Consistency) ?? Consistency.Linearizable };
        _connections = new(options, credential.Identity);
        Client = context.Get(CommonOptions.DryRun) ? _connections.WithDryRuns(events => context.Appendix.With(FieldsOfDryRun(events, context.Format)))
            : context.Get(ChangeCommand.IdempotencyKey) is { } key ? _connections.WithIdempotencyKey(key)
            : _connections;
        if (context.Get(ChangeCommand.Reason) is { } reason) Client = Client.WithAuditReason(reason);
    }

    /// <summary>A client of all replicas.</summary>
    public MembershipClient Client { get; }

    /// <summary>The consistency for reads, as set on the command line.</summary>
    public QueryOptions ReadOptions { get; }

    /// <summary>The key that signs requests; null when requests are not signed.</summary>
    public NodeKey? Key { get; }

    /// <summary>The node that signs requests; null for a key that is not registered yet and for unsigned requests.</summary>
    public NodeId? Node { get; }

    public bool HasToken => Key is null && Client.Identity != ClientIdentity.Anonymous;

    public bool UsesTls => _options.Tls is not null;

    public IReadOnlyList<ReplicaEndPoint> EndPoints => _options.Replicas;

    /// <summary>The time limit for a request.</summary>
    public TimeSpan Limit => _options.RequestLimit;

    /// <exception cref="ToolException">An option is wrong or missing.</exception>
    public static RegistryConnection Open(CommandContext context)
    {
        var credential = ReadCredential(context);
        var options = new MembershipClientOptions
        {
            Cluster = ClusterOf(context) ?? NoCluster,
            NamesCluster = ClusterOf(context) is not null,
            Replicas = EndPointsOf(context),
            Tls = TlsOf(context),
            AllowPlaintextTokens = context.Get(ConnectionOptions.InsecurePlaintext),
            RequestLimit = context.Get(ConnectionOptions.Timeout) ?? DefaultLimit,
        };
        return new(options, credential, context);
    }

    /// <summary>Returns a client of one replica with the same credential. The caller must dispose the client.</summary>
    /// <remarks>
    /// This client has no other replica to try. So it waits for each answer until the time of the request is over. A snapshot can take that long.
    /// </remarks>
    public MembershipClient ClientOf(ReplicaEndPoint replica) =>
        new(_options with { Replicas = [replica], AnswerLimit = _options.RequestLimit }, Client.Identity);

    /// <summary>Reads the current revision. A linearizable read includes every change that was acknowledged before this call.</summary>
    /// <exception cref="MembershipRequestException">The registry refused the request.</exception>
    public async Task<ulong> ReadRevisionAsync(CancellationToken cancel, Consistency consistency = Consistency.Linearizable) =>
        (await Client.ListNetworksAsync(new() { Limit = 1, Consistency = consistency }, cancel).DoneAsync()).Revision;

    /// <summary>Checks that the cluster's id is set. Call it before you sign anything other than a request.</summary>
    /// <param name="signed">The name of the signed object, for the error.</param>
    /// <exception cref="ToolException">The cluster's id is missing.</exception>
    public void RequireCluster(string signed)
    {
        if (!_options.NamesCluster) throw ToolException.WrongArgument($"{signed} is valid for one cluster only, set --cluster");
    }

    public async ValueTask DisposeAsync()
    {
        await _connections.DisposeAsync();
        Key?.Dispose();
    }

    private static Fields FieldsOfDryRun(IEnumerable<WatchedEvent> events, OutputFormat format) => new()
    {
        { "dry_run", true },
        {
            "events", format == OutputFormat.Json
                ? events.Select(one => new Fields { { "action", one.Action }, { "attributes", one.Attributes } })
                : events.Select(one => $"{one.Action} {TextFormat.Of(one.Attributes)}").ToArray()
        },
    };

    private static IReadOnlyList<ReplicaEndPoint> EndPointsOf(CommandContext context)
    {
        if (context.Get(ConnectionOptions.EndPoints) is { } option) return option;
        if (context.Settings.Variable("MEMBERSHIP_ENDPOINTS") is not { } variable)
            throw ToolException.WrongArgument("no endpoints are set, set --endpoints or MEMBERSHIP_ENDPOINTS");
        return ConnectionOptions.ParseEndPoints(variable)
            ?? throw ToolException.WrongArgument("MEMBERSHIP_ENDPOINTS is not host:port,host:port, correct it or set --endpoints");
    }

    private static string? ClusterOf(CommandContext context) =>
        context.Get(ConnectionOptions.Cluster) ?? context.Settings.Variable("MEMBERSHIP_CLUSTER");

    // A request has one credential. A credential on the command line has priority over one in the environment.
    private static Credential ReadCredential(CommandContext context)
    {
        var hasToken = ConnectionOptions.Token.IsGiven(context);
        var hasKey = context.Has(ConnectionOptions.Key);
        if (hasToken && hasKey) throw ToolException.WrongArgument("a request has one credential, set either a token or --key");
        var token = hasKey ? null : ConnectionOptions.Token.Read(context);
        var file = hasToken ? null : context.Get(ConnectionOptions.Key) ?? context.Settings.Variable("MEMBERSHIP_KEY");
        if (token is not null && file is not null)
            throw ToolException.WrongArgument("the environment has a token and a key, select one of them by an option");
        if (token is not null) return new(ClientIdentity.AdminToken(token), null, null);
        if (file is null) return new(ClientIdentity.Anonymous, null, null);
        if (ClusterOf(context) is null) throw ToolException.WrongArgument("a signature is valid for one cluster only, set --cluster");
        var key = KeyFile.Read(file);
        var node = NodeOf(context);
        return new(node is { } id ? ClientIdentity.Node(id, key) : ClientIdentity.NewKey(key), key, node);
    }

    private static NodeId? NodeOf(CommandContext context)
    {
        if (context.Get(ConnectionOptions.Node) is { } option) return option;
        if (context.Settings.Variable("MEMBERSHIP_NODE") is not { } variable) return null;
        return IdOrName.ParseNodeId(variable) ?? throw ToolException.WrongArgument($"MEMBERSHIP_NODE is not {IdOrName.NodeId}, correct it");
    }

    private static ClientTls? TlsOf(CommandContext context)
    {
        var file = context.Get(ConnectionOptions.Authority) ?? context.Settings.Variable("MEMBERSHIP_TLS_AUTHORITY");
        if (file is null) return context.Get(ConnectionOptions.Tls) ? new() : null;
        var authorities = new X509Certificate2Collection();
        try
        {
            authorities.ImportFromPem(InputFile.ReadText(file));
        }
        catch (CryptographicException)
        {
            // The collection stays empty. The code below reports this as an error.
        }

        return authorities.Count > 0
            ? new() { Authorities = authorities }
            : throw ToolException.WrongArgument($"{file} has no certificate in PEM, use another file");
    }

    private readonly record struct Credential(ClientIdentity Identity, NodeKey? Key, NodeId? Node);
}
