using System.Text.Json;
using System.Text.Json.Serialization;
using Membership.Benchmarks.Load;
using Membership.Benchmarks.Real;
using Membership.Benchmarks.Replicas;

namespace Membership.Benchmarks.Infrastructure;

/// <summary>The commands and answers of a native host, which has no reflection.</summary>
[JsonSerializable(typeof(object))]
[JsonSerializable(typeof(ReplicaPlan))]
[JsonSerializable(typeof(ReplicaReport))]
[JsonSerializable(typeof(SeedOrder))]
[JsonSerializable(typeof(string[]))]
[JsonSerializable(typeof(HostOrder))]
[JsonSerializable(typeof(LoadResult))]
internal sealed partial class CommandJson : JsonSerializerContext
{
    /// <summary>The options for this build.</summary>
    public static JsonSerializerOptions ForBuild => JsonSerializer.IsReflectionEnabledByDefault ? JsonSerializerOptions.Default : Default.Options;
}
