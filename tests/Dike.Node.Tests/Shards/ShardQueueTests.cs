using Dike.Node.Shards;
using Dike.Node.Tests.Groups;
using Dike.Storage;

namespace Dike.Node.Tests.Shards;

/// <summary>The bounded entrance of a shard.</summary>
public sealed class ShardQueueTests
{
    private static readonly CallReceived Call = CallOf(bytes: 1);

    [Fact]
    public void PostCall_MoreThanAllowed_RefusedUntilTaken()
    {
        var queue = new ShardQueue(maxCalls: 2);
        Assert.Null(queue.PostCall(Call));
        Assert.Null(queue.PostCall(Call));

        Assert.NotNull(queue.PostCall(Call));

        Assert.Equal(2, queue.Take()!.Count);
        Assert.Null(queue.PostCall(Call));
    }

    /// <summary>A long turn must not let as many calls of any size gather as there may be small ones.</summary>
    [Fact]
    public void PostCall_MoreBytesThanAllowed_RefusedUntilTaken()
    {
        var queue = new ShardQueue(maxCalls: 100, maxCallBytes: 1000);
        Assert.Null(queue.PostCall(CallOf(bytes: 600)));

        Assert.NotNull(queue.PostCall(CallOf(bytes: 600)));
        Assert.Null(queue.PostCall(CallOf(bytes: 300)));

        Assert.Equal(2, queue.Take()!.Count);
        Assert.Null(queue.PostCall(CallOf(bytes: 600)));
    }

    [Fact]
    public void PostCall_SingleCallLargerThanAllowedTogether_Enters()
    {
        var queue = new ShardQueue(maxCalls: 100, maxCallBytes: 1000);

        Assert.Null(queue.PostCall(CallOf(bytes: 5000)));
        Assert.NotNull(queue.PostCall(CallOf(bytes: 1)));
    }

    /// <summary>While a turn is long, one client must not fill the queue for all.</summary>
    [Fact]
    public void PostCall_ConnectionHoldsItsBudget_RefusedUntilTakenAndOthersEnter()
    {
        var queue = new ShardQueue(maxCalls: 100, maxCallBytes: 10_000);
        var greedy = new ConnectionBudget(1000);
        var modest = new ConnectionBudget(1000);
        Assert.Null(queue.PostCall(CallOf(bytes: 600, greedy)));

        Assert.Contains("Dike:Limits:MaxConnectionInFlightBytes of 1000", queue.PostCall(CallOf(bytes: 600, greedy)), StringComparison.Ordinal);
        Assert.Null(queue.PostCall(CallOf(bytes: 300, greedy)));
        Assert.Null(queue.PostCall(CallOf(bytes: 600, modest)));

        Assert.Equal(3, queue.Take()!.Count);
        Assert.Null(queue.PostCall(CallOf(bytes: 600, greedy)));
    }

    [Fact]
    public void Post_QueueIsFullOfCalls_OtherInputsStillEnter()
    {
        var queue = new ShardQueue(maxCalls: 1);
        queue.PostCall(Call);

        queue.Post(new PositionSynced(new LogPosition(1)));

        Assert.Equal(2, queue.Take()!.Count);
    }

    [Fact]
    public void Take_InputsInTheOrderOfPosting()
    {
        var queue = new ShardQueue(maxCalls: 1);
        for (long position = 1; position <= 3; position++)
        {
            queue.Post(new PositionSynced(new LogPosition(position)));
        }

        Assert.Equal([1L, 2L, 3L], queue.Take()!.Cast<PositionSynced>().Select(input => input.Position.Value));
    }

    [Fact]
    public async Task Take_Waiting_WokenByAPost()
    {
        var queue = new ShardQueue(maxCalls: 1);
        Task<int> taken = Task.Run(() => queue.Wait(60_000) ? queue.Take()!.Count : -1);

        queue.Post(new PositionSynced(new LogPosition(1)));

        Assert.Equal(1, await taken.WaitAsync(TimeSpan.FromSeconds(30)));
    }

    [Fact]
    public void PostAndWork_RunsATurnUnlessThisThreadIsInOne()
    {
        var queue = new ShardQueue(maxCalls: 1);
        List<int> turns = [];
        queue.Worker = () => turns.Add(queue.Take()!.Count);

        queue.Watch();
        queue.PostAndWork(new PositionSynced(new LogPosition(1)));
        queue.Unwatch();
        queue.PostAndWork(new PositionSynced(new LogPosition(2)));

        Assert.Equal([2], turns);
    }

    [Fact]
    public void Take_Ended_NullAndNothingEnters()
    {
        var queue = new ShardQueue(maxCalls: 1);
        queue.End();
        queue.Post(new PositionSynced(new LogPosition(1)));

        Assert.Null(queue.Take());
        Assert.NotNull(queue.PostCall(Call));
    }

    private static CallReceived CallOf(int bytes, ConnectionBudget? budget = null) =>
        new(new CallTicket(new object(), 1) { Budget = budget }, Calls.Query(Ledger.Read) with { Arguments = new byte[bytes] });
}
