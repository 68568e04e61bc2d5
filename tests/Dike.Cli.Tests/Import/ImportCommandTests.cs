using Dike.Testing.Tests.Cli;
using Dike.Testing.Tests.Import;

namespace Dike.Cli.Tests.Import;

public sealed class ImportCommandTests(KioskNode node) : IClassFixture<KioskNode>
{
    [Fact]
    public async Task ClientImports_KeepsItsFixesAcrossARerun_AndOnlyAnAdminExports()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        using var cli = new RecordedCommandLine();
        await node.RestartAsync(machines => machines.Add<Kiosk>().Add<Patron>(machine => machine.Partitions = 1));
        await File.WriteAllTextAsync(cli.PathOf("in.csv"), "Visits\nid,n,remark\nann,1,a\nann,-2,b", token);
        string[] import = ["import", "Patron", "Visit", "--key", "id", "--column", "n=step", "--ignore", "remark"];

        await RunAsync(0, "shop", [.. import, cli.PathOf("in.csv"), "--check"]);
        await RunAsync(1, "shop", [.. import, cli.PathOf("in.csv")]);
        string rejects = Assert.Single(Directory.GetFiles(cli.Directory, "in.rejects-*.csv"));
        await File.WriteAllTextAsync(rejects, (await File.ReadAllTextAsync(rejects, token)).Replace("-2", "2", StringComparison.Ordinal), token);
        await RunAsync(1, "shop", [.. import, cli.PathOf("in.csv")]);
        await RunAsync(0, "shop", [.. import, rejects]);
        await RunAsync(1, "shop", "export", "Patron");
        await RunAsync(1, "shop", "export", "Patron", "Trail");
        await RunAsync(0, "ops", "export", "Patron", "Trail", "-o", cli.PathOf("out.csv"));

        Assert.Contains("Skipped line 1, above the header: Visits", cli.Error, StringComparison.Ordinal);
        Assert.Matches("(?s)role Admin.*role Admin", cli.Error);
        Assert.Equal("\ufeff$key,value\r\nann,\"'1 2 \"\r\n"u8.ToArray(), await File.ReadAllBytesAsync(cli.PathOf("out.csv"), token));

        async Task RunAsync(int code, string caller, params string[] line) =>
            Assert.True(await cli.RunAsync([.. line, .. node.As(caller)]) == code, cli.Output + cli.Error);
    }
}
