using Dike.Testing.Tests.Cli;

namespace Dike.Cli.Tests.Commands;

public sealed class ProcedureImportTests(KioskNode node) : IClassFixture<KioskNode>
{
    [Fact]
    public async Task Import_ByAProcedureWithoutState_NoticesALostJournal()
    {
        using var cli = new RecordedCommandLine();
        await node.RestartAsync(machines => machines.Add<Kiosk>().AddRing<Stocker>().AddRing<Bin>());
        await File.WriteAllTextAsync(cli.PathOf("in.csv"), "key,items\nann,2", TestContext.Current.CancellationToken);
        string[] import = ["import", "Stocker", "Stock", cli.PathOf("in.csv"), .. node.As("shop")];
        Assert.True(await cli.RunAsync(import) == 0, cli.Error);
        Directory.Delete(cli.PathOf(".dike-imports"), recursive: true);

        Assert.NotEqual(0, await cli.RunAsync(import));

        Assert.Contains("has no journal", cli.Error, StringComparison.Ordinal);
    }
}
