using Dike.Testing;
using static Dike.TestCluster.Tests.Backup.Backups;

namespace Dike.TestCluster.Tests.Backup;

public sealed class ResumedRestoreTests
{
    [Theory]
    [InlineData(0, false)]
    [InlineData(2, false)]
    [InlineData(0, true)]
    [InlineData(1, true)]
    public async Task OneNodeOfThreeDown_Continues_AndTheNodeCatchesUp(int down, bool migrates)
    {
        DikeTestClusterOptions options = migrates ? new DikeTestClusterOptions().AddStateMachine<NoteOfLines>() : Options();
        await using DikeTestCluster target = await DikeTestCluster.StartAsync(options.Configure(node => node.Cluster.WaitForRestore = true));
        int passes = migrates ? 3 : 2;
        await Assert.ThrowsAsync<IOException>(() =>
            target.Client.RestoreAsync(Stored, After((passes * Stored.Length) - 30, () => throw new IOException())));
        await target.Nodes[down].KillAsync();

        await target.Client.RestoreAsync(Stored);

        Assert.Equal(migrates ? "alpha/alpha" : "alpha", await target.Client.Note("a").ReadAsync());
        await target.Nodes[down].RestartAsync();
        await target.VerifyReplicasAsync();
    }

    [SlowFact]
    public async Task FirstRun_WithANodeDown_NamesIt_AndClosesNothing()
    {
        await using DikeTestCluster target = await StartAsync();
        await target.Nodes[1].KillAsync();

        var error = await Assert.ThrowsAsync<DikeUnavailableException>(() => target.Client.RestoreAsync(Stored));

        Assert.Contains(target.Nodes[1].Name, error.Message, StringComparison.Ordinal);
        Assert.Empty(await target.Client.NotesAsync());
    }
}
