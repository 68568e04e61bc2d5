using System.Text.Json.Nodes;
using Dike.Node;
using Dike.Testing.Tests.Cli;
using static Dike.Cli.Tests.Backups.BackupRoundTrip;

namespace Dike.Cli.Tests.Backups;

public sealed class RestoreCommandTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Warnings_NeedAYesFromTheScriptOrTheTerminal_AndErasedKeysStayOut()
    {
        using RecordedCommandLine first = new(), second = new();
        string file = first.PathOf("kiosks.dikebak"), list = first.PathOf("erased.txt");
        await using (var old = new ThreeNodes(first) { Configure = Configure })
        {
            await old.StartAsync();
            await old.Client.Admin.CreateRingAsync("Kiosk", 1, 3, "annex", Token);
            await old.Client.Kiosk("änn b").StockAsync(7, Token);
            await old.Client.Kiosk("bob").StockAsync(1, Token);
            await ExpectAsync(ExitCode.Failed, "add --yes", "create", file, "--ring", "Kiosk", "--node", old.AddressOf(0));
            await ExpectAsync(ExitCode.Done, "leaves out ring 'annex'", "create", file, "--ring", "Kiosk", "--yes", "--node", old.AddressOf(0));
        }

        await using var fresh = new ThreeNodes(second) { Configure = Configure };
        await fresh.StartAsync();
        string[] restore = ["restore", file, "--node", fresh.AddressOf(0), "--restart-idle", "--erased", $"Kiosk={list}"];
        await ExpectAsync(2, "cannot be read", restore);
        await File.WriteAllBytesAsync(list, [0xE4, (byte)'n'], Token);
        await ExpectAsync(2, "UTF-8", restore);
        await File.WriteAllTextAsync(list, "\uFEFFänn b\r\n\r\n", Token);
        await ExpectAsync(2, "RING=FILE", [.. restore, "--erased", list]);
        await ExpectAsync(ExitCode.Failed, "is not newer", [.. restore, "--erased-in", file]);

        await ExpectAsync(ExitCode.Done, "can be restored", [.. restore, "--dry-run", "--yes"]);
        string refused = await ExpectAsync(ExitCode.Failed, "add --yes", [.. restore, "--dry-run"]);
        Assert.DoesNotContain("can be restored", refused, StringComparison.Ordinal);
        JsonNode plan = JsonNode.Parse(await ExpectAsync(ExitCode.Failed, "What the restore will do", [.. restore, "--dry-run", "--json"]))!;
        Assert.Equal(("annex", 1), ((string?)plan["forecast"]!["missingRings"]![0], (int)plan["forecast"]!["rings"]![0]!["keys"]!));
        await ExpectAsync(ExitCode.Failed, "add --yes", restore);
        Assert.Equal((ExitCode.Failed, 0), (await AnswerAsync("", restore), await fresh.Client.KioskPartitions().CountAsync(Token)));
        Assert.Equal(ExitCode.Done, await AnswerAsync("y", restore));
        Assert.Equal(["bob"], await fresh.Client.KioskPartitions().KeysAsync(cancellationToken: Token).ToListAsync(Token));
    }

    private static async Task<int> AnswerAsync(string answer, string[] arguments)
    {
        using var keyboard = new StringReader(answer + "\n");
        using var cli = new RecordedCommandLine() { Answers = keyboard };
        int code = await cli.RunAsync(["backup", .. arguments]);
        Assert.Contains("Warning: The backup lacks ring 'annex'", cli.Output, StringComparison.Ordinal);
        Assert.Contains("Restore? [y/N]", cli.Error, StringComparison.Ordinal);
        TestContext.Current.TestOutputHelper!.WriteLine(cli.Output);
        return code;
    }

    private static void Configure(DikeNodeOptions options) => options.StateMachines.Add<Kiosk>(machine => machine.Partitions = 2);
}
