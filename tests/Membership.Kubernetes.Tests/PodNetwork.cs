using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using k8s.Models;
using Xunit;

namespace Membership.Kubernetes.Tests;

/// <summary>
/// Runs the pods of a manifest as a kubelet would: each in namespaces of its own, with a new address, its volumes and its account. A name server publishes
/// the addresses. This process must have its own network and mounts: see <c>tests/Scripts/pods.sh</c>.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class PodNetwork(Manifest manifest) : ProcessCluster(manifest.PodNames)
{
    private const string NameServer = "10.9.0.254";
    private const string NameServerOfIPv6 = "fd09::254";

    private readonly ConcurrentDictionary<string, IPAddress> _addresses = new();
    private readonly HttpClient _probes = new(new SocketsHttpHandler { UseProxy = false, PooledConnectionLifetime = TimeSpan.Zero }) { Timeout = Wait.Limit };
    private ChildProcess? _names;
    private int _started;

    /// <summary>Whether new pods get only an IPv6 address. Otherwise they get only an IPv4 address.</summary>
    public bool UsesIPv6 { get; set; } = Socket.OSSupportsIPv6;

    /// <summary>The files of the Secret.</summary>
    public string Secret => Path.Combine(Folder, "mounted-secret");

    private string Hosts => Path.Combine(Folder, "hosts");

    public IPAddress AddressOf(string pod) => _addresses[pod];

    public async Task OpenAsync()
    {
        Launcher = LaunchPod;
        await File.WriteAllTextAsync(Hosts, "");
        await ChildProcess.RunAsync("bash", "-ec", $"""
            chmod 755 {Folder}
            mkdir {Folder}/image {Secret}
            mount --bind {Path.GetDirectoryName(Server)} {Folder}/image
            ip link add switch address 02:00:00:00:00:01 type bridge
            ip address add {NameServer}/24 dev switch
            {(UsesIPv6 ? $"ip address add {NameServerOfIPv6}/64 dev switch nodad" : "")}
            ip link set switch up
            printf 'nameserver {NameServer}\nnameserver {NameServerOfIPv6}\n' >{Folder}/resolv.conf
            printf 'search {manifest.Set.Namespace()}.svc.cluster.local svc.cluster.local cluster.local\noptions ndots:5\n' >>{Folder}/resolv.conf
            mount --bind {Folder}/resolv.conf /etc/resolv.conf
            """);
        _names = ChildProcess.Start(["dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--local=/#/", $"--addn-hosts={Hosts}"]);
        await Wait.UntilAsync(() => _names.Log.Contains(Hosts, StringComparison.Ordinal), "the name server");
    }

    /// <summary>Starts a pod with a new address, and waits for its startup probe.</summary>
    public async Task StartAsync(string pod)
    {
        Launch(pod, manifest.ArgumentsOf(pod));
        Publish();
        await PassAsync(pod, manifest.Container.StartupProbe);
    }

    /// <summary>Deletes a pod whose hook has ended, by SIGTERM. Its volume stays.</summary>
    public async Task DeleteAsync(string pod)
    {
        await StopAsync(pod);
        Assert.Equal(0, await ProcessOf(pod).Exit);
        Publish();
    }

    /// <summary>Ends a pod at once, as the failure of its machine does.</summary>
    public async Task FailAsync(string pod)
    {
        await KillAsync(pod);
        Publish();
    }

    public Task PassAsync(string pod, V1Probe probe) =>
        Wait.ForAsync(() => ProbeAsync(pod, probe), passes => passes is true, $"{probe.HttpGet.Path} of {pod}", () => Logs);

    /// <summary>Returns whether a probe passes; null when the pod does not listen.</summary>
    public async Task<bool?> ProbeAsync(string pod, V1Probe probe)
    {
        try
        {
            var endPoint = new IPEndPoint(AddressOf(pod), manifest.PortOf(probe.HttpGet.Port.Value));
            using var answer = await _probes.GetAsync(new Uri($"http://{endPoint}{probe.HttpGet.Path}"));
            return answer.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    public override async ValueTask DisposeAsync()
    {
        await KillAsync(Ids);
        if (_names is not null) await _names.DisposeAsync();
        _probes.Dispose();
        await ChildProcess.RunAsync("umount", $"{Folder}/image");
        await base.DisposeAsync();
    }

    private ChildProcess LaunchPod(Launch launch)
    {
        var (pod, number, account) = (launch.Id, Interlocked.Increment(ref _started), manifest.Pod.SecurityContext);
        var address = _addresses[pod] = IPAddress.Parse(UsesIPv6 ? $"fd09::{number}" : $"10.9.0.{number}");
        var secretMode = Convert.ToString(manifest.Pod.Volumes.Single().Secret.DefaultMode!.Value, 8);
        var mounts = manifest.Container.VolumeMounts.Select(mount => $"""
            mount -t tmpfs none {Path.GetDirectoryName(mount.MountPath)}
            mkdir {mount.MountPath}
            mount --bind {(mount.ReadOnlyProperty is true ? $"-o ro {Secret}" : DataOf(pod))} {mount.MountPath}
            """);
        var script = $"""
            ip link add eth0 type veth peer name pod{number} netns {Environment.ProcessId}
            nsenter --target {Environment.ProcessId} --net ip link set pod{number} master switch up
            ip address add {address}/{(UsesIPv6 ? "64 nodad" : "24")} dev eth0
            ip link set eth0 up
            ip link set lo up
            install -d -m 2770 -g {account.FsGroup} {DataOf(pod)}
            chgrp {account.FsGroup} {Secret}/*
            chmod {secretMode} {Secret}/*
            {string.Join('\n', mounts)}
            mount -o remount,bind,{(manifest.Container.SecurityContext.ReadOnlyRootFilesystem is true ? "ro" : "rw")} /
            exec setpriv --reuid {account.RunAsUser} --regid {account.RunAsGroup} --clear-groups env -i "$@"
            """;
        var runtime = Path.GetFullPath(Path.Combine(System.Runtime.InteropServices.RuntimeEnvironment.GetRuntimeDirectory(), "../../.."));
        return launch.Run(
        [
            "unshare", "--net", "--mount", "bash", "-ec", script, pod, $"DOTNET_ROOT={runtime}",
            .. manifest.VariablesOf(pod).Select(one => $"{one.Key}={one.Value}"), $"{Folder}/image/membership-server",
        ]);
    }

    private void Publish()
    {
        File.WriteAllLines(Hosts, Running.Select(pod => $"{AddressOf(pod)} {manifest.HostOf(pod)}.cluster.local"));
        _names!.Signal(UnixSignal.HangUp);
    }
}
