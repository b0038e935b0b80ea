using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Xunit.v3;

[assembly: Parallelization(MaxThreads = 6)]

namespace Membership.Cluster.Tests;

internal static class TestProcess
{
    // Several replicas share this process, and some tests block threads on purpose. Without spare threads, the thread pool would delay everything
    // else.
    [ModuleInitializer]
    [SuppressMessage("Usage", "CA2255", Justification = "A test assembly is its own application.")]
    internal static void KeepSpareThreads() => ThreadPool.SetMinThreads(32, 32);
}
