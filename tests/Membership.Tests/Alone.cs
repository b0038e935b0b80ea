using Xunit;

namespace Membership.Tests;

/// <summary>Tests that measure memory or watch threads. No other test runs beside them.</summary>
[CollectionDefinition(nameof(Alone), DisableParallelization = true)]
public sealed class Alone;
