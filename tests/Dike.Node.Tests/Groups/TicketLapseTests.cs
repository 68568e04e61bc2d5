using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Tests.Groups;

/// <summary>A worker waits for a job, and is gone without a word.</summary>
public sealed class TicketLapseTests
{
    private const long Job = 7;

    private readonly GroupHarness _harness;
    private readonly Call _dequeue;
    private int _level = FeatureLevels.Newest;

    public TicketLapseTests()
    {
        _harness = QueueCaller.Harness(3, new GroupOptions { ClusterLevel = () => _level });
        _dequeue = new QueueCaller(_harness).Call("Dequeue") with { TimeoutMs = 600_000 };
    }

    [Theory]
    [InlineData(9, false)]
    [InlineData(12, true)]
    public void WithoutACaller_LapsesAfterTenSeconds(int seconds, bool lapses)
    {
        _harness.ElectLeader().Abandon(Wait(_dequeue));

        Pass(seconds);

        Assert.Equal(lapses, KeepsJob());
        CallResult retry = _harness.CallLeader(_dequeue);
        Assert.Equal(lapses ? (CallStatus.Rejected, LapseTicket.Code) : (CallStatus.Done, ""), (retry.Status, retry.Code));
        _harness.HashOfAll();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void AfterARestartOfAll_Lapses(bool hasSnapshot)
    {
        Wait(_dequeue);
        Pass(1);
        if (hasSnapshot)
        {
            Assert.All(_harness.Nodes, node => Assert.Null(node.TakeSnapshot()));
            Pass(1);
        }

        Array.ForEach(_harness.Nodes, _harness.Crash);
        Array.ForEach(_harness.Nodes, _harness.Start);
        Pass(15);

        Assert.True(KeepsJob());
    }

    [Fact]
    public void CallerThatReconnects_KeepsItsTicket_AcrossLeadersAndAnOutage()
    {
        Wait(_dequeue);
        Pass(15);
        HarnessNode leader = _harness.ElectLeader();
        _harness.Isolate(leader);
        HarnessNode second = _harness.Nodes.First(node => node != leader);
        _harness.Isolate(second);
        Pass(30);
        _harness.HealAll();
        Pass(3);
        Wait(_dequeue);
        _harness.Crash(_harness.ElectLeader());
        Pass(8);
        Attempt waiting = Wait(_dequeue);
        Pass(15);

        Assert.False(KeepsJob());
        Assert.Equal(Job, Calls.Value(waiting.Result));
    }

    [Theory]
    [InlineData("key")]
    [InlineData("attribute")]
    [InlineData("level")]
    public void TicketThatMustStayOpen_DoesNotLapse(string reason)
    {
        _level = reason == "level" ? FeatureLevels.LapsedTickets - 1 : _level;
        Call call = reason switch
        {
            "key" => _dequeue with { Extras = new CallExtras { IdempotencyKey = "once" } },
            "attribute" => new QueueCaller(_harness).Call("DequeuePatiently"),
            _ => _dequeue,
        };
        _harness.ElectLeader().Abandon(Wait(call));

        Pass(30);

        Assert.False(KeepsJob());
    }

    [Fact]
    public void Entry_HasFixedBytes()
    {
        var lapse = new LapseTicket(1, new CommandId(2, 3, 4));
        byte[] stored = Convert.FromHexString("38" + "0100000000000000" + "0200000000000000" + "0300000000000000" + "0400000000000000");

        Assert.Equal(stored, lapse.Encode().ToArray());
        Assert.Equal(lapse, SystemCommands.Decode(stored));
    }

    private Attempt Wait(Call call)
    {
        var attempt = new Attempt(call);
        _harness.ElectLeader().Submit(attempt);
        _harness.Settle();
        Assert.False(attempt.IsAnswered);
        return attempt;
    }

    private void Pass(int seconds)
    {
        long end = _harness.NowMs + (seconds * 1_000);
        _harness.RunUntil(() => _harness.NowMs >= end, maxTicks: 1_000);
    }

    /// <summary>Whether the queue keeps a new job, because no ticket takes it.</summary>
    private bool KeepsJob() => BitConverter.ToInt32(_harness.CallLeader(new QueueCaller(_harness).Call("Enqueue", Job)).Value.Span) == 1;
}
