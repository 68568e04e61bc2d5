using Dike.Storage;

namespace Dike.Cli.Tests.Commands;

/// <summary>What the verbs that read a data directory make of one whose log is not in the journal.</summary>
public sealed class OtherStoreTests
{
    [Theory]
    [InlineData("verify")]
    [InlineData("inspect")]
    public async Task Log_Healthy_SaysThatTheLogWasNotExamined(string verb)
    {
        using RecordedCommandLine cli = await WithNodeAsync();

        int code = await cli.RunAsync("log", verb, cli.Directory);

        Assert.True(code == ExitCode.Done, cli.Output + cli.Error);
        Assert.Contains("kept by 'lmdb', not examined", cli.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("spare", cli.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "peer-boots.dike")]
    [InlineData("snapshots", "*.snapshot")]
    public async Task Verify_AnotherFileIsDamaged_NamesItAlone(string place, string name)
    {
        using RecordedCommandLine cli = await WithNodeAsync();
        string file = Assert.Single(Directory.GetFiles(cli.PathOf(place), name));
        byte[] bytes = await File.ReadAllBytesAsync(file, TestContext.Current.CancellationToken);
        bytes[100] ^= 1;
        await File.WriteAllBytesAsync(file, bytes, TestContext.Current.CancellationToken);

        Assert.Equal(ExitCode.Failed, await cli.RunAsync("log", "verify", cli.Directory));

        Assert.Contains(file, cli.Output, StringComparison.Ordinal);
        Assert.Contains("Damages found: 1.", cli.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("would not notice", cli.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Recover_SaysThatItNeedsTheJournal()
    {
        using RecordedCommandLine cli = await WithNodeAsync();

        Assert.Equal(ExitCode.WrongUsage, await cli.RunAsync("recover", "--unsafe", "--apply", cli.Directory));

        Assert.Contains("kept by the store 'lmdb', and only one that the journal keeps can be recovered", cli.Error, StringComparison.Ordinal);
    }

    private static async Task<RecordedCommandLine> WithNodeAsync()
    {
        var cli = new RecordedCommandLine();
        await NodeDirectory.MakeAsync(cli.Directory, isKilled: false, "node-2", "node-3");
        Directory.Delete(cli.PathOf("journal"), recursive: true);
        File.Delete(cli.PathOf("journal.dike"));
        using DataDirectory directory = DataDirectory.Open(cli.Directory);
        StoreMark.Set(directory, "lmdb");
        return cli;
    }
}
