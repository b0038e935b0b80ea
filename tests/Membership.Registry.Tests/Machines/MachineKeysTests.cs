using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.Registry.Tests.Machines;

/// <summary>The keys that a machine keeps across rotations and restarts.</summary>
public sealed class MachineKeysTests : IDisposable
{
    private const string Restored = "restored";

    private readonly TestFolder _folder = new();
    private string? _failingFile;

    private string Home => _folder["agent"];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void After_a_restart_it_offers_its_former_keys_newest_first_to_any_cluster_that_has_not_replaced_them()
    {
        var (first, second) = (Rotate("one"), Rotate("two"));

        using var keys = Open();

        Assert.Equal([second, first], PublicKeysOf(keys.FindOthers(Restored)));
        Assert.Equal([first], PublicKeysOf(keys.FindOthers("two")));
        Assert.Empty(keys.FindOthers(cluster: null));
        Assert.True(keys.MayHaveFormer);
    }

    [Fact]
    public void An_unfinished_rotation_keeps_its_key_and_offers_it_first()
    {
        var former = Rotate("one");
        PublicKey next;
        using (var interrupted = Open()) next = interrupted.Prepare().PublicKey;

        using var keys = Open();

        Assert.Equal(next, keys.Prepare().PublicKey);
        Assert.Equal([next, former], PublicKeysOf(keys.FindOthers(Restored)));
    }

    [Fact]
    public void After_a_return_to_a_former_key_it_rotates_back_to_the_stored_one()
    {
        Rotate("one");
        using var keys = Open();
        var (stored, former) = (keys.Current, keys.FindOthers(Restored).Single());

        keys.Switch(stored, former, Restored);
        Assert.Equal((former, stored), (keys.Current, keys.Next));

        keys.Switch(former, stored, Restored);
        Assert.Equal((stored, null), (keys.Current, keys.Next));
    }

    [Fact]
    public void A_restore_during_a_rotation_keeps_the_next_key_and_retires_no_other()
    {
        var (oldest, _) = (Rotate("one"), Rotate("one"));
        using var keys = Open();
        var (stored, former, next) = (keys.Current, keys.FindOthers(Restored)[0], keys.Prepare());

        keys.Switch(stored, former, Restored);

        Assert.Same(next, keys.Next);
        Assert.Equal([next.PublicKey, stored.PublicKey, oldest], PublicKeysOf(keys.FindOthers("a later restore")));
    }

    [Fact]
    public void A_late_response_does_not_undo_a_rotation()
    {
        Rotate("one");
        using var keys = Open();
        var (stored, former, next) = (keys.Current, keys.FindOthers(Restored)[0], keys.Prepare());
        keys.Switch(stored, next, Restored);

        keys.Switch(stored, former, Restored);

        Assert.Same(next, keys.Current);
    }

    [Fact]
    public void A_damaged_next_key_does_not_prevent_a_rotation()
    {
        Rotate("one");
        File.WriteAllText(Path.Combine(Home, "node.key.next"), "torn");

        var replaced = Rotate("one");

        using var keys = Open();
        Assert.Equal(replaced, keys.FindOthers(Restored)[0].PublicKey);
    }

    [Fact]
    public void A_new_key_inherits_nothing_from_a_deleted_one()
    {
        Rotate("one");
        using (var interrupted = Open()) interrupted.Prepare();
        File.Delete(Path.Combine(Home, MachineFiles.Key));

        using var keys = Open();

        Assert.Empty(keys.FindOthers(Restored));
    }

    [Fact]
    public void A_rotation_does_not_continue_once_the_key_file_cannot_be_replaced()
    {
        using var keys = Open();
        var next = keys.Prepare();

        _failingFile = MachineFiles.Key;

        Assert.Throws<IOException>(() => keys.Verify(next));
        keys.Verify(keys.Current);
    }

    private static IEnumerable<PublicKey> PublicKeysOf(NodeKey[] keys) => keys.Select(static key => key.PublicKey);

    private MachineKeys Open()
    {
        var files = new MachineFiles(Home, Probe);
        return new(new KeyStore(files, new(files)));
    }

    private void Probe(string file)
    {
        if (file == _failingFile) throw new IOException("The disk has failed.");
    }

    // Returns the replaced key.
    private PublicKey Rotate(string cluster)
    {
        using var keys = Open();
        var former = keys.Current;
        keys.Switch(former, keys.Prepare(), cluster);
        keys.Commit();
        return former.PublicKey;
    }
}
