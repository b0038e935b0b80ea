namespace Membership.Registry.Tests;

/// <summary>The options of a registry for Pilot's stock clients, with the open directory that Pilot has.</summary>
internal static class StockOptions
{
    public static RegistryOptions Create()
    {
        var options = new RegistryOptions { DirectoryAccess = Queries.DirectoryAccess.Open };
        options.BePilotCompatible();
        return options;
    }
}
