using System.Security.Cryptography;
using Membership.Protocol.Tokens;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Registry.Hosting;

/// <summary>The folder of a replica for development, with its data and a generated secret.</summary>
internal sealed class DevelopmentFolder : IDisposable
{
    /// <summary>The name of the data folder within this folder.</summary>
    public const string DataName = "data";

    private const int SecretBytes = 32;

    private readonly string _path;
    private readonly TemporaryFolder? _temporary;

    /// <param name="kept">The folder to use and to keep; null for a temporary one.</param>
    /// <param name="logger">The logger.</param>
    public DevelopmentFolder(string? kept, ILogger logger)
    {
        if (kept is null) _temporary = new();
        else TemporaryFolder.Keep(kept);
        _path = kept ?? _temporary!.Path;
        DurableFolder.Create(_path);
        PrivateFiles.CreateIfMissing(SecretFile, RandomNumberGenerator.GetBytes(SecretBytes));

        // The folder is often in a repository, which must not receive the secret.
        PrivateFiles.CreateIfMissing(Path.Combine(_path, ".gitignore"), "/.gitignore\n/data/\n/secret\n"u8);
        logger.RunsForDevelopment(kept is null ? "its state is deleted when the host exits" : $"keeps its state and its secret in {_path}");
    }

    public string Data => Path.Combine(_path, DataName);

    private string SecretFile => Path.Combine(_path, "secret");

    public ClusterSecret LoadSecret() => ClusterSecret.Load(SecretFile);

    public void Dispose() => _temporary?.Dispose();
}
