using Dike.Testing.Tests.Cli;

namespace Dike.Cli.Tests.Commands;

public sealed class ProcedureCommandsTests(KioskNode node) : IClassFixture<KioskNode>
{
    [Fact]
    public async Task CallAndImport_RunAProcedure_AndTheRuleJudgesItsUsesToo()
    {
        using var files = new RecordedCommandLine();
        await node.RestartAsync(machines => machines.Add<Kiosk>().Add<Drawer>(machine => machine.Partitions = 1));
        await File.WriteAllTextAsync(files.PathOf("in.csv"), "key,to,coins\nann,bob,2\neve,bob,3", TestContext.Current.CancellationToken);

        Assert.Equal("4", await RunAsync(0, "call", "Drawer", "ann", "Lend", "secret", "4"));
        await RunAsync(0, "import", "Drawer", "Lend", files.PathOf("in.csv"), "--new-journal");
        Assert.Equal("9", await RunAsync(0, "call", "Drawer", "bob", "Together", "secret"));
        Assert.Matches("procedure Lend.*\n(.*\n)?read-only procedure Together", await RunAsync(0, "call", "Drawer", "ann"));

        await RunAsync(1, "call", "Drawer", "secret", "Lend", "ann", "1");
        Assert.Contains("between 1 and 100", await RunAsync(2, "call", "Drawer", "ann", "Lend", "bob", "0"), StringComparison.Ordinal);
        Assert.Contains("Run it with", await RunAsync(2, "watch", "Drawer", "ann", "Together", "bob"), StringComparison.Ordinal);
        Assert.Contains(node.Judged, one => one is { Machine: "Drawer", Method: "Lend", Key: "ann" });
        Assert.Contains(node.Judged, one => one is { Machine: "Drawer", Method: "Add", Prefix: "", Procedure: "Drawer.Lend" });
    }

    /// <returns>Its output, or its errors if it fails.</returns>
    private async Task<string> RunAsync(int code, params string[] line)
    {
        using var cli = new RecordedCommandLine();
        Assert.True(await cli.RunAsync([.. line, .. node.As("shop")]) == code, cli.Output + cli.Error);
        return (code == 0 ? cli.Output : cli.Error).Trim();
    }
}
