namespace Membership.State;

internal sealed partial class Draft
{
    /// <summary>Adds, moves or removes a reader. Does nothing before the state version of readers, and adds no reader to a full list.</summary>
    public void ChangeReader(ReaderChange change)
    {
        if (Header.StateVersion < StateVersions.Readers) return;
        var readers = Tables.Readers;
        var at = readers.Count(reader => string.CompareOrdinal(reader.Id, change.Id) < 0);
        if (at < readers.Length && readers[at].Id == change.Id)
        {
            Subtract(_hasher.Hash(readers[at]));
            readers = readers.RemoveAt(at);
        }

        if (change.Address is { } address && readers.Length < _limits.ReadersMax)
        {
            readers = readers.Insert(at, new(change.Id, address));
            Add(_hasher.Hash(readers[at]));
        }

        Tables.Readers = readers;
    }

    /// <summary>Restores a reader from a snapshot.</summary>
    public void PutReader(ListedReader reader) => ChangeReader(new(reader.Id, reader.Address));
}
