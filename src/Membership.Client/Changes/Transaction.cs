using Membership.Protocol.Requests;
using Membership.Protocol.Signing;

namespace Membership.Client;

/// <summary>Up to 1000 changes that take effect together or not at all. <see cref="IMembership.RunTransactionAsync"/> sends them.</summary>
/// <remarks>
/// Each method adds one step. The step has the rules and the codes of the method of <see cref="IMembership"/> with the same name, and sees the effects of
/// the earlier steps. Not thread-safe.
/// </remarks>
public sealed class Transaction
{
    // A step depends on the cluster's id only if it proves a new key.
    private readonly List<Func<string, Change<object>>> _steps = [];
    private readonly List<Condition> _conditions = [];

    /// <summary>The number of steps. It is also the index of the next step, which <see cref="Rejected{T}.Step"/> can name.</summary>
    public int Count => _steps.Count;

    /// <summary>Adds a condition. It is checked before the first step.</summary>
    public Transaction Require(Condition condition)
    {
        ArgumentNullException.ThrowIfNull(condition);
        _conditions.Add(condition);
        return this;
    }

    /// <summary>Registers a node by its public key.</summary>
    /// <returns>An id that stands for the node in later steps. <see cref="TransactionResult.IdOf(NodeId)"/> returns the real one.</returns>
    public NodeId RegisterNode(PublicKey key, string? externalId = null) => TransactionStep.NodeOf(Add(Changes.RegisterNode(key, externalId)).Count - 1);

    /// <summary>Creates a network.</summary>
    /// <returns>The network for later steps. <see cref="TransactionResult.IdOf(NetworkRef)"/> returns its id.</returns>
    public NetworkRef CreateNetwork(NewNetwork network) => new() { Step = Add(Changes.CreateNetwork(network)).Count - 1 };

    /// <summary>Replaces the key of an existing node. Do not dispose the key before the transaction is sent.</summary>
    public Transaction RotateNodeKey(NodeId node, NodeKey newKey)
    {
        ArgumentNullException.ThrowIfNull(newKey);
        return Add(cluster => Changes.RotateNodeKey(node, newKey, cluster));
    }

    /// <summary>Deletes a node and removes it from every network.</summary>
    public Transaction DeregisterNode(NodeId node) => Add(Changes.DeregisterNode(node));

    /// <summary>Sets a node's external id.</summary>
    public Transaction SetExternalId(NodeId node, string externalId) => Add(Changes.SetExternalId(node, externalId));

    /// <summary>Sets a node's task-exec flag.</summary>
    public Transaction SetTaskExec(NodeId node, bool enabled) => Add(Changes.SetTaskExec(node, enabled));

    /// <summary>Deletes a network with its members, tags, invites and values.</summary>
    public Transaction DeleteNetwork(NetworkRef network) => Add(Changes.DeleteNetwork(network));

    /// <summary>Renames a network.</summary>
    public Transaction RenameNetwork(NetworkRef network, string name) => Add(Changes.RenameNetwork(network, name));

    /// <summary>Sets the enterprise flag of a network.</summary>
    public Transaction SetNetworkEnterprise(NetworkRef network, bool enterprise) => Add(Changes.SetNetworkEnterprise(network, enterprise));

    /// <summary>Sets the join rule of a network.</summary>
    public Transaction SetJoinRule(NetworkRef network, JoinRule rule, string? token = null) => Add(Changes.SetJoinRule(network, rule, token));

    /// <summary>Sets or removes a network's admin token.</summary>
    public Transaction SetNetworkAdminToken(NetworkRef network, string? token) => Add(Changes.SetNetworkAdminToken(network, token));

    /// <summary>Changes the policy of an enterprise network.</summary>
    public Transaction SetNetworkPolicy(NetworkRef network, PolicyChange change) => Add(Changes.SetNetworkPolicy(network, change));

    /// <summary>Sets or removes a network's expression policy.</summary>
    public Transaction SetExprPolicy(NetworkRef network, string? document) => Add(Changes.SetExprPolicy(network, document));

    /// <summary>Replaces the pre-assigned roles of an enterprise network.</summary>
    public Transaction SetRbacPreassignments(NetworkRef network, IReadOnlyList<PreAssignment> roles) => Add(Changes.SetRbacPreassignments(network, roles));

    /// <summary>Adds a node to a network.</summary>
    public Transaction JoinNetwork(NodeId node, NetworkRef network, string? token = null) => Add(Changes.JoinNetwork(node, network, token));

    /// <summary>Ends a node's membership of a network.</summary>
    public Transaction LeaveNetwork(NodeId node, NetworkRef network) => Add(Changes.LeaveNetwork(node, network));

    /// <summary>Removes a member from an enterprise network.</summary>
    public Transaction KickMember(NetworkRef network, NodeId target) => Add(Changes.KickMember(network, target));

    /// <summary>Promotes a member of an enterprise network to admin.</summary>
    public Transaction PromoteMember(NetworkRef network, NodeId target) => Add(Changes.PromoteMember(network, target));

    /// <summary>Demotes an admin of an enterprise network to a plain member.</summary>
    public Transaction DemoteMember(NetworkRef network, NodeId target) => Add(Changes.DemoteMember(network, target));

    /// <summary>Makes another member the owner of an enterprise network.</summary>
    public Transaction TransferOwnership(NetworkRef network, NodeId newOwner) => Add(Changes.TransferOwnership(network, newOwner));

    /// <summary>Replaces a member's tags: up to 10, each 1 to 32 characters of <c>a-z 0-9 -</c>.</summary>
    public Transaction SetMemberTags(NetworkRef network, NodeId target, IReadOnlyList<string> tags) => Add(Changes.SetMemberTags(network, target, tags));

    /// <summary>Adds tags to a member.</summary>
    public Transaction AddMemberTags(NetworkRef network, NodeId target, IReadOnlyList<string> tags) => Add(Changes.AddMemberTags(network, target, tags));

    /// <summary>Removes tags from a member.</summary>
    public Transaction RemoveMemberTags(NetworkRef network, NodeId target, IReadOnlyList<string> tags) => Add(Changes.RemoveMemberTags(network, target, tags));

    /// <summary>Invites a node to a network.</summary>
    public Transaction InviteToNetwork(NetworkRef network, NodeId inviter, NodeId target) => Add(Changes.InviteToNetwork(network, inviter, target));

    /// <summary>Accepts or declines an invite.</summary>
    public Transaction RespondInvite(NodeId node, NetworkRef network, bool accept) => Add(Changes.RespondInvite(node, network, accept));

    /// <summary>Revokes an invite.</summary>
    public Transaction RevokeInvite(NetworkRef network, NodeId target) => Add(Changes.RevokeInvite(network, target));

    /// <summary>Makes a node a member with a role, under any join rule.</summary>
    public Transaction SetMember(NetworkRef network, NodeId target, Role role) => Add(Changes.SetMember(network, target, role));

    /// <summary>Sets, moves or removes the end of a membership.</summary>
    public Transaction SetMemberExpiry(NetworkRef network, NodeId target, Expiry expiry) => Add(Changes.SetMemberExpiry(network, target, expiry));

    /// <summary>Sets, moves or removes the fixed end of a node.</summary>
    public Transaction SetNodeExpiry(NodeId node, Expiry expiry) => Add(Changes.SetNodeExpiry(node, expiry));

    /// <summary>Lets a node end unless it renews itself within each lifetime. Null makes it permanent.</summary>
    public Transaction SetNodeEphemeral(NodeId node, TimeSpan? lifetime) => Add(Changes.SetNodeEphemeral(node, lifetime));

    /// <summary>Keeps an ephemeral node for another lifetime.</summary>
    public Transaction RenewNode(NodeId node) => Add(Changes.RenewNode(node));

    /// <summary>Generates a join key. The answer of the step shows it.</summary>
    public Transaction CreateJoinKey(NetworkRef network, NewJoinKey key) => Add(Changes.CreateJoinKey(network, key));

    /// <summary>Removes a join key.</summary>
    public Transaction RevokeJoinKey(NetworkRef network, uint keyId) => Add(Changes.RevokeJoinKey(network, keyId));

    /// <summary>Adds a node to the network of a join key.</summary>
    public Transaction JoinWithKey(NodeId node, string key) => Add(Changes.JoinWithKey(node, key));

    /// <summary>Asks to join a network.</summary>
    public Transaction RequestJoin(NodeId node, NetworkRef network) => Add(Changes.RequestJoin(node, network));

    /// <summary>Approves or declines a join request.</summary>
    public Transaction DecideJoinRequest(NetworkRef network, NodeId target, bool approve) => Add(Changes.DecideJoinRequest(network, target, approve));

    /// <summary>Removes the join request of a node.</summary>
    public Transaction WithdrawJoinRequest(NodeId node, NetworkRef network) => Add(Changes.WithdrawJoinRequest(node, network));

    /// <summary>Sets the rules for all values with one name.</summary>
    public Transaction DeclareValue(ValueDeclaration declaration) => Add(Changes.DeclareValue(declaration));

    /// <summary>Creates or replaces a value.</summary>
    public Transaction SetValue(ScopeRef scope, string name, ValueContent content) => Add(Changes.SetValue(scope, name, content));

    /// <summary>Removes a value.</summary>
    public Transaction RemoveValue(ScopeRef scope, string name) => Add(Changes.RemoveValue(scope, name));

    /// <summary>Returns the request for the present steps and conditions.</summary>
    internal Change<TransactionResult> ToChange(string cluster)
    {
        Change<object>[] steps = [.. _steps.Select(step => step(cluster))];
        Condition[] conditions = [.. _conditions];
        var command = new WireCommand("run_transaction", f => f.WriteSteps(steps.Select(step => step.Command)).Write(conditions));
        return new(command with { ShowsKey = steps.Any(step => step.Command.ShowsKey), CreatesKey = steps.Any(step => step.Command.CreatesKey) }, Read);

        TransactionResult Read(AnswerReader a)
        {
            var answers = a.List(FieldNames.Steps, step => step);
            return answers.Length == steps.Length
                ? new([.. steps.Select((step, i) => step.Read(answers[i]))])
                : throw new InvalidDataException("The answer has another number of steps than the transaction.");
        }
    }

    private Transaction Add<T>(Change<T> change)
        where T : notnull => Add(_ => change);

    private Transaction Add<T>(Func<string, Change<T>> make)
        where T : notnull
    {
        var max = Limits.Production.TransactionStepsMax;
        if (_steps.Count == max) throw new InvalidOperationException($"A transaction has at most {max} steps.");
        _steps.Add(cluster =>
        {
            var change = make(cluster);
            return new(change.Command, a => change.Read(a));
        });
        return this;
    }
}
