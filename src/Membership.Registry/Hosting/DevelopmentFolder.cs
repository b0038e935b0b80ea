using System.Security.Cryptography;
using Membership.Protocol.Tokens;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Registry.Hosting;

/// <summary>The folder of a replica for development, with its data and a generated secret.</summary>
/// <remarks>A killed process leaves its temporary folder behind, so such a folder never holds the secret.</remarks>
internal sealed class DevelopmentFolder : IDisposable
{
    private readonly string _path;
    private readonly bool _isTemporary;

    /// <param name="kept">The folder to use and to keep; null for a temporary one.</param>
    /// <param name="logger">The logger.</param>
    public DevelopmentFolder(string? kept, ILogger logger)
    {
        _isTemporary = kept is null;
        _path = kept ?? Directory.CreateTempSubdirectory("membership-dev-").FullName;
        if (!_isTemporary) CreateFiles();
        logger.RunsForDevelopment(_isTemporary ? "its state is deleted when the host exits" : $"keeps its state and its secret in {_path}");
    }

    public string Data => Path.Combine(_path, "data");

    private string SecretFile => Path.Combine(_path, "secret");

    public ClusterSecret LoadSecret() => _isTemporary ? new(NewSecret()) : ClusterSecret.Load(SecretFile);

    public void Dispose()
    {
        try
        {
            if (_isTemporary) Directory.Delete(_path, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The folder may be gone already, or a replica that is still stopping may use it.
        }
    }

    private static byte[] NewSecret() => RandomNumberGenerator.GetBytes(ClusterSecret.Bytes);

    private void CreateFiles()
    {
        DurableFolder.Create(_path);
        PrivateFiles.CreateIfMissing(SecretFile, NewSecret());

        // The folder is often in a repository, which must not receive the secret.
        PrivateFiles.CreateIfMissing(Path.Combine(_path, ".gitignore"), "/.gitignore\n/data/\n/secret\n"u8);
    }
}
