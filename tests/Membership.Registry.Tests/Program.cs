using Membership.Registry.Tests.Endpoint;
using Membership.Registry.Tests.Manual;

namespace Membership.Registry.Tests;

/// <summary>The entry point for tests that run this assembly in another process.</summary>
internal static class Program
{
    public static Task<int> Main(string[] args) => args is [ExampleProcess.Argument] ? ExampleProcess.ServeAsync() : IdleClients.Main(args);
}
