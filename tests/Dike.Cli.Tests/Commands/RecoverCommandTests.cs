using System.Text.Json;
using Dike.Testing.Simulation;
using Dike.Testing.Tests.Events;

namespace Dike.Cli.Tests.Commands;

public sealed class RecoverCommandTests
{
    [Fact]
    public async Task Recover_WithoutApply_SaysWhatWouldBeLostAndChangesNothing()
    {
        using RecordedCommandLine cli = await WithNodeAsync("node-2", "node-3");
        string[] before = Files(cli);

        int code = await cli.RunAsync("recover", "--unsafe", cli.Directory);

        Assert.True(code == ExitCode.Done, cli.Output + cli.Error);
        foreach (string expected in new[] { "shop, 00112233-4455-6677-8899-aabbccddeeff", "given up     node-2, node-3", "1 groups that go on", "dike.directory", "What may be lost:", "Nothing was changed" })
        {
            Assert.Contains(expected, cli.Output, StringComparison.Ordinal);
        }

        Assert.Equal(before, Files(cli));
    }

    [Fact]
    public async Task Recover_Apply_GoesOnAloneAndHasNothingToDoTheNextTime()
    {
        using RecordedCommandLine cli = await WithNodeAsync("node-2", "node-3");

        Assert.Equal(ExitCode.Done, await cli.RunAsync("recover", "--unsafe", "--apply", cli.Directory, "--json"));

        using JsonDocument document = JsonDocument.Parse(cli.Output);
        string? next = document.RootElement.GetProperty("nextClusterId").GetString();
        Assert.True(document.RootElement.GetProperty("isApplied").GetBoolean());
        using var again = new RecordedCommandLine();
        Assert.Equal(ExitCode.Done, await again.RunAsync("recover", "--unsafe", "--apply", cli.Directory));
        Assert.Contains("Nothing is to be done", again.Output, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Done, await again.RunAsync("log", "verify", cli.Directory));
        Assert.Contains($"shop, {next}", again.Output, StringComparison.Ordinal);
    }

    /// <summary>The steps of docs/operations/runbooks.md, with a ring of which each node alone had a partition.</summary>
    [SlowFact]
    public async Task Recover_EmptyLost_AllKeysAnswerAndEveryNodeFindsTheClusterHealthy()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        string[] keys = [.. Enumerable.Range('a', 26).Select(letter => new string((char)letter, 1))];
        using var cli = new RecordedCommandLine();
        await using var nodes = new ThreeNodes(cli);
        await nodes.StartAsync();
        await nodes.Client.Admin.CreateRingAsync("simulated", 3, 1, cancellationToken: token);
        await AddToAllAsync();
        for (int node = 2; node >= 0; node--)
        {
            await nodes.StopAsync(node);
        }

        Assert.Equal(ExitCode.Done, await cli.RunAsync("recover", "--unsafe", "--apply", "--empty-lost", nodes.DirectoryOf(0)));
        await nodes.StartAsync(0);
        long[] alone = await AddToAllAsync();
        await nodes.WipeAsync(1);
        await nodes.WipeAsync(2);

        Assert.Equal([1, 2], alone.Distinct().Order());
        for (int node = 0; node < 3; node++)
        {
            await ThreeNodes.RunUntilAsync((code, _) => code == ExitCode.Done, "status", "--node", nodes.AddressOf(node));
        }

        Assert.Equal(alone.Select(sum => sum + 1), await AddToAllAsync(node: 2));

        Task<long[]> AddToAllAsync(int node = 0) => Task.WhenAll(keys.Select(async key => await nodes.ClientOf(node).SimulatedMachine(key).AddAsync(1, cancellationToken: token)));
    }

    /// <summary>A member of several does not start without the document, and there is nobody left from whom it could come back.</summary>
    [SlowFact]
    public async Task Recover_FromALaggingNode_RefusesOldCursors_AndEndsWatches()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        using var cli = new RecordedCommandLine();
        await using var nodes = new ThreeNodes(cli) { Configure = options => options.StateMachines.Add<Bell>(bells => bells.Partitions = 1) };
        await nodes.StartAsync();
        await ThreeNodes.RunUntilAsync((code, _) => code == ExitCode.Done, "status", "--node", nodes.AddressOf(0));
        await nodes.Client.Bell("a").RingAsync(1, "", token);
        await nodes.StopAsync(0);
        await nodes.ClientOf(1).Bell("a").RingAsync(5, "", token);
        string lost = await nodes.ClientOf(1).BellEvents("a").GetCursorAsync(token);
        await using DikeClient outside = await DikeClient.ConnectAsync([nodes.AddressOf(1)], new DikeClientOptions(), token);
        await using IAsyncEnumerator<int> watch = outside.Bell("a").WatchTimesAsync(token).GetAsyncEnumerator(token);
        await watch.MoveNextAsync();
        await nodes.StopAsync(1);
        await nodes.StopAsync(2);

        Assert.Equal(ExitCode.Done, await cli.RunAsync("recover", "--unsafe", "--apply", nodes.DirectoryOf(0)));
        await nodes.StartAsync(0);
        await nodes.ClientOf(0).Bell("a").RingAsync(1, "", token);

        await Assert.ThrowsAsync<DikeCursorException>(async () => await nodes.ClientOf(0).BellEvents("a").ReadAsync(lost, token).FirstAsync(token));

        // The watch ends only at the deadline of its poll.
        if (Tier.Pick(quick: false, full: true))
        {
            await nodes.WipeAsync(1);
            await nodes.WipeAsync(2);
            await Assert.ThrowsAnyAsync<DikeException>(() => watch.MoveNextAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(2), token));
        }
    }

    [Fact]
    public async Task Recover_ApplyWithoutTheListOfBoots_MakesItAnew()
    {
        using RecordedCommandLine cli = await WithNodeAsync("node-2", "node-3");
        File.Delete(cli.PathOf("peer-boots.dike"));

        Assert.Equal(ExitCode.Done, await cli.RunAsync("recover", "--unsafe", "--apply", cli.Directory));

        Assert.True(File.Exists(cli.PathOf("peer-boots.dike")));
    }

    [Fact]
    public async Task Recover_WithoutUnsafeOrAMajorityToLose_IsWrongUsage()
    {
        using RecordedCommandLine cli = await WithNodeAsync();

        Assert.Equal(ExitCode.WrongUsage, await cli.RunAsync("recover", cli.Directory));
        Assert.Contains("--unsafe", cli.Error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.WrongUsage, await cli.RunAsync("recover", "--unsafe", cli.Directory));
        Assert.Contains("cluster of one node", cli.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Recover_JournalDamaged_FailsAndNamesTheVerb()
    {
        using RecordedCommandLine cli = await WithNodeAsync("node-2", "node-3");
        File.Delete(cli.PathOf(Path.Combine("journal", "0000000001.segment")));

        Assert.Equal(ExitCode.Failed, await cli.RunAsync("recover", "--unsafe", cli.Directory));

        Assert.Contains($"dike log verify {cli.Directory}", cli.Error, StringComparison.Ordinal);
    }

    private static async Task<RecordedCommandLine> WithNodeAsync(params string[] others)
    {
        var cli = new RecordedCommandLine();
        await NodeDirectory.MakeAsync(cli.Directory, isKilled: false, others);
        return cli;
    }

    private static string[] Files(RecordedCommandLine cli) =>
        [.. Directory.GetFiles(cli.Directory, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal).Select(file => $"{file} {Convert.ToHexString(System.IO.Hashing.XxHash128.Hash(File.ReadAllBytes(file)))}")];
}
