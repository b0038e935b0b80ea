using Membership.Pilot.StateFiles;
using Membership.Pilot.Translation;
using Membership.Snapshots;
using Membership.State;

namespace Membership.Pilot;

/// <summary>Translates the state file of a Pilot registry into a state of a new cluster.</summary>
public static class PilotImport
{
    /// <summary>The id of the cluster in the translated state. A restore replaces it with the id of the new cluster.</summary>
    public const string ClusterId = StateBuilder.ImportedClusterId;

    /// <summary>Reads, checks and translates a state file. Equal files and options give equal states, except for the random salts of tokens.</summary>
    /// <param name="stateFile">A stream at the first byte of the file. The stream must end with the file.</param>
    /// <param name="options">The secret of the new cluster, and the decisions of the operator.</param>
    /// <param name="cancel">Cancels the import early.</param>
    /// <exception cref="PilotStateException">The file or an option is invalid. <see cref="PilotStateException.Problem"/> has the reason.</exception>
    /// <exception cref="OperationCanceledException">The import was cancelled.</exception>
    public static PilotImportResult Read(Stream stateFile, PilotImportOptions options, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(stateFile);
        ArgumentNullException.ThrowIfNull(options);
        try
        {
            var json = StateFileText.Read(stateFile, options.IgnoreChecksum, cancel);
            var (state, notes) = StateTranslation.Run(StateFileReader.Read(json, cancel), options, ClusterId, cancel);
            var lost = notes.Where(note => note.WidensAccess).ToList();
            if (options.AcceptWiderAccess || lost.Count == 0) return new(state, notes);
            var count = NoteList.Count(lost.Count, "restriction");
            throw new PilotStateException(PilotStateProblem.WiderAccess, $"The import would lose {count}. {lost[0].Text}");
        }
        catch (OutOfMemoryException)
        {
            throw new PilotStateException(PilotStateProblem.TooLarge, "The file does not fit into the memory of this process.");
        }
    }
}

/// <summary>The translated state, and everything that differs from the file.</summary>
/// <param name="State">The state. It satisfies all invariants, so <see cref="SnapshotWriter"/> can write it as a backup.</param>
/// <param name="Notes">The changes and omissions, in the order of the file's records: nodes, networks, invites, and the rest.</param>
public sealed record PilotImportResult(MembershipState State, IReadOnlyList<PilotImportNote> Notes);
