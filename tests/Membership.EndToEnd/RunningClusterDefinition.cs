using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd;

// This is outside Infrastructure, because the browser and Kubernetes tests compile that folder and have no such collection.
[CollectionDefinition(RunningCluster.Name)]
public sealed class RunningClusterDefinition : ICollectionFixture<RunningCluster>;
