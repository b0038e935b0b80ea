using Membership.Protocol.Signing;

namespace Membership.Client;

/// <summary>The checked options, the keys and the stage with which a <see cref="MachineClient"/> starts.</summary>
internal sealed record MachineStart(MachineClientOptions Options, MachineKeys Keys, MachineFolder? Folder, MachineStage Stage)
{
    public static MachineStart WithKey(NodeKey key, MachineClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(key);
        options = Checked(options);
        return new(options, new(key), Folder: null, MachineStage.Started(options.SavedState));
    }

    public static MachineStart InFolder(string path, MachineClientOptions options)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        options = Checked(options);
        var folder = new MachineFolder(path, options);
        try
        {
            var keys = folder.OpenKeys();
            var stage = folder.Load(keys, options.SavedState) with { NextKey = keys.Next };
            return new(options, keys, folder, stage.With(MachineTasks.Saving, folder.Problem));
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
