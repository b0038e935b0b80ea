using Membership.Replication;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Membership.Cluster.Tests.Hosting;

/// <summary>Creates hosts with one replica each, configured by a configuration section.</summary>
internal static class ReplicaHosts
{
    /// <summary>Returns the section <c>Membership</c> for one replica of a group.</summary>
    public static Dictionary<string, string?> SettingsOf(ReplicaGroup group, string id)
    {
        Assert.True(group.Real.HasFlag(Real.Sockets), "Settings cannot name a network in memory.");
        var options = group.OptionsOf(id);
        var settings = new Dictionary<string, string?>
        {
            ["Membership:ClusterId"] = options.ClusterId,
            ["Membership:ReplicaId"] = id,
            ["Membership:DataFolder"] = options.DataFolder,
            ["Membership:Bootstrap"] = "true",
            ["Membership:ElectionTimeoutMinMs"] = $"{options.ElectionTimeoutMinMs}",
            ["Membership:ElectionTimeoutMaxMs"] = $"{options.ElectionTimeoutMaxMs}",
        };
        for (var i = 0; i < options.Replicas.Count; i++)
        {
            settings[$"Membership:Replicas:{i}:Id"] = options.Replicas[i].Id;
            settings[$"Membership:Replicas:{i}:Raft"] = options.Replicas[i].RaftAddress;
            settings[$"Membership:Replicas:{i}:Peer"] = options.Replicas[i].PeerAddress;
        }

        return settings;
    }

    /// <summary>Builds a host without starting it.</summary>
    public static IHost Build(IReadOnlyDictionary<string, string?> settings, ILoggerFactory? loggers = null, Action<IServiceCollection>? more = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.AddInMemoryCollection(settings);
        if (loggers is not null) builder.Services.AddSingleton(loggers);
        builder.Services.AddMembershipReplica(builder.Configuration.GetSection("Membership"));
        builder.Services.PostConfigure<MembershipReplicaOptions>(options => (options.SegmentBytes, options.FoundingPauseMs) = (ReplicaGroup.SegmentBytes, 0));
        more?.Invoke(builder.Services);
        return builder.Build();
    }
}
