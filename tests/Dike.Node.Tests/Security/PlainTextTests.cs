using Dike.Node.Tests.Running;

namespace Dike.Node.Tests.Security;

public sealed class PlainTextTests
{
    [Fact]
    public async Task Key_WithControlCharacters_StaysTextInErrorAndLog()
    {
        const string Key = "é\n\e[2J\u202e";
        const string Shown = @"'é\u000a\u001b[2J\u202e'";
        await using TestCluster cluster = await TestCluster.StartAsync(1, (_, options) => options.StateMachines.Add<Faucet>(m => m.Partitions = 1));

        var error = await Assert.ThrowsAsync<CommandFailedException>(() => cluster.Client.Faucet(Key).DivideAsync(0));

        await Eventually.TrueAsync(() => cluster.Logs[0].Count(2503) > 0, "the handler's failure");
        Assert.Equal(Key, error.Key);
        Assert.Contains(Shown, error.Message, StringComparison.Ordinal);
        Assert.Contains(Shown, cluster.Logs[0].Single(2503).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Escape_KeepingLayout_StillEscapesALoneCarriageReturn() =>
        Assert.Equal("a\r\n\tb\\u000dc\\u009b\n", PlainText.Escape("a\r\n\tb\rc\u009b\n", keepsLayout: true));
}
