using Membership.Protocol.Requests;
using Membership.Registry.Admission;
using Membership.Registry.Requests;
using Membership.Registry.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Registry.Wire;

/// <summary>Answers a request.</summary>
/// <param name="request">The request.</param>
/// <param name="source">The origin of the request.</param>
/// <param name="slot">A pipelined mutation's position on its connection. The replica can send such mutations to the leader together.</param>
/// <param name="token">Cancels the wait for the answer.</param>
internal delegate ValueTask<RegistryAnswer> HandleRequest(ReadRequest request, RequestSource source, PipelineSlot slot, CancellationToken token);

/// <summary>The services that all connections of an endpoint share.</summary>
/// <param name="Parser">Parses requests.</param>
/// <param name="Handle">Answers requests.</param>
/// <param name="Limits">The limits.</param>
/// <param name="Logger">Logs failures.</param>
/// <param name="TlsFailures">Logs failures of TLS.</param>
internal sealed record WireServices(RequestParser Parser, HandleRequest Handle, ClientLimits Limits, ILogger Logger, TlsFailureLog TlsFailures)
{
    public WireOptions Options => Limits.Options;

    public BufferedBytes Buffers => Limits.Buffers;

    public TimeProvider Time => Limits.Time;
}
