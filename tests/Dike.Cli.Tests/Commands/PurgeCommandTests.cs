namespace Dike.Cli.Tests.Commands;

public sealed class PurgeCommandTests(KioskNode node) : IClassFixture<KioskNode>
{
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("ops", ExitCode.Done, "No node's files hold")]
    [InlineData("shop", ExitCode.Failed, "role Admin")]
    public async Task Purge_NeedsAnAdmin(string caller, int code, string text)
    {
        using var cli = new RecordedCommandLine();

        int exit = await cli.RunAsync(["purge", .. node.As(caller)]);

        Assert.Contains(text, cli.Output + cli.Error, StringComparison.Ordinal);
        Assert.Equal(code, exit);
    }
}
