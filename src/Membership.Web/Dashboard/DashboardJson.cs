using System.Text.Json;
using System.Text.Json.Serialization;

namespace Membership.Web.Dashboard;

/// <summary>A part of a list.</summary>
/// <param name="Items">The items.</param>
/// <param name="Next">The position from which the list continues; null at its end.</param>
internal sealed record ListPart<TItem, TCursor>(IEnumerable<TItem> Items, TCursor Next);

/// <summary>The ways into a network.</summary>
internal sealed record JoinsView(IEnumerable<JoinKeyView> Keys, IEnumerable<JoinRequestView> Requests);

/// <summary>The events of one message of the feed.</summary>
internal sealed record NewEvents(IEnumerable<EventView> Events);

/// <summary>The first and the last revision that the feed has skipped.</summary>
internal sealed record SkippedEvents(ulong From, ulong To);

/// <summary>The first message of a poll.</summary>
/// <param name="Cluster">The cluster's id.</param>
/// <param name="Replica">The replica that responds.</param>
/// <param name="Run">Changes when the replica's process restarts, after which its revisions may belong to another history.</param>
internal sealed record FeedSource(string Cluster, string Replica, Guid Run);

/// <summary>The reason why a query has no answer.</summary>
internal sealed record DashboardError(string Error);

/// <summary>Writes the JSON that the dashboard's scripts need, without reflection. The application may set other options for its own JSON.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(ClusterView))]
[JsonSerializable(typeof(ListPart<NetworkView, ushort?>), TypeInfoPropertyName = "Networks")]
[JsonSerializable(typeof(ListPart<MemberView, string?>), TypeInfoPropertyName = "Members")]
[JsonSerializable(typeof(ListPart<InviteView, string?>), TypeInfoPropertyName = "Invites")]
[JsonSerializable(typeof(ListPart<EventView, ulong?>), TypeInfoPropertyName = "Audit")]
[JsonSerializable(typeof(TablePage<RemovalView>), TypeInfoPropertyName = "Removals")]
[JsonSerializable(typeof(List<ConflictView>), TypeInfoPropertyName = "Conflicts")]
[JsonSerializable(typeof(MemberTableView))]
[JsonSerializable(typeof(NetworkSummary))]
[JsonSerializable(typeof(FoundNodes))]
[JsonSerializable(typeof(JoinsView))]
[JsonSerializable(typeof(NewEvents))]
[JsonSerializable(typeof(SkippedEvents))]
[JsonSerializable(typeof(FeedSource))]
[JsonSerializable(typeof(DashboardError))]

// The values of attributes are objects of this type, and of the simple types that the views have anyway.
[JsonSerializable(typeof(List<object>))]
internal sealed partial class DashboardJson : JsonSerializerContext;
