using System.Text;
using Dike.Testing.Tests.Import;

namespace Dike.Cli.Tests.Import;

public sealed class ImportRerunTests : ImportTest
{
    private const int Keys = 100;
    private const int Steps = 25;
    private const string Few = "key,step\nann,1\nbob,2\nann,1\n";

    private static readonly string Many = "key,step\n" + string.Concat(Enumerable.Range(0, Keys * Steps).Select(n => $"k{n % Keys},{n / Keys}\n"));

    private string Journal => Directory.GetFiles(Folder, "*.journal").Single();

    [SlowFact]
    public async Task Crash_ThenAKilledNodeAndAResavedFile_AppliesEachRowOnceAndInOrder()
    {
        await CrashAsync();
        await Cluster.AdvanceTimeAsync(TimeSpan.FromHours(18));
        await Cluster.LeaderOf<Patron>("k0").KillAsync();

        DikeImportResult result = await ImportAsync("Visits\r\n" + Many.Replace(',', ';').ReplaceLineEndings("\r\n"));

        Assert.Equal((2500, 2500, 1024), (result.Rows, result.Applied, result.DoneEarlier));
        await AssertWholeAsync();
    }

    [Fact]
    public async Task Stop_CanContinueAfterTheKeysHaveExpired()
    {
        await StopAsync();
        await Cluster.AdvanceTimeAsync(TimeSpan.FromDays(2));

        Assert.Equal(2048, (await ImportAsync(Many)).DoneEarlier);
        await Cluster.AdvanceTimeAsync(TimeSpan.FromDays(2));
        Assert.Equal(2500, (await ImportAsync(Many)).DoneEarlier);
        await AssertWholeAsync();
    }

    [SlowFact]
    public async Task Crash_BeyondTheNodesRetention_IsRefusedUntilThoseRowsAreSetAside()
    {
        await ReplaceClusterAsync(node => node.Limits.IdempotencyRetention = TimeSpan.FromMinutes(10));
        await CrashAsync();
        await Cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(11));

        await RefusesAsync("1,024 rows in lines 1026 to 2049 .* --reject-unknown", Many);
        Assert.Equal(1024, (await ImportAsync(Many, Visits with { RejectUnknown = true })).Rejected);
        await AssertWholeAsync();
    }

    [SlowFact]
    public async Task Crash_LetsOnlyUnsentRowsChange()
    {
        await CrashAsync();

        await RefusesAsync("unfinished, but line 1502 differs", Many.Replace("\nk0,15\n", "\nk0,99\n", StringComparison.Ordinal));
        await RefusesAsync("unfinished, but line 2 differs", Few);
        await ImportAsync(Many + "late,7");
        Assert.Equal(2501, (await ImportAsync(Many + "late,7\n")).DoneEarlier);
        Assert.Equal("7 ", await TrailAsync("late"));
        await AssertWholeAsync();
    }

    [Fact]
    public async Task FinishedFile_IsRecognizedAfterAnEdit()
    {
        await ImportAsync(Few);

        await RefusesAsync("line 2 differs", "key,step\nann,5\nbob,2\nann,1");
        await RefusesAsync("line 2 differs", "key,step\nbob,2\nann,1\nann,1");
        await RefusesAsync("fewer rows", "key,step\nann,1");
        await RefusesAsync("from line 5 on are new", Few + "cy,3");
        await ImportAsync("key,step\nann,3");
        await ImportAsync(Few, Visits with { Id = "again" });
        await ImportAsync(Few, Visits with { Id = "again" });
        Assert.Equal("1 1 3 1 1 ", await TrailAsync("ann"));
    }

    [SlowFact]
    public async Task Journal_IsRefusedIfDamaged_AndTheClusterCoversItsLoss()
    {
        await CrashAsync();
        byte[] bytes = await File.ReadAllBytesAsync(Journal, Token);
        bytes[500] ^= 1;
        await File.WriteAllBytesAsync(Journal, bytes, Token);

        await RefusesAsync("damaged", Many);
        File.Delete(Journal);
        await ImportAsync(Many);
        await AssertWholeAsync();
    }

    [SlowFact]
    public async Task LostDirectory_IsRefused_OnceTheRingHasKeys()
    {
        DikeImportOptions first = Visits with { NewJournal = false };
        DikeImportOptions lost = first with { JournalDirectory = Path.Combine(Folder, "new") };
        await ImportAsync(Few, first);
        await ImportAsync("key,step\nann,2", first with { Id = "more" });
        await Cluster.AdvanceTimeAsync(TimeSpan.FromDays(2));

        await RefusesAsync("no journal .* --new-journal", Few, lost);
        await RefusesAsync("no journal", Few + "cy,3", lost with { Id = "more" });
        await ImportAsync("key,step\nann,3", lost with { NewJournal = true });
        await ImportAsync("key,step\nann,4", lost);
        Assert.Equal("1 1 2 3 4 ", await TrailAsync("ann"));
    }

    [SlowFact]
    public async Task OtherCluster_IsRefusedAfterARestore_ButNotIfEmpty()
    {
        using var backup = new MemoryStream();
        await StopAsync();
        await DikeBackup.CreateAsync(Cluster.Client, backup, null, Token);
        await ImportAsync(Many);
        await ReplaceClusterAsync();
        backup.Position = 0;
        await DikeBackup.RestoreAsync(Cluster.Client, backup, null, Token);

        await RefusesAsync("another cluster", Many);
        await ReplaceClusterAsync();
        await ImportAsync(Many);
        await AssertWholeAsync();
    }

    [SlowFact]
    public async Task FullPartition_IsForeseen_OrStopsWithoutLeavingRowsUnknown()
    {
        await ReplaceClusterAsync(node => node.Limits.MaxIdempotencyBytes = 4096);
        string text = "key,step\n" + string.Concat(Enumerable.Repeat("ann,1\n", 25));

        await RefusesAsync("MaxIdempotencyBytes", Many);
        await ImportAsync(text, Visits with { Id = "first" });
        await Assert.ThrowsAsync<DikeOverloadedException>(() => ImportAsync(text));
        await Cluster.AdvanceTimeAsync(TimeSpan.FromDays(2));
        Assert.Equal(25, (await ImportAsync(text)).Applied);
        Assert.Equal(100, (await TrailAsync("ann")).Length);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("Key; Step\nann; 1\nbob; 2\nann; -3")]
    [InlineData("{\"key\":\"ann\",\"step\":1}\n{\"step\":2,\"key\":\"bob\"}\n\n{\"key\":\"ann\",\"step\":-3}")]
    public async Task Rejects_RunAgain_WhetherFixedOrNot(string text)
    {
        await Cluster.Client.Patron("bob").LoadAsync(null, "", isBlocked: true, Token);
        string first = await RejectsAsync(text, 2);
        Assert.Matches("(?s)blocked Ask.*ArgumentOutOfRange", first);
        Assert.Equal(first, await RejectsAsync(text, 2));
        string third = await RejectsAsync(await RejectsAsync(first, 2), 2);
        await Cluster.Client.Patron("bob").LoadAsync(null, "", isBlocked: false, Token);

        string last = await RejectsAsync(third, 1);
        await RefusesAsync("already sent", Fix(first));
        await RefusesAsync("already sent", Fix(text));
        await RejectsAsync(Fix(last), 0);

        Assert.Equal(("1 1 ", "2 "), (await TrailAsync("ann"), await TrailAsync("bob")));

        static string Fix(string rows) => rows.Replace("-3", "1", StringComparison.Ordinal);
    }

    private async Task<string> RejectsAsync(string text, int count)
    {
        using var rejects = new MemoryStream();
        Assert.Equal(count, (await ImportAsync(text, Visits with { Rejects = rejects })).Rejected);
        return Encoding.UTF8.GetString(rejects.ToArray());
    }

    private async Task StopAsync() =>
        await Assert.ThrowsAsync<OperationCanceledException>(() => ImportAsync(Many, Visits with { Progress = new StopAfterTwoBatches() }));

    /// <summary>The second batch is applied, and the process dies while it writes that down.</summary>
    private async Task CrashAsync()
    {
        await StopAsync();
        await using FileStream journal = File.OpenWrite(Journal);
        journal.SetLength(journal.Length - 100);
    }

    private async Task AssertWholeAsync() => Assert.All(
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => TrailAsync($"k{key}"))),
        trail => Assert.Equal(string.Concat(Enumerable.Range(0, Steps).Select(step => $"{step} ")), trail));

    private sealed class StopAfterTwoBatches : IProgress<DikeImportResult>
    {
        public void Report(DikeImportResult value) => new CancellationToken(value.Applied > 1024).ThrowIfCancellationRequested();
    }
}
