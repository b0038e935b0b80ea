namespace Membership.Web;

/// <summary>Determines who may read the dashboard. A policy of the application for the dashboard replaces this setting.</summary>
public enum PageReaders
{
    /// <summary>
    /// Admins of the registry. The browser asks for a password, which is an admin token. Other machines must use TLS.
    /// </summary>
    Admins = 0,

    /// <summary>
    /// Every user of this machine, without a password. A request is rejected if it comes from another machine or through a proxy, or if it names another host.
    /// </summary>
    ThisMachine = 1,

    /// <summary>
    /// Every request, without a password. Use it only when access is restricted by other means. For example, the application listens only on loopback, or a
    /// proxy in front of it requires a login.
    /// </summary>
    Everyone = 2,
}
