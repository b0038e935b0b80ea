using Xunit;

namespace Membership.Cluster.Tests.Support;

/// <summary>Tests that measure or disturb the whole process: its heap, its threads or its traces. They run after all others, one at a time.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class Alone
{
    public const string Name = "alone";
}
