using Dike.Testing.Tests.Import;

namespace Dike.Testing.Tests.Splits;

public sealed class SplitImportTests : ImportTest
{
    private const int Keys = 100;
    private const int Steps = 21;

    [Fact]
    public async Task Import_ThatHasCrashedBeforeASplit_AppliesEachRowOnceAndInOrder()
    {
        string rows = "key,step\n" + string.Concat(Enumerable.Range(0, Keys * Steps).Select(row => $"k{row % Keys},{row / Keys}\n"));
        await Assert.ThrowsAsync<OperationCanceledException>(() => ImportAsync(rows, Visits with { Progress = new StopAfterTwoBatches() }));

        // The second batch is applied, and the journal lacks its end.
        await using (FileStream journal = File.OpenWrite(Directory.GetFiles(Folder, "*.journal").Single()))
        {
            journal.SetLength(journal.Length - 100);
        }

        await Cluster.Client.Admin.Cluster.WaitAsync(status => status.IsBalanced, cancellationToken: Token);
        await Cluster.Client.Admin.Cluster.SplitRingAsync(nameof(Patron), 8, cancellationToken: Token);
        DikeImportResult result = await ImportAsync(rows);

        Assert.Equal((2100, 1024, 0), (result.Applied, result.DoneEarlier, result.MayBeLost));
        Assert.All(
            await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => TrailAsync($"k{key}"))),
            trail => Assert.Equal(string.Concat(Enumerable.Range(0, Steps).Select(step => $"{step} ")), trail));
    }

    private sealed class StopAfterTwoBatches : IProgress<DikeImportResult>
    {
        public void Report(DikeImportResult value) => new CancellationToken(value.Applied > 1024).ThrowIfCancellationRequested();
    }
}
