using System.Text.Json;
using System.Text.Json.Serialization;
using Membership;
using Membership.Protocol.Json;
using Microsoft.AspNetCore.Mvc;

namespace SmallRegistry;

/// <summary>Lists the types that the application reads or writes as JSON, because Native AOT cannot discover them by reflection.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, Converters = [typeof(MembershipJsonConverter)])]
[JsonSerializable(typeof(NewHost))]
[JsonSerializable(typeof(RegisteredHost))]
[JsonSerializable(typeof(Report))]
[JsonSerializable(typeof(ResolvedHost))]
[JsonSerializable(typeof(NewTeam))]
[JsonSerializable(typeof(CreatedTeam))]
[JsonSerializable(typeof(Tunnel))]
[JsonSerializable(typeof(List<ListedMember>))]
[JsonSerializable(typeof(Failure))]
[JsonSerializable(typeof(Outcome))]
[JsonSerializable(typeof(ProblemDetails))]
[JsonSerializable(typeof(PostedEvent))]
[JsonSerializable(typeof(PostedGap))]

// An event's attributes can also have these types.
[JsonSerializable(typeof(IReadOnlyList<object>))]
[JsonSerializable(typeof(bool))]
internal sealed partial class AppJson : JsonSerializerContext;
