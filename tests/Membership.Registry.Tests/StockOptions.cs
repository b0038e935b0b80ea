namespace Membership.Registry.Tests;

/// <summary>The options of a registry for Pilot's stock clients.</summary>
internal static class StockOptions
{
    public static RegistryOptions Create()
    {
        var options = new RegistryOptions();
        options.BePilotCompatible();
        return options;
    }
}
