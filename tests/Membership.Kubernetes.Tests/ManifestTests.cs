using k8s.Models;
using Membership.Server.Settings;
using Microsoft.Extensions.Configuration;
using Xunit;

namespace Membership.Kubernetes.Tests;

/// <summary>The manifest fits the Kubernetes API and the server.</summary>
public sealed class ManifestTests
{
    private readonly Manifest _manifest = new(Manifest.Text);

    [Fact]
    public void The_parts_refer_to_each_other()
    {
        var labels = _manifest.Set.Spec.Template.Metadata.Labels;
        Assert.Equal(labels, _manifest.Set.Spec.Selector.MatchLabels);
        Assert.Equal(labels, _manifest.Objects.OfType<V1PodDisruptionBudget>().Single().Spec.Selector.MatchLabels);
        Assert.All(_manifest.Objects.OfType<V1Service>(), service =>
        {
            Assert.Equal(labels, service.Spec.Selector);
            Assert.All(service.Spec.Ports, port => Assert.Contains(_manifest.Container.Ports, own => own.Name == port.TargetPort.Value));
        });
    }

    [Fact]
    public void The_founders_can_find_each_other_before_they_are_ready() =>
        Assert.Equal(("Parallel", true), (_manifest.Set.Spec.PodManagementPolicy, _manifest.Headless.Spec.PublishNotReadyAddresses));

    [Fact]
    public void Kubernetes_neither_stops_nor_places_two_voters_together()
    {
        Assert.Equal("OnDelete", _manifest.Set.Spec.UpdateStrategy?.Type);
        Assert.Equal("1", _manifest.Objects.OfType<V1PodDisruptionBudget>().Single().Spec.MaxUnavailable.Value);
        var apart = Assert.Single(_manifest.Pod.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution);
        Assert.Equal("kubernetes.io/hostname", apart.TopologyKey);
        Assert.Equal(_manifest.Set.Spec.Template.Metadata.Labels, apart.LabelSelector.MatchLabels);
    }

    [Fact]
    public void A_deleted_pod_serves_until_the_Service_has_dropped_it() => Assert.InRange(
        _manifest.Container.Lifecycle.PreStop.Sleep.Seconds, 1, _manifest.Pod.TerminationGracePeriodSeconds!.Value - 1);

    [Theory]
    [InlineData("install.md")]
    [InlineData("kubernetes.md")]
    public void The_documented_image_is_for_linux(string page) => Assert.Contains(
        "--os linux",
        File.ReadLines(Path.Combine(SourceTree.Root, "src", "docs", "operate", page)).Single(line => line.Contains("PublishContainer", StringComparison.Ordinal)),
        StringComparison.Ordinal);

    [Fact]
    public void The_arguments_name_every_pod()
    {
        var settings = ReplicaSettings.Collect(_manifest.ArgumentsOf("membership-1"), new ConfigurationBuilder().Build());
        Assert.Equal("membership-1", settings["id"]);
        Assert.Equal(_manifest.PodNames.Select(pod => $"{pod}={_manifest.HostOf(pod)}:{_manifest.PortOf("replicas")}"), settings["replicas"]!.Split(','));
    }

    [Theory]
    [InlineData("livenessProbe:", "livenesProbe:")]
    [InlineData("replicas: 3", "replicas: three")]
    public void The_schema_check_finds_a_mistake(string right, string wrong) =>
        Assert.ThrowsAny<YamlDotNet.Core.YamlException>(() => new Manifest(Manifest.Text.Replace(right, wrong, StringComparison.Ordinal)));
}
