using System.Text;
using Dike.Paxos;
using Dike.Uniqueness;

namespace Dike.Storage.RocksDb.Tests;

/// <summary>Searches real data directories. The markers repeat nothing, so compression leaves them readable.</summary>
public sealed class PurgeTests
{
    private const string Key = "zq8Xw3Kv7Jp1", Secret = "Hn5Tb9Yc2Rf6Lm4D", Email = "g7u2e9a4@i1o6.s3";

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task PurgeAsync_LeavesNoMarkerInAnyDirectory(bool isOnDisk)
    {
        RocksDbOptions? storage = isOnDisk ? new() : null;
        await using var cluster = new NoteCluster(3) { AddMachines = machines => machines.Add<Person>().AddUniqueValues() };
        await cluster.BootstrapAsync(storage);
        await cluster.Client.Admin.CreateRingAsync("dike.unique", 1, 3);
        await cluster.Client.Admin.CreateRingAsync(nameof(Person), 1, 3);
        await cluster.WriteAsync();
        await cluster.Client.Person(Key, new() { IdempotencyKey = "once" }).SetAsync(Secret + Email);
        await cluster.Client.Unique("email", Email).ClaimAsync(Key);
        await cluster.Client.Admin.Cluster.SnapshotAsync();
        foreach (string copy in (string[])["damaged-01/journal/1.segment", "journal/1.segment.damaged"])
        {
            string path = Path.Combine(cluster.Data(1), copy);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            await File.WriteAllTextAsync(path, Secret);
        }

        await cluster.Client.TransactAsync(tx =>
        {
            tx.Unique("email", Email).Release(Key);
            tx.Person(Key).Erase();
        });
        string[] places = isOnDisk ? [".segment", ".snapshot", ".sst", "MANIFEST"] : [".segment", ".snapshot"];
        Assert.All(places, place => Assert.Contains(Search(cluster.Data(0)), path => path.Contains(place, StringComparison.Ordinal)));

        await cluster.Client.Admin.PurgeAsync(NoteCluster.Bound);

        Assert.Empty(Enumerable.Range(0, 3).Select(cluster.Data).SelectMany(Search));
        await Task.WhenAll(cluster.Nodes.Select(node => node.AbortAsync()));
        await cluster.RestartAllAsync(storage);
        await cluster.AssertIntactAsync();
        Assert.Empty(Enumerable.Range(0, 3).Select(cluster.Data).SelectMany(Search));
    }

    [SlowFact]
    public async Task PurgeAsync_RecordsOfAFormerStore_NamesTheFolder()
    {
        await using var cluster = new NoteCluster(1);
        await cluster.BootstrapAsync(null);
        await File.WriteAllTextAsync(Path.Combine(Directory.CreateDirectory(cluster.Records(0)).FullName, "1.sst"), Secret);

        var refusal = await Assert.ThrowsAsync<DikeConfigurationException>(() => cluster.Client.Admin.PurgeAsync(NoteCluster.Bound));

        Assert.Contains("no longer uses RocksDB", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Repack_DroppedSnapshotInAPack_IsGoneAndItsNeighboursStay()
    {
        await using var folder = new NoteCluster(1);
        using var directory = DataDirectory.Open(folder.Data(0));
        var files = SnapshotFiles.Open(directory);
        files.MaxLoose = 4;
        for (int group = 1; group <= 6; group++)
        {
            byte[] content = Encoding.UTF8.GetBytes(group == 1 ? Secret : "neighbour");
            using ISnapshotDraft draft = files.Begin(new GroupId(group), content.Length);
            draft.Write(0, content);
            draft.Complete(new SnapshotInfo(Slot.First, ConfigurationId.First, [new(new(1), 1, "one", 1)], content.Length, 1));
        }

        files.DropBefore(new GroupId(1), new Slot(2));
        Assert.EndsWith(".pack", Assert.Single(Search(folder.Data(0))), StringComparison.Ordinal);

        files.Repack();

        Assert.Empty(Search(folder.Data(0)));
        Assert.Empty(files.FindStrays());
        Assert.Equal(5, SnapshotFiles.Open(directory).ListAll().Count);
    }

    private static IEnumerable<string> Search(string directory) =>
        Directory.GetFiles(directory, "*", SearchOption.AllDirectories).Where(HasMarker);

    private static bool HasMarker(string path)
    {
        try
        {
            // The lock files are empty, and cannot be opened.
            using Stream file = new FileInfo(path).Length == 0
                ? Stream.Null
                : new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            using var reader = new StreamReader(file, Encoding.Latin1, detectEncodingFromByteOrderMarks: false);
            return ((string[])[Key, Secret, Email]).Any(reader.ReadToEnd().Contains);
        }
        catch (FileNotFoundException)
        {
            return false;
        }
    }
}

public sealed record Changed(string Text);

[StateMachine, Publishes<Changed>, StateIndex("ByText", nameof(_text))]
public sealed partial class Person
{
    private string _text = "";

    [Command]
    public string Set(string text, CommandContext context)
    {
        _text = text;
        context.Publish(new Changed(text));
        return _text;
    }

    [Command]
    public void Erase(CommandContext context) => context.Erase();
}
