using Membership.Protocol.Signing;

namespace Membership.Client;

/// <summary>The checked options, the keys and the stage with which a <see cref="MachineClient"/> starts.</summary>
internal sealed record MachineStart(MachineClientOptions Options, MachineKeys Keys, MachineFolder? Folder, MachineStage Stage)
{
    public static MachineStart WithKey(NodeKey key, MachineClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(key);
        options = Checked(options);
        return new(options, new(key, folder: null), Folder: null, MachineStage.Started(options.SavedState));
    }

    /// <summary>The application's own saved state counts only until the folder has one, so that an agent can move to a folder during an outage.</summary>
    public static MachineStart InFolder(string path, MachineClientOptions options)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        options = Checked(options);
        var folder = new MachineFolder(path);
        try
        {
            var keys = folder.OpenKeys();
            var isNew = !File.Exists(folder.State.Path);
            if (!folder.State.TryLoad(keys.Current.PublicKey, keys.Next?.PublicKey))
                Retries.Log(options.Logger, logger => Retries.LogDiscardedState(logger, folder.State.Path));
            if (options.JoinKey is { } joinKey) folder.NoteJoinKey(joinKey);
            var stage = folder.ReadLogout(options.JoinKey) ?? MachineStage.Started(isNew ? options.SavedState : folder.State.Saved);
            return new(options, keys, folder, stage with { NextKey = keys.Next });
        }
        catch
        {
            folder.Dispose();
            throw;
        }
    }

    private static MachineClientOptions Checked(MachineClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        options = options.Copy();
        options.Validate();
        return options;
    }
}
