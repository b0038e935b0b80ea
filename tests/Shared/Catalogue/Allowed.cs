namespace Membership.TestSupport.Catalogue;

/// <summary>The groups of callers that several commands allow.</summary>
internal static class Allowed
{
    public const string Everyone = "every caller, even without a credential";
    public const string Admins = "registry admins only";
    public const string NodeOrAdmins = "the node itself and registry admins";
    public const string Owner = "the network's owner and registry admins";
    public const string Managers = "the network's owner, its members with the `admin` role, its admin token, and registry admins";

    public const string Viewers = "the network's members, its admin token and registry admins. If the join rule or the `DirectoryAccess` option is `open`, "
        + "every caller is allowed, even without a credential";
}
