using System.Text.Json;
using Dike.Storage;
using Dike.Storage.Files;

namespace Dike.Cli.Tests.Commands;

public sealed class LogCommandTests
{
    private const int FirstRecordsAt = 8192;

    [Fact]
    public async Task Inspect_StoppedNode_ShowsWhoseItIsAndWhatIsThere()
    {
        using RecordedCommandLine cli = await WithNodeAsync();

        int code = await cli.RunAsync("log", "inspect", cli.Directory, "--group", "7", "--segment", "1");

        Assert.True(code == ExitCode.Done, cli.Output + cli.Error);
        foreach (string expected in new[]
        {
            "node-1, incarnation 00000000000000ab", "shop, 00112233-4455-6677-8899-aabbccddeeff", "4 documents", "1 groups", "1 snapshots", "node-1 (1)",
            "5 records of group 7", "3 batches of segment 1", "2..4", "2.1.1", "No damage found",
        })
        {
            Assert.Contains(expected, cli.Output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Inspect_MoreRowsThanAskedFor_ShowsTheLast()
    {
        using RecordedCommandLine cli = await WithNodeAsync();

        await cli.RunAsync("log", "inspect", cli.Directory, "--group", "7", "--rows", "1");

        Assert.Contains("5 records of group 7, the last 1 of them", cli.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("│ promise │", cli.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Inspect_Json_HoldsWhatTheTextSays()
    {
        using RecordedCommandLine cli = await WithNodeAsync();

        Assert.Equal(ExitCode.Done, await cli.RunAsync("log", "inspect", cli.Directory, "--group", "7", "--json"));

        using JsonDocument document = JsonDocument.Parse(cli.Output);
        JsonElement root = document.RootElement;
        Assert.Equal(("node-1", "shop", "00000000000000ab"), (root.GetProperty("node").GetString(), root.GetProperty("cluster").GetString(), root.GetProperty("incarnation").GetString()));
        Assert.Equal(["identity", "journal", "membership", "store"], root.GetProperty("documents").EnumerateArray().Select(one => one.GetProperty("name").GetString()));
        JsonElement group = Assert.Single(root.GetProperty("groups").EnumerateArray());
        Assert.Equal((7, 2, 4), (group.GetProperty("group").GetInt32(), group.GetProperty("firstSlot").GetInt32(), group.GetProperty("lastSlot").GetInt32()));
        Assert.Equal(1, group.GetProperty("records").GetProperty("accept").GetInt32());
        Assert.Equal(1, Assert.Single(root.GetProperty("snapshots").EnumerateArray()).GetProperty("slot").GetInt32());
        Assert.Equal(["promise", "sync", "decided", "snapshot", "accept"], root.GetProperty("records").EnumerateArray().Select(one => one.GetProperty("kind").GetString()));
        Assert.Equal(5, root.GetProperty("end").GetProperty("records").GetInt32());
        Assert.True(root.GetProperty("isClean").GetBoolean());
    }

    [Fact]
    public async Task Verify_StoppedNode_IsClean()
    {
        using RecordedCommandLine cli = await WithNodeAsync();

        Assert.Equal(ExitCode.Done, await cli.RunAsync("log", "verify", cli.Directory));

        Assert.EndsWith("Clean: a start recovers everything that was synced.\n", cli.Output, StringComparison.Ordinal);
        Assert.Empty(cli.Error);
    }

    [Fact]
    public async Task Verify_TornTail_IsCleanAndSaysWhereItIsCut()
    {
        using RecordedCommandLine cli = await WithNodeAsync(isKilled: true);
        Flip(Segment(cli), FirstRecordsAt + 200);

        Assert.Equal(ExitCode.Done, await cli.RunAsync("log", "verify", cli.Directory));

        Assert.Contains($"ends at offset {FirstRecordsAt} of {Segment(cli)}", cli.Output, StringComparison.Ordinal);
        Assert.Contains("blocks cut at a start from there on: 1.", cli.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Verify_SyncedBlockDamaged_NamesFileOffsetLsnGroupAndSlots()
    {
        using RecordedCommandLine cli = await WithNodeAsync();
        Flip(Segment(cli), EntriesAt(cli) + 5);

        Assert.Equal(ExitCode.Failed, await cli.RunAsync("log", "verify", cli.Directory));
        Assert.Contains($"at offset {FirstRecordsAt} of {Segment(cli)}, LSN 2\n", cli.Output, StringComparison.Ordinal);
        Assert.Contains("affected: group 7, slots 1..4\n", cli.Output, StringComparison.Ordinal);
        Assert.Contains("Damages found: 1. The node, or a group of it, does not start", cli.Output, StringComparison.Ordinal);

        using var json = new RecordedCommandLine();
        Assert.Equal(ExitCode.Failed, await json.RunAsync("log", "verify", cli.Directory, "--json"));
        using JsonDocument document = JsonDocument.Parse(json.Output);
        JsonElement damage = Assert.Single(document.RootElement.GetProperty("damages").EnumerateArray());
        Assert.Equal((Segment(cli), FirstRecordsAt, 2), (damage.GetProperty("file").GetString(), damage.GetProperty("offset").GetInt32(), damage.GetProperty("lsn").GetInt32()));
        Assert.Contains(damage.GetProperty("affected").EnumerateArray(), one => one.GetProperty("group").GetInt32() == 7 && one.GetProperty("last").ValueKind == JsonValueKind.Number);
    }

    [Fact]
    public async Task Verify_PayloadLost_SaysThatOthersHaveIt()
    {
        using RecordedCommandLine cli = await WithNodeAsync();
        Flip(Segment(cli), EntriesAt(cli) + BatchLine.Bytes + 5);

        Assert.Equal(ExitCode.Failed, await cli.RunAsync("log", "verify", cli.Directory));

        Assert.Contains("affected: group 7, slots 2..4\n", cli.Output, StringComparison.Ordinal);
        Assert.Contains("a start fetches it from the other members of the group", cli.Output, StringComparison.Ordinal);
        Assert.Contains("Damages found: 1. A node of several starts", cli.Output, StringComparison.Ordinal);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("identity.dike", "has a membership but no identity")]
    [InlineData("membership.dike", "has a journal, but a document that says whose it is")]
    [InlineData("journal", "is missing")]
    [InlineData("journal journal.dike", "is gone, and with it the votes")]
    [InlineData("journal journal.dike store.dike", "but has no journal")]
    public async Task Verify_FilesDeleted_IsDamaged(string names, string expected)
    {
        using RecordedCommandLine cli = await WithNodeAsync();
        foreach (string name in names.Split(' '))
        {
            if (Directory.Exists(cli.PathOf(name)))
            {
                Directory.Delete(cli.PathOf(name), recursive: true);
            }

            File.Delete(cli.PathOf(name));
        }

        Assert.Equal(ExitCode.Failed, await cli.RunAsync("log", "verify", cli.Directory));

        Assert.Contains(expected, cli.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Verify_DocumentDamaged_IsToldOnce()
    {
        using RecordedCommandLine cli = await WithNodeAsync();
        Flip(cli.PathOf("identity.dike"), 30);

        Assert.Equal(ExitCode.Failed, await cli.RunAsync("log", "verify", cli.Directory));

        Assert.Contains("Damages found: 1.", cli.Output, StringComparison.Ordinal);
        Assert.Contains("identity.dike' cannot be used: its checksum does not fit", cli.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_NodeUsesTheDirectory_InspectReadsAndVerifyRefuses()
    {
        using RecordedCommandLine cli = await WithNodeAsync();
        using DataDirectory running = DataDirectory.Open(cli.Directory);

        Assert.Equal(ExitCode.Done, await cli.RunAsync("log", "inspect", cli.Directory));
        Assert.Contains("In use by a running node: the end may be incomplete", cli.Output, StringComparison.Ordinal);
        Assert.Equal(ExitCode.WrongUsage, await cli.RunAsync("log", "verify", cli.Directory));
        Assert.Contains("Stop the node, or copy the directory", cli.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("inspect")]
    [InlineData("verify")]
    public async Task Run_NoDataDirectory_IsWrongUsageAndMakesNone(string verb)
    {
        using var cli = new RecordedCommandLine();

        Assert.Equal(ExitCode.WrongUsage, await cli.RunAsync("log", verb, cli.Directory));
        Assert.Contains("is no data directory of a node", cli.Error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.WrongUsage, await cli.RunAsync("log", verb, cli.PathOf("nowhere")));
        Assert.Contains("is no directory", cli.Error, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFileSystemEntries(cli.Directory));
    }

    [Fact]
    public async Task Run_Interrupted_SaysNothingAboutTheDirectory()
    {
        using RecordedCommandLine cli = await WithNodeAsync();

        Assert.Equal(ExitCode.Failed, await cli.RunAsync(new CancellationToken(canceled: true), "log", "verify", cli.Directory));

        Assert.Empty(cli.Output);
        Assert.StartsWith("Interrupted", cli.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--group -1", "--group -1: expected a whole number from 0")]
    [InlineData("--segment 0", "--segment 0: expected a whole number from 1")]
    [InlineData("--rows none", "--rows none: expected a whole number from 1")]
    public async Task Inspect_WrongOption_SaysWhatIsRight(string options, string expected)
    {
        using var cli = new RecordedCommandLine();

        Assert.Equal(ExitCode.WrongUsage, await cli.RunAsync(["log", "inspect", cli.Directory, .. options.Split(' ')]));

        Assert.Contains(expected, cli.Error, StringComparison.Ordinal);
    }

    private static async Task<RecordedCommandLine> WithNodeAsync(bool isKilled = false)
    {
        var cli = new RecordedCommandLine();
        await NodeDirectory.MakeAsync(cli.Directory, isKilled);
        return cli;
    }

    private static string Segment(RecordedCommandLine cli) => cli.PathOf(Path.Combine("journal", "0000000001.segment"));

    /// <summary>Where the record with the entries says what they are; their payloads follow.</summary>
    private static int EntriesAt(RecordedCommandLine cli)
    {
        byte[] bytes = File.ReadAllBytes(Segment(cli));
        int at = FirstRecordsAt + BlockFormat.HeaderBytes;
        while (RecordHeader.TryRead(bytes.AsSpan(at), out RecordHeader header) is null && header.Kind != RecordKind.Accept)
        {
            at += (int)RecordFormat.Measure(header);
        }

        return at + RecordHeader.Bytes;
    }

    private static void Flip(string path, int offset)
    {
        byte[] bytes = File.ReadAllBytes(path);
        bytes[offset] ^= 1;
        File.WriteAllBytes(path, bytes);
    }
}
