namespace Membership.State;

internal static partial class Invariants
{
    private sealed partial class InvariantCheck
    {
        private void CheckMachines()
        {
            ref readonly var machines = ref _t.Machines;
            foreach (var (node, _) in machines.Seen) Require(node.IsNobody || _t.Nodes.ContainsKey(node), $"I17: the missing node {node} has a last seen time");
            foreach (var (node, _) in machines.Claims) Require(_t.Nodes.ContainsKey(node), $"I17: the missing node {node} has a host name");
            foreach (var ((node, network), name) in machines.Names)
                Require(_t.Members.Contains(network, node) && MemberNames.IsValid(name), $"I17: the name of node {node} in network {network} is not valid");
            foreach (var ((node, network), _) in machines.Pending)
                Require(_t.Members.Contains(network, node), $"I17: node {node} has an enrolment in network {network}, but is not a member");

            Require(machines.ByName.Count == machines.Names.Count, "I17: two members of a network have the same name");
            Require(machines.Plan is null || _t.Values.DeclarationOf(machines.Plan.ValueName) is { Unique: true }, "I17: the addresses are not unique values");
        }

        private void CheckDerivedMachines(in MachineTables rebuilt)
        {
            RequireSame(_t.Machines.ByName, rebuilt.ByName, "members by name");
            RequireSame(_t.Machines.Due, rebuilt.Due, "due enrolment steps");
            RequireSame(_t.Machines.Holders, rebuilt.Holders, "members by address");
            RequireSame(_t.Machines.Taken, rebuilt.Taken, "taken addresses");
            RequireSame(_t.Machines.Shared, rebuilt.Shared, "shared addresses");
        }

        private void RebuildMachines(Draft draft)
        {
            if (_t.Machines.Settings is { } settings) draft.PutMachineSettings(settings);
            foreach (var (node, time) in _t.Machines.Seen) draft.PutSeen(node, time);
            foreach (var (node, hostName) in _t.Machines.Claims) draft.PutClaim(node, hostName);
            foreach (var (member, name) in _t.Machines.Names) draft.PutName(member, name);
            foreach (var (member, pending) in _t.Machines.Pending) draft.PutPending(member, pending);
        }
    }
}
