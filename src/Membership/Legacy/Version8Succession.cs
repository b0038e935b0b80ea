using Membership.State;

namespace Membership.Legacy;

/// <summary>Up to state version 8, the admin that joined first succeeds an owner, or else the first member, however soon it expires.</summary>
internal static class Version8Succession
{
    public static NodeId Find(in Tables t, NetworkId network) =>
        Version13Succession.FindLive(t, network, t.AdminsByJoin) ?? Version13Succession.FindLive(t, network, t.MembersByJoin) ?? default;
}
