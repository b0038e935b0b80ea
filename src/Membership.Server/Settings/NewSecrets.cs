using System.Security.Cryptography;
using System.Text;
using Membership.Replication.Storage;

namespace Membership.Server.Settings;

/// <summary>Creates the secret and the first admin token of a cluster.</summary>
internal static class NewSecrets
{
    /// <summary>The file of the cluster's secret.</summary>
    public const string SecretFile = "secret";

    /// <summary>The file of the admin tokens.</summary>
    public const string TokensFile = "tokens";

    private const int RandomBytes = 32;

    /// <summary>Creates the folder and the files that it lacks. Only the owner can read them.</summary>
    public static void CreateIn(string folder)
    {
        DurableFolder.Create(folder);
        PrivateFiles.CreateIfMissing(Path.Combine(folder, SecretFile), RandomNumberGenerator.GetBytes(RandomBytes));
        var token = Convert.ToBase64String(RandomNumberGenerator.GetBytes(RandomBytes));
        PrivateFiles.CreateIfMissing(Path.Combine(folder, TokensFile), Encoding.ASCII.GetBytes(token + "\n"));
    }
}
