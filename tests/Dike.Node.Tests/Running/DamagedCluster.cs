using System.Globalization;
using Dike.Node.Identity;
using Dike.Node.Persistence;
using Dike.Storage;
using Dike.Storage.Files;
using Dike.Storage.Tests.Faults;

namespace Dike.Node.Tests.Running;

/// <summary>Three nodes with a log of some length and snapshots, whose files are damaged on one node at a time. Used by the tests of damage, which would take too long in one class.</summary>
internal static class DamagedCluster
{
    public const int IsSetAside = 2110;
    public const int IsSalvaged = 2114;

    /// <summary>How often <see cref="AddAsync"/> adds: enough for a snapshot.</summary>
    public const int Adds = 2 * SnapshotEverySlots;

    /// <summary>More than a test writes, so that all of it is in the first segment.</summary>
    private const int SegmentBytes = 4 << 20;
    private const int SnapshotEverySlots = 4;

    /// <summary>The directory, the ring's, and those that give the directory a log of some length.</summary>
    private const int Groups = 2 + SnapshotEverySlots;
    private const int HasNewMembers = 2408;

    public static async Task<TestCluster> StartAsync()
    {
        TestCluster cluster = await TestCluster.StartAsync(3, (_, options) =>
        {
            options.OpenStore = OpenSmall;
            options.SnapshotEverySlots = SnapshotEverySlots;
        });
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 3);
        for (int ring = 0; ring < SnapshotEverySlots; ring++)
        {
            await cluster.Client.Admin.CreateRingAsync("Tally", 1, 3, $"spare-{ring}");
        }

        return cluster;
    }

    /// <summary>Damages a file in every way, each time on the next node: the node is refused or repaired, callers get right answers all the time, and all replicas agree in between.</summary>
    /// <param name="file">The file; of snapshots a pattern.</param>
    /// <param name="leastRepairs">How many of the damages the others must make good, at least.</param>
    public static async Task TryAllAsync(string file, int leastRepairs)
    {
        await using TestCluster cluster = await StartAsync();
        await AddAsync(cluster, after: 0);
        long expected = Adds;
        int node = 0;
        for (int each = 0; each < 3; each++)
        {
            await ProvideAsync(cluster, each, file);
        }

        int tried = 0;
        var before = new Dictionary<int, byte[]>();
        foreach ((string what, FileDamages.Damage damage) in FileDamages.Of(file))
        {
            node = (node + 1) % 3;
            tried += await SufferAsync(cluster, node, file, damage, before.GetValueOrDefault(node)) ? 1 : 0;
            await AddAsync(cluster, expected);
            expected += Adds;
            await Eventually.TrueAsync(() => VotesAgain(cluster.Logs[node]), $"the votes of node {node}: without them the next damage is one too many");
            await cluster.RequireEqualReplicasAsync($"{file} {what} on node {node}");
            await ProvideAsync(cluster, node, file);
            if (!file.EndsWith(".snapshot", StringComparison.Ordinal) || !before.ContainsKey(node))
            {
                // Of snapshots the first: the directory's group seldom has a new one.
                before[node] = await ReadAsync(cluster, node, file);
            }
        }

        // These never change while a node runs, so they have no older copy. What becomes of a node with an older identity is another test.
        bool isConstant = file is "identity.dike" or "membership.dike" or "store.dike" or "roster.dike";
        Assert.Equal(FileDamages.Of(file).Length - (Tier.IsFull && isConstant ? 1 : 0), tried);
        Tried.Damages(tried);
        int repairs = cluster.Logs.Sum(log => log.Count(IsSetAside) + log.Count(IsSalvaged));
        Assert.True(repairs >= Tier.Pick(quick: Math.Min(leastRepairs, 1), full: leastRepairs), $"{repairs} of {tried} damages were repaired");
    }

    /// <summary>Enough for a snapshot.</summary>
    public static async Task AddAsync(TestCluster cluster, long after)
    {
        for (int add = 1; add <= Adds; add++)
        {
            Assert.Equal(after + add, await cluster.Client.Tally("k").AddAsync(1));
        }
    }

    /// <summary>Loses a block of the journal of a node, which is stopped as planned, so that all of it counts as synced. As after a crash, no index says whose records it held. Returns what was there.</summary>
    public static async Task<(string File, byte[] Whole)> DamageJournalAsync(TestCluster cluster, int node)
    {
        await cluster.StopNodeAsync(node);
        string file = Newest(cluster, node, "journal/0000000001.segment")!;
        byte[] whole = await File.ReadAllBytesAsync(file, TestContext.Current.CancellationToken);
        Break(file, FileDamages.LoseBlock(whole));
        using DataDirectory directory = DataDirectory.Open(cluster.DirectoryOf(node));
        (JournalManifest.Read(directory)! with { Groups = GroupIndex.None }).Write(directory);
        return (file, whole);
    }

    /// <summary>The file of a node, of those whose names fit, that was written last, or null.</summary>
    public static string? Newest(TestCluster cluster, int node, string file)
    {
        string place = Path.Combine(cluster.DirectoryOf(node), Path.GetDirectoryName(file)!);
        return System.IO.Directory.Exists(place) ? System.IO.Directory.GetFiles(place, Path.GetFileName(file)).MaxBy(File.GetLastWriteTimeUtc) : null;
    }

    public static NodeStore OpenSmall(DataDirectory directory, StoreIdentity identity, Microsoft.Extensions.Logging.ILogger logger)
    {
        WriteAheadLog journal = WriteAheadLog.Open(directory, identity, new WriteAheadLogOptions { SegmentBytes = SegmentBytes }, logger);
        return new NodeStore(journal, journal.Abandon);
    }

    /// <summary>A node writes a roster only when it comes back as another incarnation. It does without one that was deleted.</summary>
    private static async Task ProvideAsync(TestCluster cluster, int node, string file)
    {
        if (file == "roster.dike" && Newest(cluster, node, file) is null)
        {
            await DamageJournalAsync(cluster, node);
            Assert.True(await ComesUpAsync(cluster, node));
            await Eventually.TrueAsync(() => VotesAgain(cluster.Logs[node]), $"the votes of node {node}");
        }
    }

    /// <summary>A node dies, a file of it is damaged, and it is started again. If it refuses to, the operator puts the file back.</summary>
    /// <returns>Whether the damage has changed anything.</returns>
    private static async Task<bool> SufferAsync(TestCluster cluster, int node, string file, FileDamages.Damage damage, byte[]? before)
    {
        await ReadAsync(cluster, node, file);
        await cluster.AbortNodeAsync(node);
        string path = Needed(cluster, node, file)!;
        byte[] whole = await File.ReadAllBytesAsync(path, TestContext.Current.CancellationToken);
        byte[] older = file == "journal.dike" ? FileDamages.FirstListOfSegments(whole) : before ?? whole;
        string stranger = Path.Combine(cluster.DirectoryOf(node), file == "identity.dike" ? "membership.dike" : "identity.dike");
        byte[]? damaged = damage(whole, older, ReadShared(stranger));
        Break(path, damaged);
        if (!await ComesUpAsync(cluster, node))
        {
            await File.WriteAllBytesAsync(path, whole, TestContext.Current.CancellationToken);
            await cluster.StartNodeAsync(node);
            await cluster.ReadyAsync();
        }

        return damaged is null || !damaged.AsSpan().SequenceEqual(whole);
    }

    /// <summary>Whether a node comes up; if not it has said why and nothing of it runs.</summary>
    private static async Task<bool> ComesUpAsync(TestCluster cluster, int node)
    {
        try
        {
            DikeNode started = await cluster.StartNodeAsync(node);
            await started.Ready.WaitAsync(TestCluster.Bound);
            return true;
        }
        catch (DikeStorageException refusal)
        {
            Assert.Equal(Outcome.NotApplied, refusal.Outcome);
            Assert.Contains(cluster.DirectoryOf(node), refusal.Message, StringComparison.Ordinal);
            Assert.Null(cluster.Nodes[node]);
            return false;
        }
    }

    private static void Break(string path, byte[]? damaged)
    {
        File.Delete(path);
        if (damaged is not null)
        {
            File.WriteAllBytes(path, damaged);
        }
    }

    /// <summary>Whether a node that has come back from nothing, if it has, is a voter of every group.</summary>
    private static bool VotesAgain(RecordingLoggers log)
    {
        LogLine[] since = [.. log.Lines.Reverse().TakeWhile(line => line.EventId != IsSetAside)];
        return since.Length == log.Lines.Count
            || since.Where(line => line.EventId == HasNewMembers && line.Text.Contains("Voter", StringComparison.Ordinal)).Select(line => line.Text.Split("group ")[1].Split(' ')[0]).Distinct().Count() == Groups;
    }

    /// <summary>Reads a file that a running node may have open for writing, which <see cref="File.ReadAllBytes"/> cannot on Windows.</summary>
    public static byte[] ReadShared(string path)
    {
        using SystemFile file = SystemFile.OpenForReading(path);
        byte[] bytes = new byte[file.Length];
        return bytes[..file.Read(bytes, 0)];
    }

    /// <summary>What is in a file of a node that runs, once that has one.</summary>
    private static async Task<byte[]> ReadAsync(TestCluster cluster, int node, string file)
    {
        byte[]? content = null;
        await Eventually.TrueAsync(() => (content = TryRead(Needed(cluster, node, file))) is not null, $"{file} on node {node}");
        return content!;
    }

    private static byte[]? TryRead(string? path)
    {
        try
        {
            return path is null ? null : ReadShared(path);
        }
        catch (FileNotFoundException)
        {
            // A newer snapshot has taken its place.
            return null;
        }
    }

    /// <summary>The newest file, too, but of snapshots the one that the log starts behind: a start drops one that was saved just before the crash, whatever is in it.</summary>
    private static string? Needed(TestCluster cluster, int node, string file)
    {
        if (!file.EndsWith(".snapshot", StringComparison.Ordinal))
        {
            return Newest(cluster, node, file);
        }

        using DataDirectory directory = DataDirectory.OpenToRead(cluster.DirectoryOf(node), new ReadOnlyFileSystem(_ => { }), keepsOut: false, out _);
        int group = int.Parse(Path.GetFileName(file).Split('-')[0], CultureInfo.InvariantCulture);
        SnapshotSurvey? needed = NodeSurvey.Run(directory, new SurveyOptions()).Snapshots.FirstOrDefault(one => one.Group == group && one.IsNeeded);
        return needed is null ? null : SnapshotFiles.Open(directory).PathOf(new GroupId(group), new Paxos.Slot(needed.Slot));
    }
}
