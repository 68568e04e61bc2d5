using Dike.Client;
using Dike.Wire;

namespace Dike.Tests.Client;

public sealed class CallQueueTests
{
    private static readonly RoutingTable Table = FakeShell.Table("a", 1, "a");
    private static readonly byte[] Padding = new byte[900_000];

    [Theory]
    [InlineData(10_000, 1, 1)]
    [InlineData(10_000, 100, 1)]
    [InlineData(10_000, 10_000, 5_000)]
    [InlineData(60, 60, 900_000)]
    public void Burst_IsSentWithinTheLimits(int calls, int keys, int bytes)
    {
        FakeShell shell = Ready(4096);
        long[] ids = [.. Enumerable.Range(0, calls).Select(call => shell.Begin(To($"{call % keys}", bytes)))];

        while (shell.Core.Count > 0)
        {
            Call[] sent = AnswerAll(shell);
            Assert.InRange(sent.Length, 1, 4096);
            Assert.InRange(sent.Sum(call => call.Arguments.Length), 1, 12 << 20);
        }

        Assert.All(ids, id => Assert.Null(shell.Ended[id].Error));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(100_000)]
    public void KeyThatHangsAndFillsTheQueue_DelaysNoOtherKeyOrMethod(int bytes)
    {
        FakeShell shell = Ready(4096, 1 << 20);
        long last = Begin(shell, 5_000, To("hot", bytes));
        Assert.Matches("Nothing was sent.*MaxQueuedBytes", shell.Error<DikeOverloadedException>(last).Message);
        shell.Sent.Clear();

        Begin(shell, 10, To("other", bytes));
        shell.Begin(FakeShell.Query() with { Key = "hot" });
        shell.Begin(new RoutesRequest { Timeout = TimeSpan.FromSeconds(5) });

        Assert.Equal(12, shell.Sent.Count);
    }

    [Fact]
    public void Keys_TakeTurnsInOrder_AlsoIfOneHasFilledTheQueue()
    {
        FakeShell shell = Ready(1, 16 << 10);
        long[] hot = [.. Enumerable.Range(1, 20).Select(bytes => shell.Begin(To("hot", bytes)))];
        shell.Begin(To("other", 99));

        Assert.Equal(hot[14..], shell.Ended.Keys);
        Assert.Equal([1, 2, 99, 3, 4], Enumerable.Range(0, 5).Select(_ => AnswerAll(shell).Single().Arguments.Length));
    }

    [Fact]
    public void LargeCall_KeepsItsTurn_AndLetsOnlySmallOnesPass()
    {
        FakeShell shell = Ready(4096);
        for (int key = 0; key < 14; key++)
        {
            shell.Begin(To($"{key}", 900_000));
        }

        shell.Begin(To("medium", 10_000));
        shell.Begin(To("small"));

        Assert.Equal(["12", "small"], AnswerAll(shell)[^2..].Select(call => call.Key));
        Assert.Equal(["13", "medium"], AnswerAll(shell).Select(call => call.Key));
    }

    [Fact]
    public void QueuedCall_GivesUpBeforeItsDeadline_AndClaimsNothingAboutEarlierCalls()
    {
        FakeShell shell = Ready(1);
        var id = new CommandId(1, 2, 3);
        Begin(shell, 2, FakeShell.Command(seconds: 60));
        long plain = shell.Begin();
        long retry = shell.Begin(FakeShell.Command(id));

        shell.Advance(TimeSpan.FromSeconds(3.9), Table);
        Assert.Empty(shell.Ended);
        shell.Advance(TimeSpan.FromSeconds(0.1), Table);

        Assert.Equal(Outcome.NotApplied, shell.Error<DikeOverloadedException>(plain).Outcome);
        DikeOverloadedException error = shell.Error<DikeOverloadedException>(retry);
        Assert.Equal((Outcome.Unknown, id), (error.Outcome, error.CommandId));
        Assert.Single(AnswerAll(shell));
        Assert.Equal(56_000, AnswerAll(shell).Single().TimeoutMs);
        Assert.Equal(0, shell.Core.Count);
    }

    [Fact]
    public void CancellationAndTimeout_PassThePlaceOn()
    {
        FakeShell shell = Ready(1);
        long sent = shell.Begin();
        long queued = shell.Begin();
        shell.Begin(FakeShell.Command(seconds: 1));
        shell.Begin(To("last"));
        shell.TakeCall("a");

        shell.Core.Cancel(sent, CancellationToken.None);
        shell.Core.Cancel(queued, CancellationToken.None);
        shell.Advance(TimeSpan.Zero, Table);

        Assert.Equal(Outcome.NotApplied, shell.Error<DikeCanceledException>(queued).Outcome);
        Assert.Equal(1000, TakeCommand().TimeoutMs);
        shell.Advance(TimeSpan.FromSeconds(1), Table);
        Assert.Equal("last", TakeCommand().Key);

        // An abandoned command retires its session, whose release takes no place.
        Call TakeCommand()
        {
            shell.Sent.RemoveAll(one => one.Frame is Call { Purpose: CallPurpose.Release });
            return shell.TakeCall("a");
        }
    }

    [Fact]
    public void StopAndDisposal_EndQueuedCallsUnsent()
    {
        FakeShell shell = Ready(1);
        long brief = Begin(shell, 2, To("a"));
        long patient = shell.Begin(FakeShell.Command(seconds: 60));

        shell.Core.CancelWaits();
        Assert.Equal([patient], shell.Ended.Keys);
        shell.Core.CancelAll();

        Assert.All([brief, patient], id => Assert.Equal(Outcome.NotApplied, shell.Error<DikeCanceledException>(id).Outcome));
        Assert.Single(shell.Sent);
    }

    [Fact]
    public void QueuedCallsThatFailAtOnce_AllEnd()
    {
        FakeShell shell = Ready(1);
        shell.Begin();
        Begin(shell, 20_000, To("a") with { Machine = "Other" });

        AnswerAll(shell);

        Assert.Equal(20_001, shell.Ended.Count);
    }

    [Fact]
    public void FreePlace_AllocatesNothing_AlsoInTheReserve()
    {
        var queue = new CallQueue(Ready(64).Settings);
        PendingCall[] calls = [.. Enumerable.Range(0, 64).Select(id => new PendingCall(id, To($"{id}"), TimeSpan.Zero))];
        Predicate<PendingCall> admit = call => queue.FindExpired(TimeSpan.Zero) is null && queue.TakeNext() is null && queue.TryAdmit(call);
        Action<PendingCall> free = queue.Free;

        Assert.Equal(0, Enumerable.Range(0, 5).Min(_ =>
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            Assert.True(Array.TrueForAll(calls, admit));
            Array.ForEach(calls, free);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }));
    }

    private static KeyedRequest To(string key, int bytes = 1) => FakeShell.Command() with { Key = key, Arguments = Padding.AsMemory(0, bytes) };

    /// <summary>Returns the last id.</summary>
    private static long Begin(FakeShell shell, int count, CallRequest request) => Enumerable.Range(0, count).Max(_ => shell.Begin(request));

    private static FakeShell Ready(int maxInFlight, int maxQueuedBytes = CallQueue.DefaultBytes)
    {
        var shell = new FakeShell(maxInFlight, maxQueuedBytes, "a");
        shell.Begin();
        shell.Settle(Table);
        AnswerAll(shell);
        shell.Ended.Clear();
        return shell;
    }

    private static Call[] AnswerAll(FakeShell shell)
    {
        Call[] calls = [.. shell.Sent.Select(sent => sent.Frame).OfType<Call>()];
        shell.Sent.Clear();
        Array.ForEach(calls, call => shell.Answer("a", call, CallStatus.Done, outcome: Outcome.Applied));
        return calls;
    }
}
