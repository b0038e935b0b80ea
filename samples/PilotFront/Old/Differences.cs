using System.Globalization;
using Membership;
using Microsoft.Extensions.Logging;

namespace PilotFront.Old;

/// <summary>Keeps the differences that the front could not remove at the old registry. They are logged, shown by the health check, and tried again.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class Differences(FrontStore store, ILogger<Differences> log)
{
    private const string Network = "network ";
    private const string Node = "node ";
    private const string Key = "key of node ";

    /// <summary>All differences, each with its subject.</summary>
    public IReadOnlyList<string> All => store.Read(state => state.Differences.Select(difference => $"{difference.Key}: {difference.Value}").ToList());

    /// <summary>The networks that differ.</summary>
    public IEnumerable<NetworkId> Networks => IdsOf(Network).Select(id => new NetworkId((ushort)id));

    /// <summary>The nodes that differ.</summary>
    public IEnumerable<NodeId> Nodes => IdsOf(Node).Union(IdsOf(Key)).Select(id => new NodeId(id));

    /// <summary>Records the differences of a network; none when it is equal.</summary>
    public void Set(NetworkId network, IEnumerable<string> problems) => Set($"{Network}{network}", string.Join("; ", problems));

    /// <summary>Records the differences of a node, apart from its key.</summary>
    public void Set(NodeId node, IEnumerable<string> problems) => Set($"{Node}{node}", string.Join("; ", problems));

    /// <summary>Records why the old registry still has a former key of a node; null when it has the present key.</summary>
    public void SetKey(NodeId node, string? problem) => Set($"{Key}{node}", problem ?? "");

    /// <summary>Records the networks that only the old registry has.</summary>
    public void SetUnknown(IEnumerable<string> names) => Set("only at the old registry, where their members can still connect", string.Join(", ", names));

    /// <summary>Returns true while the old registry would accept a former key of the node.</summary>
    public bool HasFormerKey(NodeId node) => store.Read(state => state.Differences.ContainsKey($"{Key}{node}"));

    private void Set(string subject, string problem)
    {
        if (store.Read(state => state.Differences.GetValueOrDefault(subject, "")) == problem) return;
        store.Change(state =>
        {
            if (problem.Length == 0) state.Differences.Remove(subject);
            else state.Differences[subject] = problem;
        });
        if (problem.Length == 0) log.LogInformation("The registries agree again: {Subject}.", subject);
        else log.LogWarning("The old registry differs from the cluster: {Subject}: {Problem}.", subject, problem);
    }

    private List<uint> IdsOf(string kind) => store.Read(state => state.Differences.Keys
        .Where(subject => subject.StartsWith(kind, StringComparison.Ordinal))
        .Select(subject => uint.Parse(subject.AsSpan(kind.Length), CultureInfo.InvariantCulture)).ToList());
}
