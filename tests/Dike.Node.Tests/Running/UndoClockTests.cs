using Dike.Node.Replicated;

namespace Dike.Node.Tests.Running;

/// <summary>Tells how often its slow command has run. One replica, so it differs from none.</summary>
[StateMachine]
internal sealed partial class SlowSum
{
    private readonly List<int> _items = [];

    public static Action Work { get; set; } = static () => { };

    [Command]
    public void Add(bool isSlow)
    {
        _items.Add(1);
        if (isSlow)
        {
            Work();
        }
    }

    [Command]
    public void Fail() => throw new FormatException($"has {_items.RemoveAll(static _ => true)}");
}

/// <summary>That a real node gives its clock to the undo. What is done with it is tested in virtual time.</summary>
public sealed class UndoClockTests
{
    [Fact]
    public async Task Command_FailsBehindOneThatTookLong_ThatOneDoesNotRunAgain()
    {
        int runs = 0;
        SlowSum.Work = () =>
        {
            Interlocked.Increment(ref runs);
            long end = Environment.TickCount64 + (2 * (long)UndoPoints.MostTime.TotalMilliseconds);
            SpinWait.SpinUntil(() => Environment.TickCount64 >= end);
        };
        await using TestCluster cluster = await TestCluster.StartAsync(1, static (_, options) => options.StateMachines.Add<SlowSum>());
        await cluster.Client.Admin.CreateRingAsync(nameof(SlowSum), 1, 1);
        ISlowSum sum = cluster.Client.SlowSum("k");
        await sum.AddAsync(isSlow: false);
        await Assert.ThrowsAnyAsync<DikeException>(() => sum.FailAsync());
        await sum.AddAsync(isSlow: true);

        await Assert.ThrowsAnyAsync<DikeException>(() => sum.FailAsync());

        Assert.Equal(1, runs);
    }
}
