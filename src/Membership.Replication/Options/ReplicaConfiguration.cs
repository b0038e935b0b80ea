using Membership.Replication.Peers;
using Microsoft.Extensions.Configuration;
using static Membership.Replication.OptionSetting;
using OptionSetter = System.Action<Membership.Replication.MembershipReplicaOptions, Microsoft.Extensions.Configuration.IConfigurationSection>;

namespace Membership.Replication.Hosting;

/// <summary>Reads the options of a replica from a configuration section. The settings have the names of the options.</summary>
internal static class ReplicaConfiguration
{
    /// <summary>For each name, a function that reads and sets the option.</summary>
    public static IReadOnlyDictionary<string, OptionSetter> Setters { get; } = new Dictionary<string, OptionSetter>(StringComparer.OrdinalIgnoreCase)
    {
        ["ClusterId"] = (o, s) => o.ClusterId = Text(s),
        ["ReplicaId"] = (o, s) => o.ReplicaId = Text(s),
        ["DataFolder"] = (o, s) => o.DataFolder = Text(s),
        ["Replicas"] = (o, s) => ReadReplicas(o, s),
        ["RaftListenEndPoint"] = (o, s) => o.RaftListenEndPoint = Listen(s),
        ["PeerListenEndPoint"] = (o, s) => o.PeerListenEndPoint = Listen(s),
        ["Bootstrap"] = (o, s) => o.Bootstrap = Flag(s),
        ["Reader"] = (o, s) => o.Reader = Flag(s),
        ["ReaderSources"] = (o, s) => ReadSources(o, s),
        ["SecretId"] = (o, s) => o.SecretId = Text(s),
        ["PeerKey"] = (o, s) => o.PeerKey = Key(s),
        ["Tls"] = (o, s) => o.Tls = ReadTls(s),
        ["AllowPlaintextBeyondLoopback"] = (o, s) => o.AllowPlaintextBeyondLoopback = Flag(s),
        ["ElectionTimeoutMinMs"] = (o, s) => o.ElectionTimeoutMinMs = Number<int>(s),
        ["ElectionTimeoutMaxMs"] = (o, s) => o.ElectionTimeoutMaxMs = Number<int>(s),
        ["HeartbeatThreshold"] = (o, s) => o.HeartbeatThreshold = Number<double>(s),
        ["RequestTimeoutMs"] = (o, s) => o.RequestTimeoutMs = Number<int>(s),
        ["RequestLimitMs"] = (o, s) => o.RequestLimitMs = Number<int>(s),
        ["QueueLengthMax"] = (o, s) => o.QueueLengthMax = Number<int>(s),
        ["SnapshotBytes"] = (o, s) => o.SnapshotBytes = Number<long>(s),
        ["CheckpointEntries"] = (o, s) => o.CheckpointEntries = Number<int>(s),
        ["WatchEventsMax"] = (o, s) => o.WatchEventsMax = Number<int>(s),
        ["WatchBytesMax"] = (o, s) => o.WatchBytesMax = Number<long>(s),
        ["ClockSkewMaxMs"] = (o, s) => o.ClockSkewMaxMs = Number<int>(s),
        ["DiskWaitLimitMs"] = (o, s) => o.DiskWaitLimitMs = Number<int>(s),
        ["HandOverLimitMs"] = (o, s) => o.HandOverLimitMs = Number<int>(s),
        ["ReadyLagMax"] = (o, s) => o.ReadyLagMax = Number<int>(s),
        ["HoldStateVersion"] = (o, s) => o.HoldStateVersion = Number<uint>(s),
        ["StateBytesMax"] = (o, s) => o.StateBytesMax = Number<long>(s),
        ["CallerBytesMax"] = (o, s) => o.CallerBytesMax = Number<long>(s),
        ["StopHostOnFault"] = (o, s) => o.StopHostOnFault = Flag(s),
        ["ExtraThreadsMax"] = (o, s) => o.ExtraThreadsMax = Number<int>(s),
    };

    /// <summary>
    /// Sets every option of the section. Records unreadable values instead of throwing an exception, so that all problems are reported together.
    /// </summary>
    public static void Apply(IConfiguration section, MembershipReplicaOptions options) =>
        options.Unread = [.. options.Unread, .. OptionSetting.Read(section, options, Setters)];

    // The list has entries of the form { "Id": …, "Address": "host:port" }, or with "Raft" and "Peer" for two addresses.
    private static void ReadReplicas(MembershipReplicaOptions options, IConfigurationSection list)
    {
        foreach (var replica in Items(list))
        {
            RequireFields(replica, "Id", "Address", "Raft", "Peer");
            RequireOneOf(replica, "Address", "Raft");
            RequireOneOf(replica, "Address", "Peer");
            var hasTwo = !string.IsNullOrEmpty(replica["Raft"]) || !string.IsNullOrEmpty(replica["Peer"]);
            var (raft, peer) = hasTwo ? ("Raft", "Peer") : ("Address", "Address");
            options.Replicas.Add(new(Text(replica.GetSection("Id")), Address(replica.GetSection(raft)), Address(replica.GetSection(peer))));
        }
    }

    // The setting is a list, or a text with commas.
    private static void ReadSources(MembershipReplicaOptions options, IConfigurationSection list)
    {
        var ids = list.Value?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? list.GetChildren().Select(Text);
        foreach (var id in ids) options.ReaderSources.Add(id);
    }

    private static ReplicaTls ReadTls(IConfigurationSection tls)
    {
        RequireFields(tls, "CertificateFile", "KeyFile", "AuthorityFile");
        var certificate = Text(tls.GetSection("CertificateFile"));
        return ReplicaTls.FromPemFiles(certificate, ValueOf(tls.GetSection("KeyFile")) ?? certificate, Text(tls.GetSection("AuthorityFile")));
    }
}
