using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using k8s.Models;
using ThreeNodeCluster;
using Xunit;

namespace Membership.EndToEnd.Kubernetes;

/// <summary>
/// Runs the pods of a manifest as a kubelet would: each in namespaces of its own, with a new address, its volumes and its account. A name server publishes
/// the addresses. This process must have its own network and mounts: see <c>tests/Scripts/pods.sh</c>.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class PodNetwork(Manifest manifest, string folder) : IAsyncDisposable
{
    private const string NameServer = "10.9.0.254";
    private const string NameServerOfIPv6 = "fd09::254";

    private readonly ConcurrentDictionary<string, (IPAddress Address, ReplicaProcess Process)> _pods = new();
    private readonly HttpClient _probes = new(new SocketsHttpHandler { UseProxy = false, PooledConnectionLifetime = TimeSpan.Zero });
    private ReplicaProcess? _names;
    private int _started;

    /// <summary>Whether new pods get only an IPv6 address. Otherwise they get only an IPv4 address.</summary>
    public bool UsesIPv6 { get; set; } = Socket.OSSupportsIPv6;

    /// <summary>The files of the Secret.</summary>
    public string Secret => Path.Combine(folder, "mounted-secret");

    public string Logs => string.Join('\n', _pods.Select(pod => $"{pod.Key}:\n{pod.Value.Process.Log}"));

    private string Hosts => Path.Combine(folder, "hosts");

    public IPAddress AddressOf(string pod) => _pods[pod].Address;

    public string VolumeOf(string pod) => Path.Combine(folder, pod);

    public async Task OpenAsync()
    {
        await File.WriteAllTextAsync(Hosts, "");
        await RunAsync($"""
            chmod 755 {folder}
            mkdir {folder}/image {Secret}
            mount --bind {AppContext.BaseDirectory} {folder}/image
            ip link add switch address 02:00:00:00:00:01 type bridge
            ip address add {NameServer}/24 dev switch
            {(UsesIPv6 ? $"ip address add {NameServerOfIPv6}/64 dev switch nodad" : "")}
            ip link set switch up
            printf 'nameserver {NameServer}\nnameserver {NameServerOfIPv6}\n' >{folder}/resolv.conf
            printf 'search {manifest.Set.Namespace()}.svc.cluster.local svc.cluster.local cluster.local\noptions ndots:5\n' >>{folder}/resolv.conf
            mount --bind {folder}/resolv.conf /etc/resolv.conf
            """);
        string[] arguments =
            ["--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--local=/#/", $"--addn-hosts={Hosts}"];
        _names = ReplicaProcess.Start("names", Path.Combine(folder, "names"), arguments, "dnsmasq");
        await Wait.UntilAsync(() => _names.Log.Contains(Hosts, StringComparison.Ordinal), "the name server");
    }

    /// <summary>Starts a pod with a new address, and waits for its startup probe.</summary>
    public async Task StartAsync(string pod)
    {
        var (number, account) = (Interlocked.Increment(ref _started), manifest.Pod.SecurityContext);
        var address = IPAddress.Parse(UsesIPv6 ? $"fd09::{number}" : $"10.9.0.{number}");
        var secretMode = Convert.ToString(manifest.Pod.Volumes.Single().Secret.DefaultMode!.Value, 8);
        var mounts = manifest.Container.VolumeMounts.Select(mount => $"""
            mount -t tmpfs none {Path.GetDirectoryName(mount.MountPath)}
            mkdir {mount.MountPath}
            mount --bind {(mount.ReadOnlyProperty is true ? $"-o ro {Secret}" : VolumeOf(pod))} {mount.MountPath}
            """);
        var script = $"""
            ip link add eth0 type veth peer name pod{number} netns {Environment.ProcessId}
            nsenter --target {Environment.ProcessId} --net ip link set pod{number} master switch up
            ip address add {address}/{(UsesIPv6 ? "64 nodad" : "24")} dev eth0
            ip link set eth0 up
            ip link set lo up
            install -d -m 2770 -g {account.FsGroup} {VolumeOf(pod)}
            chgrp {account.FsGroup} {Secret}/*
            chmod {secretMode} {Secret}/*
            {string.Join('\n', mounts)}
            mount -o remount,bind,{(manifest.Container.SecurityContext.ReadOnlyRootFilesystem is true ? "ro" : "rw")} /
            exec setpriv --reuid {account.RunAsUser} --regid {account.RunAsGroup} --clear-groups env -i "$@"
            """;
        var runtime = Path.GetFullPath(Path.Combine(System.Runtime.InteropServices.RuntimeEnvironment.GetRuntimeDirectory(), "../../.."));
        string[] arguments =
        [
            "--net", "--mount", "bash", "-ec", script, pod, $"DOTNET_ROOT={runtime}", .. manifest.VariablesOf(pod).Select(one => $"{one.Key}={one.Value}"),
            $"{folder}/image/membership-server", .. manifest.ArgumentsOf(pod),
        ];
        _pods[pod] = (address, ReplicaProcess.Start(pod, VolumeOf(pod), arguments, "unshare"));
        Publish();
        await PassAsync(pod, manifest.Container.StartupProbe);
    }

    /// <summary>Deletes a pod: waits for its hook, and ends it with SIGTERM. Its volume stays.</summary>
    public async Task DeleteAsync(string pod)
    {
        await Task.Delay(TimeSpan.FromSeconds(manifest.Container.Lifecycle.PreStop.Sleep.Seconds));
        var process = _pods[pod].Process;
        UnixSignal.Terminate.SendTo(process.ProcessId);
        Assert.Equal(0, await process.Exit.WaitAsync(TimeSpan.FromSeconds(manifest.Pod.TerminationGracePeriodSeconds!.Value)));
        await KillAsync(pod);
    }

    /// <summary>Ends a pod at once, as the failure of its machine does.</summary>
    public async Task KillAsync(string pod)
    {
        Assert.True(_pods.TryRemove(pod, out var ended));
        await using (ended.Process) await ended.Process.KillAsync();
        Publish();
    }

    public Task PassAsync(string pod, V1Probe probe) => Wait.ForAsync(() => ProbeAsync(pod, probe), passes => passes, $"{probe.HttpGet.Path} of {pod}", () => Logs);

    public async Task<bool> ProbeAsync(string pod, V1Probe probe)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(probe.TimeoutSeconds!.Value));
        try
        {
            var endPoint = new IPEndPoint(AddressOf(pod), manifest.PortOf(probe.HttpGet.Port.Value));
            using var answer = await _probes.GetAsync(new Uri($"http://{endPoint}{probe.HttpGet.Path}"), limit.Token);
            return answer.IsSuccessStatusCode;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return false;
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var pod in _pods.Keys) await KillAsync(pod);
        if (_names is not null) await _names.DisposeAsync();
        _probes.Dispose();
        await RunAsync($"umount {folder}/image");
    }

    private static async Task RunAsync(string script)
    {
        using var shell = Process.Start(new ProcessStartInfo("bash", ["-ec", script]) { RedirectStandardError = true })!;
        var errors = await shell.StandardError.ReadToEndAsync();
        await shell.WaitForExitAsync();
        Assert.True(shell.ExitCode == 0, errors);
    }

    private void Publish()
    {
        lock (_pods) File.WriteAllLines(Hosts, _pods.Select(pod => $"{pod.Value.Address} {manifest.HostOf(pod.Key)}.cluster.local"));
        UnixSignal.HangUp.SendTo(_names!.ProcessId);
    }
}
