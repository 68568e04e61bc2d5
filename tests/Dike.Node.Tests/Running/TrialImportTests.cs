using MemoryPack;

namespace Dike.Node.Tests.Running;

/// <summary>MemoryPack reads the count first, and the setter then counts once more.</summary>
[MemoryPackable]
internal sealed partial class Label
{
    public int Changes { get; set; }

    public string? Text
    {
        get;
        set => (field, Changes) = (value, Changes + (value is null ? 0 : 1));
    }
}

[StateMachine("Labels")]
internal sealed partial class Labels
{
    private readonly Label _label = new();

    [Command]
    public int Touch() => ++_label.Changes;

    [Command]
    public void Write(string text) => _label.Text = text;
}

/// <summary>A trial import decides by the state alone, and so alike on a replica that has run every command and on one that was restored.</summary>
public sealed class TrialImportTests
{
    [Fact]
    public async Task Command_LeavesAStateThatWouldComeBackAsAnother_FailsOnEveryReplica()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, static (_, options) =>
        {
            options.StateMachines.Add<Labels>();
            options.SnapshotEverySlots = 2;
        });
        await cluster.Client.Admin.CreateRingAsync("Labels", 1, 3);
        ILabels labels = cluster.Client.Labels("k");
        for (int touches = 1; touches <= 4; touches++)
        {
            Assert.Equal(touches, await labels.TouchAsync());
        }

        await cluster.StopNodeAsync(2);
        await cluster.StartAllAsync();

        DikeException failure = await Assert.ThrowsAnyAsync<DikeException>(() => labels.WriteAsync("a"));

        Assert.Equal((DikeErrorCode.CommandFailed, 5), (failure.Code, await labels.TouchAsync()));
        await cluster.CompareUntilAsync(
            "Labels",
            0,
            replicas => replicas.Count(replica => replica.IsCompared) == 3 && replicas.Select(replica => replica.StateHash).Distinct().Count() == 1,
            "three equal replicas");
    }
}
