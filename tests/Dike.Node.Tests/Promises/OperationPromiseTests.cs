using System.Text;
using Dike.Node.Tests.Running;
using Dike.Tests;
using static Dike.Node.Tests.Promises.Evidence;
using static Dike.Node.Tests.Promises.PromiseCluster;

namespace Dike.Node.Tests.Promises;

/// <summary>Backups, imports and purges keep their promises while callers load the cluster.</summary>
[Collection(nameof(PromiseCluster))]
public sealed class OperationPromiseTests(PromiseCluster cluster)
{
    [Fact]
    public async Task Backups_HoldWhatWasAcknowledged_AndWholeTransactions()
    {
        int[] acknowledged = [];
        int[] isDone = new int[Calls / 2];
        Task<byte[]>? backup = null;
        await cluster.CallAsync(isDone.Length, async (dike, call) =>
        {
            if (call == isDone.Length / 4)
            {
                acknowledged = [.. Enumerable.Range(0, isDone.Length).Where(earlier => Volatile.Read(ref isDone[earlier]) == 1)];
                backup = cluster.BackUpAsync();
            }

            await dike.TransactAsync(tx =>
            {
                tx.Wallet(KeyOf("backup-1", call)).Note(call);
                tx.Wallet(KeyOf("backup-2", call)).Note(call);
            });
            Volatile.Write(ref isDone[call], 1);
        });

        await using TestCluster restored = await cluster.RestoreAsync(await backup!);

        int[] held = await restored.Client.CallsAsync("backup-1");
        Assert.Equal(held, await restored.Client.CallsAsync("backup-2"));
        RequireUnique("transactions", held);
        RequireAll("an acknowledged transaction is held", acknowledged, held.ToHashSet().Contains);
    }

    [Fact]
    public async Task Imports_ThatAreInterruptedAndRepeated_ApplyNoRowTwice()
    {
        using var journal = new TemporaryDirectory();
        IEnumerable<string> lines = Enumerable.Range(0, Calls).Select(row => $"{KeyOf("import", row)},{row}");
        byte[] file = Encoding.UTF8.GetBytes(string.Join('\n', lines.Prepend("key,call")));
        var options = new DikeImportOptions { Ring = nameof(Wallet), Command = nameof(Wallet.Note), JournalDirectory = journal.Path };
        using var cancel = new CancellationTokenSource();
        Task first = DikeImport.RunAsync(cluster.ClientOf(0), new MemoryStream(file), options with { NewJournal = true }, cancel.Token);
        await Eventually.GetAsync(() => cluster.Client.Wallet(KeyOf("import", 0)).NotedAsync(), rows => rows > 0 || first.IsCompleted, "a row");
        await cancel.CancelAsync();
        Assert.True(await Record.ExceptionAsync(() => first) is null or OperationCanceledException, $"{first.Exception}");

        await DikeImport.RunAsync(cluster.ClientOf(1), new MemoryStream(file), options);
        DikeImportResult last = await DikeImport.RunAsync(cluster.ClientOf(2), new MemoryStream(file), options);

        Assert.Equal(Calls, last.DoneEarlier);
        Assert.Equal(Enumerable.Range(0, Calls), await cluster.Client.CallsAsync("import"));
    }

    [Fact]
    public async Task Purges_LeaveNothingOfErasedKeysInAnyFile()
    {
        await cluster.CallAsync(FewCalls, async (dike, call) =>
        {
            await dike.Wallet($"erase/{call}", new() { IdempotencyKey = "label" }).LabelAsync(call % 2 == 0 ? "erased-secret" : "kept-secret");
            if (call % 2 == 0)
            {
                await dike.Wallet($"erase/{call}").EraseAsync();
            }
        });
        Assert.All(Enumerable.Range(0, 3), node => Assert.True(Holds(node, "erased-secret")));

        await cluster.Client.Admin.PurgeAsync(TestCluster.Bound);

        Assert.All(Enumerable.Range(0, 3), node => Assert.Equal((false, true), (Holds(node, "erased-secret"), Holds(node, "kept-secret"))));
    }

    private bool Holds(int node, string text)
    {
        using var image = new TemporaryDirectory();
        DiskImage.Copy(cluster.Nodes.DirectoryOf(node), image.Path);
        return System.IO.Directory.EnumerateFiles(image.Path, "*", SearchOption.AllDirectories)
            .Any(path => File.ReadAllBytes(path).AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0);
    }
}
