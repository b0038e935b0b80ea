using System.Collections.Immutable;
using Membership.Pilot.StateFiles;
using Membership.Snapshots;

namespace Membership.Pilot.Translation;

/// <summary>Translates the members of networks with their roles, tags and dates.</summary>
internal sealed class MemberTranslation(StateFile file, NodeTranslation nodes, Dates dates, NoteList notes)
{
    // By the position of a live node: the number of memberships that the node lists, and of those that it does not list.
    private readonly int[] _listed = new int[file.Nodes.Count];
    private readonly int[] _unlisted = new int[file.Nodes.Count];

    /// <summary>Returns the members of a network in join order: each once, and only translated nodes.</summary>
    public List<uint> Select(StoredNetwork network)
    {
        var id = new NetworkId(network.Id);
        var members = new List<uint>(network.Members.Count);
        var seen = new HashSet<uint>(network.Members.Count);
        var (unknown, repeated) = (0, 0);
        foreach (var node in network.Members)
        {
            if (!seen.Add(node)) repeated++;
            else if (nodes.IsTranslated(node)) members.Add(node);
            else if (!nodes.IsLeftOut(node)) unknown++;
        }

        if (unknown > 0)
            notes.AddNetwork(PilotImportCodes.MemberUnknown, id, $"The file has no key for {NoteList.Count(unknown, "member")} of network {id}. They are left out.", unknown);
        if (repeated > 0)
            notes.AddNetwork(PilotImportCodes.MemberTwice, id, $"Network {id} lists members twice. Each is a member once.", repeated);
        var former = network.Roles.Keys.Concat(network.Tags.Keys).Where(node => !seen.Contains(node)).Distinct().Count();
        if (former > 0)
        {
            notes.AddNetwork(
                PilotImportCodes.FormerMemberDropped, id, $"Network {id} has roles or tags of {NoteList.Count(former, "node")} that left. They are left out.", former);
        }

        return members;
    }

    /// <summary>Adds the selected members of a network to the state.</summary>
    public void AddTo(StateBuilder state, StoredNetwork stored, List<uint> members, long createdAt)
    {
        if (members.Count == 0) return;
        var id = new NetworkId(stored.Id);
        var owner = ChooseOwner(stored, members);
        var joined = createdAt;
        foreach (var node in members)
        {
            // The first member is usually the creator.
            if (node != members[0] || file.JoinDates.ContainsKey((node, stored.Id))) joined = dates.Joined(node, stored.Id, joined);
            var role = node == owner ? Role.Owner : stored.Roles.GetValueOrDefault(node, Role.Member) is Role.Member ? Role.Member : Role.Admin;
            state.AddMember(id, new(node), new(role, joined, JoinRevision: 0, TranslateTags(stored, node)));

            // An owner that the operator has seated does not list the network yet.
            if (stored.Members.Count > 0) Compare(stored.Id, node);
        }
    }

    /// <summary>Reports the nodes that list other networks than those that have them as members.</summary>
    public void AddDifferences()
    {
        for (var i = 0; i < _listed.Length; i++)
        {
            var node = file.Nodes[i];
            var differences = file.ListedNetworks(node).Length - _listed[i] + _unlisted[i];
            if (differences == 0 || !nodes.IsTranslated(node.Id)) continue;
            notes.Notes.Add(new(
                PilotImportCodes.MembershipDiffers,
                null,
                new(node.Id),
                differences,
                $"Node {node.Id} and {NoteList.Count(differences, "network")} disagree about its membership. The lists of the networks decide."));
        }
    }

    // An owner that left an enterprise network had no successor. Directories and pre-assignments could make several owners. Returns 0 for the registry.
    private uint ChooseOwner(StoredNetwork stored, List<uint> members)
    {
        var id = new NetworkId(stored.Id);
        var owners = members.Where(node => stored.Roles.GetValueOrDefault(node) == Role.Owner).ToList();
        if (owners.Count == 1) return owners[0];
        if (owners.Count > 1)
        {
            notes.AddMember(
                PilotImportCodes.OwnersReduced,
                id,
                new(owners[0]),
                $"Network {id} had {owners.Count} owners. Node {owners[0]} joined first and stays the owner. The others are admins.",
                owners.Count - 1);
            return owners[0];
        }

        var admin = members.Find(node => stored.Roles.GetValueOrDefault(node) == Role.Admin);
        var hadOwner = stored.Members.Exists(node => stored.Roles.GetValueOrDefault(node) == Role.Owner);
        var reason = hadOwner ? $"The owner of network {id} is left out" : $"Network {id} had no owner";
        var successor = admin == 0 ? "It has no admin, so the registry becomes the owner." : $"Node {admin} becomes the owner, as the admin that joined first.";
        notes.AddMember(PilotImportCodes.OwnerChosen, id, new(admin), $"{reason}. {successor}");
        return admin;
    }

    private ImmutableArray<string> TranslateTags(StoredNetwork stored, uint node)
    {
        if (!stored.Tags.TryGetValue(node, out var given)) return [];
        var limits = Limits.Production;
        ImmutableArray<string> tags =
            [.. given.Where(tag => NameRules.IsLabel(tag, limits.TagBytesMax)).Distinct(StringComparer.Ordinal).Take(limits.TagsMax)];
        if (given.Count > tags.Length)
        {
            notes.AddMember(
                PilotImportCodes.TagsDropped,
                new(stored.Id),
                new(node),
                $"Tags of node {node} in network {stored.Id} are duplicated, invalid or more than {limits.TagsMax}. The others stay.",
                given.Count - tags.Length);

            // An expression policy can deny by a tag.
            if (!stored.ExprPolicy.IsEmpty && given.Except(tags).Any()) notes.MarkWidening();
        }

        return tags;
    }

    private void Compare(ushort network, uint node)
    {
        var live = nodes.LiveIndexOf(node);
        if (live < 0) return;
        if (file.ListedNetworks(file.Nodes[live]).BinarySearch(network) >= 0) _listed[live]++;
        else _unlisted[live]++;
    }
}
