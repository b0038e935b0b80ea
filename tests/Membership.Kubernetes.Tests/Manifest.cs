using k8s;
using k8s.Models;

namespace Membership.Kubernetes.Tests;

/// <summary>The Kubernetes manifest, read with the types of the Kubernetes API. An unknown field or a value of the wrong type is an error.</summary>
internal sealed class Manifest(string text)
{
    public static string Text => File.ReadAllText(Path.Combine(SourceTree.Root, "src", "Membership.Server", "deploy", "kubernetes.yaml"));

    public IReadOnlyList<object> Objects { get; } = KubernetesYaml.LoadAllFromString(text, strict: true);

    /// <summary>True while the ConfigMap for the first start exists.</summary>
    public bool IsFirstStart { get; set; } = true;

    public V1StatefulSet Set => Objects.OfType<V1StatefulSet>().Single();

    public V1PodSpec Pod => Set.Spec.Template.Spec;

    public V1Container Container => Pod.Containers.Single();

    public V1Service Headless => Objects.OfType<V1Service>().Single(service => service.Name() == Set.Spec.ServiceName);

    public V1Service ForClients => Objects.OfType<V1Service>().Single(service => service != Headless);

    public string[] PodNames => [.. Enumerable.Range(0, Set.Spec.Replicas!.Value).Select(number => $"{Set.Name()}-{number}")];

    public string ClientHost => $"{ForClients.Name()}.{ForClients.Namespace()}.svc";

    public string HostOf(string pod) => $"{pod}.{Headless.Name()}.{Set.Namespace()}.svc";

    public int PortOf(string name) => Container.Ports.Single(port => port.Name == name).ContainerPort;

    public Dictionary<string, string> VariablesOf(string pod) =>
        Container.Env.Where(variable => ValueOf(variable, pod) is not null).ToDictionary(variable => variable.Name, variable => ValueOf(variable, pod)!);

    public string[] ArgumentsOf(string pod) =>
    [
        .. Container.Args.Select(argument => VariablesOf(pod).Aggregate(
            argument, (expanded, variable) => expanded.Replace($"$({variable.Key})", variable.Value, StringComparison.Ordinal))),
    ];

    private string? ValueOf(V1EnvVar variable, string pod) => variable.ValueFrom switch
    {
        null => variable.Value,
        { FieldRef.FieldPath: "metadata.name" } => pod,
        { ConfigMapKeyRef: { Name: "first-start", Key: "bootstrap", Optional: true } } => IsFirstStart ? "true" : null,
        _ => throw new NotSupportedException(),
    };
}
