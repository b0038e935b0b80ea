using Microsoft.Win32.SafeHandles;

namespace Membership.EndToEnd.FailedCalls;

/// <summary>Follows the calls that change a folder, and knows what a power cut would leave of it. The real folder plays the page cache.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class Disk : IDisposable
{
    private readonly Dictionary<string, Inode> _inodes = [];
    private readonly Inode _root;

    /// <summary>Takes the present content of the folder as durable.</summary>
    public Disk(string folder)
    {
        _root = Find(folder)!;
        Adopt(_root);
    }

    /// <summary>Takes note of a call that is about to succeed or to fail.</summary>
    public void Follow(SystemCall call, bool fails)
    {
        if (!call.HasDescriptor) return;
        var inode = Find(call.OpenFile) ?? throw new FileNotFoundException(null, call.OpenFile);
        var isFlush = call.Kind is CallKind.Fsync or CallKind.Fdatasync;
        if (fails)
        {
            // Linux marks the pages as clean, so a later flush succeeds without them.
            if (isFlush) inode.Unflushed.Clear();
        }
        else if (isFlush) Flush(inode);
        else if (call.Kind is CallKind.Ftruncate) inode.Unflushed.Add(content => content.SetLength(call.Length));
        else Write(inode, call);
    }

    /// <summary>Creates a folder with the bytes that are durable.</summary>
    /// <param name="image">The new folder.</param>
    /// <param name="hasAllNames">Whether the file system has stored the present names by itself. Otherwise only flushed names count.</param>
    public void WriteImage(string image, bool hasAllNames) => WriteImage(_root, image, folder => hasAllNames ? List(folder) : folder.Entries);

    /// <summary>If several names are unflushed, creates an image for each that lacks only this one. So a later name survives an earlier one.</summary>
    /// <param name="folderFor">Returns the new folder for the image that lacks a name.</param>
    public List<string> WriteReorderedImages(Func<string, string> folderFor)
    {
        Dictionary<Inode, List<Entry>> present = [];
        ListAll(_root);
        var changes = present.SelectMany(folder => ChangedNames(folder.Key).Select(name => (Folder: folder.Key, Name: name))).ToList();
        if (changes.Count < 2) return [];
        return changes.ConvertAll(lost =>
        {
            var image = folderFor(lost.Name);
            var former = lost.Folder.Entries.FindAll(entry => entry.Name == lost.Name);
            var moved = present[lost.Folder].Find(entry => entry.Name == lost.Name)?.Inode;
            WriteImage(_root, image, Undo);
            return image;

            // A lost rename brings back the file that it replaced, and the moved file's former name.
            List<Entry> Undo(Inode folder)
            {
                var entries = present.GetValueOrDefault(folder) ?? folder.Entries;
                if (folder == lost.Folder) entries = [.. entries.Where(entry => entry.Name != lost.Name), .. former];
                return [.. entries.Concat(folder.Entries.Where(entry => entry.Inode == moved)).DistinctBy(entry => entry.Name)];
            }
        });

        void ListAll(Inode folder)
        {
            present[folder] = List(folder);
            foreach (var entry in present[folder].Where(entry => entry.Inode.IsFolder)) ListAll(entry.Inode);
        }

        // A rename is one change, which has the new name.
        IEnumerable<string> ChangedNames(Inode folder)
        {
            var deleted = folder.Entries.Where(former => !present.Values.Any(entries => entries.Exists(entry => entry.Inode == former.Inode)));
            return present[folder].Except(folder.Entries).Concat(deleted).Select(entry => entry.Name).Distinct();
        }
    }

    public void Dispose()
    {
        foreach (var inode in _inodes.Values) inode.Handle.Dispose();
    }

    private static void Write(Inode file, SystemCall call)
    {
        var bytes = call.ReadBytes();
        if (call.WritesThrough) Store(file.Content);
        else file.Unflushed.Add(Store);

        void Store(Stream content)
        {
            content.Position = call.Offset;
            content.Write(bytes);
        }
    }

    private void Flush(Inode inode)
    {
        foreach (var change in inode.Unflushed) change(inode.Content);
        inode.Unflushed.Clear();
        if (!inode.IsFolder) return;

        // A rename is atomic, so a file that has arrived here has left its former folder.
        var entries = List(inode);
        foreach (var other in _inodes.Values) other.Entries.RemoveAll(former => entries.Exists(entry => entry.Inode == former.Inode));
        inode.Entries = entries;
    }

    private static void WriteImage(Inode folder, string image, Func<Inode, List<Entry>> entriesOf)
    {
        Directory.CreateDirectory(image);
        foreach (var (name, inode) in entriesOf(folder))
        {
            if (inode.IsFolder) WriteImage(inode, Path.Combine(image, name), entriesOf);
            else File.WriteAllBytes(Path.Combine(image, name), inode.Content.ToArray());
        }
    }

    private void Adopt(Inode inode)
    {
        if (inode.IsFolder) inode.Entries = List(inode);
        else inode.Content.Write(File.ReadAllBytes(inode.Path));
        foreach (var entry in inode.Entries) Adopt(entry.Inode);
    }

    private List<Entry> List(Inode folder) =>
    [
        .. from path in Directory.GetFileSystemEntries(folder.Path)
           let inode = Find(path)
           where inode is not null
           select new Entry(Path.GetFileName(path), inode),
    ];

    // Each file stays open, so that no later file gets its number.
    private Inode? Find(string path)
    {
        if (Kernel.TryOpen(path) is not { } handle) return null;
        var number = Kernel.Describe(Environment.ProcessId, handle.DangerousGetHandle(), "ino");
        if (!_inodes.TryAdd(number, new(handle))) handle.Dispose();
        return _inodes[number];
    }

    private sealed record Entry(string Name, Inode Inode);

    private sealed class Inode(SafeFileHandle handle)
    {
        public SafeFileHandle Handle => handle;

        public string Path => $"/proc/self/fd/{handle.DangerousGetHandle()}";

        public bool IsFolder => Directory.Exists(Path);

        /// <summary>The durable bytes of a file.</summary>
        public MemoryStream Content { get; } = new();

        /// <summary>The changes of a file since its last flush.</summary>
        public List<Action<Stream>> Unflushed { get; } = [];

        /// <summary>The durable names in a folder.</summary>
        public List<Entry> Entries { get; set; } = [];
    }
}
