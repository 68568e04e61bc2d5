namespace Dike.TestCluster.Tests.Background;

public sealed class ScheduleArgumentsTests : BackgroundCluster<Tariff>
{
    private ITariff Tariff => Cluster.Client.Tariff("ann");

    [Fact]
    public async Task WithoutAChoice_TheFirstCallFails()
    {
        await StartAsync();

        Assert.Matches("perArguments", (await Assert.ThrowsAsync<CommandFailedException>(() => Tariff.SetAsync(1, null))).Message);
        Assert.Throws<InvalidOperationException>(() => new Tariff().Set(1, null, CommandContext.ForTest()));
        CommandContext.ForTest().Every(new Tariff(), TimeSpan.FromHours(1)).Clear();
    }

    [SlowTheory]
    [InlineData(false, false, 2, "2 2")]
    [InlineData(true, true, 2, "1 2 1")]
    [InlineData(true, false, 2, "2 2")]
    [InlineData(false, true, 1, "1 1")]
    public async Task SettingItAgain_ReplacesOrAdds_AndKeepsThePhase(bool first, bool second, int plan, string bills)
    {
        await StartAsync(nodes: 3);
        await Tariff.SetAsync(1, first);
        await WaitAsync(1_800);
        await Cluster.Client.TransactAsync(tx => Array.ForEach(["a", "b", "c", "ann"], key => tx.Tariff(key).Set(plan, second)));
        await WaitAsync(5_500);

        Assert.Equal(bills, string.Join(' ', await Tariff.BillsAsync()));
        await Cluster.VerifyReplicasAsync();
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 2)]
    public async Task Cancel_WithOtherArguments_EndsOnlyAScheduleThatIgnoresThem(bool perArguments, int bills)
    {
        await StartAsync();
        await Tariff.SetAsync(1, perArguments);
        await Cluster.SnapshotAndRestoreAsync();
        await Cluster.Client.TransactAsync(tx =>
        {
            tx.Tariff("ann").Set(2, perArguments);
            tx.Tariff("ann").End(3);
        });
        await WaitAsync(4_000);

        Assert.Equal(bills, (await Tariff.BillsAsync()).Length);
    }
}

[StateMachine]
public sealed partial class Tariff
{
    private readonly List<int> _bills = [];

    [Command]
    public void Set(int plan, bool? perArguments, CommandContext context) => context.Every(this, TimeSpan.FromHours(1), perArguments).Bill(plan);

    [Command]
    public void End(int plan, CommandContext context) => context.Cancel(this).Bill(plan);

    [Command]
    public void Bill(int plan) => _bills.Add(plan);

    [Command]
    public void Clear() => _bills.Clear();

    [Query]
    public int[] Bills() => [.. _bills];
}
