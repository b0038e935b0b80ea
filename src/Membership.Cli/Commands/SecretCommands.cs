using System.CommandLine;
using System.Text;
using Membership.Cli.Connections;
using Membership.Cli.Errors;
using Membership.Cli.Files;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Protocol.Tokens;
using Membership.Replication.Storage;

namespace Membership.Cli.Commands;

/// <summary><c>membership secret …</c></summary>
/// <remarks>
/// Each step changes the secret file, which the operator then gives to all replicas. A step first checks that all replicas run with the result of the
/// previous one. A repeated step changes nothing.
/// </remarks>
internal static class SecretCommands
{
    private static readonly Argument<string> SecretFile = new("FILE") { Description = "the cluster secret file" };
    private static readonly Option<bool> Force = new("--force")
    {
        Description = "revoke the join keys and invalidate the tokens that depend on the old secret",
    };

    public static IEnumerable<ToolCommand> All =>
    [
        new OfflineCommand("secret add", "Adds a new secret to the secret file (offline). Replicas will accept it, but not use it yet.", [SecretFile], Add),

        new RegistryCommand("secret switch", "Switches to the new secret, provided all replicas accept it. Registry admins only.", [SecretFile], SwitchAsync),

        new RegistryCommand(
            "secret tokens", "Lists the tokens and join keys that depend on an old secret. Registry admins only.", [SecretFile], ListAsync),

        new RegistryCommand(
            "secret retire", "Removes the old secret from the file, provided no replica or token depends on it. Registry admins only.",
            [SecretFile, Force, CommonOptions.Yes], RetireAsync),
    ];

    private static Task Add(CommandContext context)
    {
        using var secret = Load(context);
        if (secret.Other is null) Write(context, [.. ReadLines(context), Convert.ToBase64String(secret.MakeSuccessor())]);
        else if (NewestOf(secret) == secret) throw TooEarly("the file still has the former secret, run 'membership secret retire' first");
        Finish(context, "then run 'membership secret switch'");
        return Task.CompletedTask;
    }

    private static async Task SwitchAsync(CommandContext context, RegistryConnection registry)
    {
        using var secret = Load(context);
        if (secret.Other is null) throw TooEarly("the file has only one secret, run 'membership secret add' first");
        if (NewestOf(secret) != secret)
        {
            await RequireInUseAsync(secret, registry, context.Cancel);
            Write(context, ReadLines(context).Reverse());
        }

        Finish(context, "then replace what 'membership secret tokens' lists, and run 'membership secret retire'");
    }

    private static async Task ListAsync(CommandContext context, RegistryConnection registry)
    {
        using var secret = Load(context);
        var rows = (await FindFormerAsync(NewestOf(secret), context, registry)).Select(token => new Fields
        {
            { "network_id", token.Network }, { "name", token.NetworkName }, { "kind", token.Kind }, { "key_id", token.KeyId },
            { "secret", token.Verifier.Salt.SecretIdStart() },
        });
        await context.ShowAsync(new("tokens", ["network_id", "name", "kind", "key_id", "secret"], rows));
    }

    private static async Task RetireAsync(CommandContext context, RegistryConnection registry)
    {
        using var secret = Load(context);
        if (NewestOf(secret) != secret) throw TooEarly("the new secret is not in use yet, run 'membership secret switch' first");
        if (secret.Other is not null)
        {
            // The replicas come first: afterwards none of them creates a token with the former secret.
            await RequireInUseAsync(secret, registry, context.Cancel);
            var former = await FindFormerAsync(secret, context, registry);
            if (former.Count > 0 && !context.Get(Force))
                throw TooEarly($"tokens or join keys need a former secret ({former.Count}), replace what 'membership secret tokens' lists, or set --force");
            context.Confirm($"the secret {secret.Other.Id} will be deleted from the file, although earlier backups need it");
            foreach (var key in former.Where(token => token.KeyId is not null))
            {
                var revoked = await registry.Client.RevokeJoinKeyAsync(key.Network, key.KeyId!.Value, context.Cancel);
                if (revoked.Code != Code.JoinKeyNotFound) revoked.Require();
            }

            Write(context, ReadLines(context).Take(1));
        }

        Finish(context, "until 'membership health' no longer names one_secret");
    }

    private static async Task RequireInUseAsync(ClusterSecret secret, RegistryConnection registry, CancellationToken cancel)
    {
        var replicas = (await registry.Client.GetClusterStatusAsync(cancel)).Require().Where(replica => replica.Role != "removed").ToList();
        var behind = replicas.Where(replica => (replica.SecretId, replica.OtherSecretId) != (secret.Id, secret.Other?.Id)).Select(replica => replica.Replica).ToList();
        if (behind.Count > 0)
            throw TooEarly($"not every replica runs with this file, start {string.Join(" and ", behind)} with it, or remove a replica that is lost");
    }

    // A token of version 0.1.0 does not name its secret, but it is older than any replacement.
    private static async Task<List<StoredToken>> FindFormerAsync(ClusterSecret newest, CommandContext context, RegistryConnection registry) =>
    [
        .. StoredToken.AllOf(await SnapshotCommands.ReadStateAsync(context, registry))
            .Where(token => token.Verifier.Salt.SecretIdStart() is null ? newest.Generation > 0 : !newest.HasMade(token.Verifier)),
    ];

    private static ClusterSecret NewestOf(ClusterSecret secret) => secret.Other?.Generation > secret.Generation ? secret.Other : secret;

    private static ClusterSecret Load(CommandContext context) => NewClusterOptions.LoadSecret(context.Get(SecretFile));

    // Returns the secrets of a valid file in base64.
    private static IEnumerable<string> ReadLines(CommandContext context)
    {
        var bytes = File.ReadAllBytes(context.Get(SecretFile));
        if (bytes.Length == ClusterSecret.Bytes) return [Convert.ToBase64String(bytes)];
        var texts = Encoding.ASCII.GetString(bytes).Split('=', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return texts.Select(text => Convert.ToBase64String(Convert.FromBase64String($"{text}=")));
    }

    private static void Write(CommandContext context, IEnumerable<string> lines) =>
        DurableFile.Replace(TargetOf(context), Encoding.ASCII.GetBytes(string.Concat(lines.Select(line => $"{line}\n"))), isPrivate: true);

    // A link stays a link, so that its target does not keep a retired secret.
    private static string TargetOf(CommandContext context) => RealPath.Of(context.Get(SecretFile));

    private static void Finish(CommandContext context, string then)
    {
        // A repeated step writes nothing, but its first run may have failed after the rename.
        DurableFolder.FlushParentOf(TargetOf(context));
        using var secret = Load(context);
        context.Show(new()
        {
            { "file", context.Get(SecretFile) }, { "secret_id", secret.Id }, { "other_secret_id", secret.Other?.Id },
            { "next", $"copy the file to all replicas and readers, and restart one after the other, {then}" },
        });
    }

    private static ToolException TooEarly(string message) => new(ExitCode.Refused, "too_early", message);
}
