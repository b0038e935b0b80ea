using System.Diagnostics.Metrics;
using System.Globalization;
using System.Net;
using System.Reflection;
using Membership.Protocol.Tokens;
using Membership.Registry.Telemetry;
using Membership.Registry.Wire;
using Membership.Replication;
using Membership.Replication.Engine;
using Membership.Replication.Telemetry;
using Membership.Web;
using Microsoft.Extensions.Logging;

namespace Membership.Registry.Tests.Readme;

/// <summary>Makes the tables of options, metrics, log events and codes from the code.</summary>
internal static class CodeTables
{
    public static IReadOnlyList<MarkdownTable> All()
    {
        const string OptionsPage = "reference/options.md";
        var largeProcess = new ProcessResources(HeapBytes: 16L << 30, OpenFiles: 1 << 20);
        string[] log = ["Id", "Level", "Name", "Message", "Action"];
        return
        [
            Options(OptionsPage, "options of a replica", new MembershipReplicaOptions()),
            Options(OptionsPage, "options of a registry", new RegistryOptions()),
            Options(OptionsPage, "options of the endpoint", new WireOptions(largeProcess) { EndPoint = new(IPAddress.Loopback, 0) }),
            new("reference/metrics.md", "metrics", ["Name", "Kind", "Unit", "Meaning"], Metrics()),
            new("reference/log-events.md", "log events", log, [.. LogEvents(typeof(ReplicaLog)), .. LogEvents(typeof(RegistryLog))]),
            new("call/http.md", "statuses", ["Status", "Codes"], Statuses()),
            new("reference/codes.md", "codes", ["Code", "HTTP status", "Kind", "Text", "Remedy"], Codes()),
        ];
    }

    /// <summary>The options that a user sets.</summary>
    public static IEnumerable<PropertyInfo> PropertiesOf(Type options) =>
        options.GetProperties(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
            .Where(property => property.SetMethod is { IsPublic: true } || typeof(System.Collections.IList).IsAssignableFrom(property.PropertyType)
                || IsList(property.PropertyType))
            .OrderBy(property => property.MetadataToken);

    private static bool IsList(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IList<>);

    private static MarkdownTable Options(string page, string name, object defaults) => new(
        page,
        name,
        ["Option", "Default", "Meaning"],
        [.. PropertiesOf(defaults.GetType()).Select(property => new[] { $"`{property.Name}`", DefaultOf(property, defaults),
            CodeComments.SummaryOf(property) })]);

    private static string DefaultOf(PropertyInfo property, object defaults) => property.GetValue(defaults) switch
    {
        _ when Attribute.IsDefined(property, typeof(System.Runtime.CompilerServices.RequiredMemberAttribute)) => "required",
        null => "null",
        "" => "required",
        string text => $"`{text}`",
        true => "`true`",
        false => "`false`",
        System.Collections.ICollection or ReadOnlyMemory<byte> { IsEmpty: true } => "empty",
        IFormattable value => $"`{value.ToString(null, CultureInfo.InvariantCulture)}`",
        var other => $"`{other}`",
    };

    private static List<string[]> LogEvents(Type log) =>
    [
        .. log.GetMethods(BindingFlags.Static | BindingFlags.Public)
            .Select(method => (Method: method, Event: method.GetCustomAttribute<LoggerMessageAttribute>()))
            .Where(pair => pair.Event is not null)
            .OrderBy(pair => pair.Event!.EventId)
            .Select(pair => new[]
            {
                $"{pair.Event!.EventId}", $"{pair.Event.Level}", $"`{pair.Method.Name}`", pair.Event.Message,
                pair.Method.GetCustomAttribute<OperatorActionAttribute>()?.Text ?? "Nothing.",
            }),
    ];

    private static List<string[]> Statuses() =>
    [
        .. from code in Enum.GetValues<Code>()
           where code != Code.Ok
           group $"`{code.ToName()}`" by code.ToHttpStatus() into codes
           orderby codes.Key
           select new[] { $"{codes.Key}", string.Join(' ', codes.Distinct()) },
    ];

    private static List<string[]> Codes() =>
    [
        .. from code in Enum.GetValues<Code>()
           where code != Code.Ok
           let row = code.Row()
           let kind = row.Kind.ToString().ToLowerInvariant()
           select new[] { $"`{row.Name}`", $"{row.HttpStatus}", row.IsCharged ? $"{kind}, charged" : kind, $"`{row.Text}`", row.Remedy },
    ];

    private static List<string[]> Metrics()
    {
        var rows = new List<string[]>();
        using var listener = new MeterListener
        {
            InstrumentPublished = (instrument, _) =>
            {
                if (instrument.Meter.Tags?.Any(tag => tag.Value is "tables") == true)
                    rows.Add([$"`{instrument.Name}`", KindOf(instrument), $"`{instrument.Unit}`", instrument.Description!]);
            },
        };
        listener.Start();
        using var secret = new ClusterSecret(new byte[ClusterSecret.Bytes]);
        var replica = new MembershipReplica(new() { ClusterId = "tables", ReplicaId = "tables" });
        _ = new RegistryServer(new(replica, new(), secret), new WireOptions { EndPoint = new(IPAddress.Loopback, 0) });

        // A gauge uses the replica only when the gauge is read. This does not happen here, so the replica can be null.
        ReplicaGauges.Add(replica.Meter.Meter, null!);
        replica.Meter.Dispose();
        rows.Sort((left, right) => string.CompareOrdinal(left[0], right[0]));
        return rows;
    }

    private static string KindOf(Instrument instrument) => instrument.GetType().Name.Split('`')[0] switch
    {
        "Counter" or "ObservableCounter" => "counter",
        "Histogram" => "histogram",
        "UpDownCounter" => "up-down counter",
        "ObservableGauge" => "gauge",
        var other => throw new InvalidOperationException(other),
    };
}
