using System.IO.Compression;
using Dike.Node.Replicated;
using static Dike.Storage.RocksDb.Tests.StoreFolder;

namespace Dike.Storage.RocksDb.Tests;

/// <summary>The stored directory of format 2 holds this machine. Its index has a member for each way to encode a value.</summary>
[StateMachine, StateIndex("ByAll", nameof(Text), nameof(Number), nameof(Money), nameof(Real), nameof(Id), nameof(At), nameof(Flag))]
internal sealed partial class Card
{
    private string? Text { get; set; }

    private int Number { get; set; }

    private decimal Money { get; set; }

    private double Real { get; set; }

    private Guid Id { get; set; }

    private DateTimeOffset At { get; set; }

    private bool? Flag { get; set; }

    [Command]
    public void Put(string? text, int number)
    {
        Text = text;
        Number = number;
        Money = number / 4m;
        Real = number / 4d;
        Id = new Guid(number, 1, 2, new byte[8]);
        At = DateTimeOffset.UnixEpoch.AddDays(number);
        Flag = number < 0 ? null : true;
    }
}

/// <summary>To record a directory, name a new file in DIKE_WRITE_INDEXES and run these tests.</summary>
public sealed class StoredIndexTests
{
    private const int Keys = 30;

    private static readonly string?[] Texts = [null, "\0é語", new('x', 600)];

    [Fact]
    public async Task Index_OfAnEarlierBuild_OpensWithoutABuild()
    {
        await using var cluster = new NoteCluster(1);
        await ZipFile.ExtractToDirectoryAsync(Path.Combine(AppContext.BaseDirectory, "Data", "format-2.zip"), cluster.Data(0));

        await AssertOpensAsync(cluster);
    }

    [SlowFact]
    public async Task Index_OfThisBuild_OpensWithoutABuild()
    {
        await using var cluster = new NoteCluster(1) { AddMachines = machines => machines.Add<Card>(ring => ring.Partitions = 1) };
        await cluster.BootstrapAsync(Small);

        // Each round moves every entry, so the layers have deletions.
        for (int round = 3; round >= 0; round--)
        {
            await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => cluster.Client.Card($"é{key}").PutAsync(Texts[key / 10], key + round - 15)));
            await cluster.Client.Admin.Cluster.SnapshotAsync();
        }

        await cluster.StopAsync(0);
        if (Environment.GetEnvironmentVariable("DIKE_WRITE_INDEXES") is { } file)
        {
            Array.ForEach(Directory.GetFiles(cluster.Records(0), "LOG*"), File.Delete);
            await ZipFile.CreateFromDirectoryAsync(cluster.Data(0), file, CompressionLevel.SmallestSize, includeBaseDirectory: false);
        }

        await AssertOpensAsync(cluster);
    }

    private static async Task AssertOpensAsync(NoteCluster cluster)
    {
        // A build would never end.
        cluster.AddMachines = machines => machines.Add(new MachineType<Card> { IndexSliceKeys = 0 });
        await cluster.RestartAsync(0, Small);

        ICardPartitions cards = cluster.Client.CardPartitions();
        Assert.Equal(Enumerable.Range(0, Keys).Reverse().Select(key => $"é{key}"), await cards.ByAll().Descending().KeysAsync().ToListAsync());
        Assert.Equal(["é14", "é15"], await cards.ByAll(Texts[1]).From(-1).UpTo(0).KeysAsync().ToListAsync());
        Assert.Empty((await cluster.Client.Admin.Cluster.CheckAsync(nameof(Card)))[0].IndexProblems);
    }
}
