namespace Dike.Node.Tests.Running;

/// <summary>Forgets with each restore that its sum is out of date, which no analyzer sees.</summary>
[StateMachine]
internal sealed partial class StaleSum
{
    private readonly List<int> _items = [];

    [Transient]
    private bool _isStale;

    [Transient]
    private int _sum;

    [Command]
    public void Add(int item)
    {
        _items.Add(item);
        _isStale = true;
    }

    [Command]
    public int Close()
    {
        (_sum, _isStale) = (_isStale ? _items.Sum() : _sum, false);
        return _sum;
    }
}

public sealed class RehearsalTests
{
    private const int CopyDiffers = 2415;

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public async Task Command_ThatARestoreWouldChange_IsAnsweredAsEverAndNamedOnce(bool isOn, int errors)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, (_, options) =>
        {
            options.StateMachines.Add<StaleSum>();
            options.Rehearse = isOn;
        });
        await cluster.Client.Admin.CreateRingAsync("StaleSum", 1, 1);
        IStaleSum sum = cluster.Client.StaleSum("k");

        await sum.AddAsync(5);

        Assert.Equal((5, 5), (await sum.CloseAsync(), await sum.CloseAsync()));
        Assert.Equal(errors, cluster.Logs[0].Count(CopyDiffers));
        Assert.All(
            cluster.Logs[0].Lines.Where(line => line.EventId == CopyDiffers), line => Assert.Matches(@"StaleSum\.Close on key 'k', at slot \d+, .* gives another answer\. .*\[Transient\]", line.Text));
    }
}
