using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Tests.Wire;
using Dike.Wire;

namespace Dike.Node.Tests.Groups;

/// <summary>What a group frees when a client releases results or cancels a call. The fixtures are derived from the documented layouts.</summary>
public sealed class ReleaseTests
{
    private readonly GroupHarness _harness = QueueCaller.Harness(3, new GroupOptions { ClusterLevel = () => FeatureLevels.Newest });
    private readonly Call[] _calls;
    private ulong _releases;

    public ReleaseTests()
    {
        _calls = [.. Enumerable.Range(1, 6).Select(sequence => new QueueCaller(_harness).Call("Enqueue", sequence) with
        {
            CommandId = new CommandId(5, 6, (ulong)sequence),
        })];
    }

    private SessionTable Sessions => _harness.Leader!.Core.AppliedRing.Sessions;

    private ulong[] Open => [.. Sessions.Find(_calls[0].CommandId)!.Open.ToArray().Select(open => open.Sequence)];

    [Fact]
    public void Release_DropsAllButTheKept_AndALateDuplicateNeverRuns_AlsoAfterARestart()
    {
        Run(1, 2, 4, 5);
        Release(through: 4, 1, 3);
        Assert.Equal([1ul, 5ul], Open);
        long bytes = Sessions.Bytes;

        RestartFromSnapshots();

        Assert.Equal(bytes, Sessions.Bytes);
        Assert.Equal(CallStatus.AlreadyAnswered, _harness.CallLeader(_calls[1]).Status);
        Assert.Equal(CallStatus.AlreadyAnswered, _harness.CallLeader(_calls[3]).Status);
        Assert.Equal(1, BitConverter.ToInt32(_harness.CallLeader(_calls[0]).Value.Span));

        // The third had not arrived when its caller gave up, so its retry runs it.
        Assert.Equal(5, BitConverter.ToInt32(_harness.CallLeader(_calls[2]).Value.Span));
        _harness.HashOfAll();
    }

    [Fact]
    public void Duplicate_LoggedAfterTheRelease_DoesNotRun()
    {
        Run(1, 2);
        Release(through: 2, 1);

        Assert.Equal(Admission.AlreadyAnswered, Sessions.Admit(_calls[1].CommandId, 0, _harness.UtcTicks, out _));
    }

    [Fact]
    public void OlderRelease_ChangesNothing()
    {
        Run(1, 2, 3, 4);
        Release(through: 4, 1);
        Release(through: 4, 1, 3);
        Release(through: 2, 1);

        Assert.Equal([1ul], Open);
        Assert.Equal(CallStatus.AlreadyAnswered, _harness.CallLeader(_calls[2]).Status);
    }

    [Fact]
    public void Acknowledgement_ThatPassesTheRelease_ReplacesIt()
    {
        Run(1, 2);
        Release(through: 2, 1);
        _harness.CallLeader(_calls[2] with { AnsweredUpTo = 2 });

        Assert.Empty(Sessions.Releases);
        Assert.Equal([3ul], Open);
    }

    [Fact]
    public void Release_OpensNoSession()
    {
        Release(through: 2, 1);

        Assert.Equal((0, 0), (Sessions.Count, Sessions.Bytes));
    }

    [Fact]
    public void BelowItsLevel_ReleaseIsRefusedForGood_AndNotLogged()
    {
        GroupHarness held = QueueCaller.Harness(1, new GroupOptions { ClusterLevel = () => FeatureLevels.Background });
        held.CallLeader(_calls[0]);
        long last = held.Leader!.Core.Log.Replica.Last.Value;

        Assert.Equal(CallStatus.ContractMismatch, held.CallLeader(ReleaseCall(1, [])).Status);
        Assert.Equal(last, held.Leader.Core.Log.Replica.Last.Value);
    }

    [Fact]
    public void Cancel_EndsOnlyThatWait_AndTheTicketStays()
    {
        var caller = new QueueCaller(_harness);
        Attempt[] waits = [.. Enumerable.Range(0, 20).Select(_ => new Attempt(caller.Call("Dequeue")))];
        HarnessNode leader = _harness.ElectLeader();
        leader.Submit(waits);
        _harness.Settle();

        leader.Core.Cancel(new CallTicket(waits[0], 0));
        _harness.TickAll();
        Assert.Equal(19, leader.Core.View.Answers);

        Run(1, 2);
        Assert.False(waits[0].IsAnswered);
        Assert.Equal(2, Calls.Value(waits[1].Result));
        Assert.Equal(1, Calls.Value(_harness.CallLeader(waits[0].Call)));
    }

    [Fact]
    public void Formats_AreThoseOfTheFixtures()
    {
        byte[] command = GoldenFile.Read("Groups/ReleaseResults.hex");
        Assert.Equal(command, ReleaseCall(4, [1, 3]).Arguments.ToArray());
        Assert.Equal(command, SystemCommands.Decode(command).Encode().ToArray());

        Run(1, 2, 4);
        Release(through: 4, 1, 3);
        var writer = new SnapshotWriter(_harness.Leader!.Core.AppliedRing, 1, "BlockingQueue", 0, 1 << 20);
        writer.Continue(int.MaxValue);
        writer.End();
        byte[] content = [.. writer.TakeBlocks().SelectMany(block => block.Bytes.ToArray())];
        Assert.True(content.AsSpan().IndexOf(GoldenFile.Read("Groups/ReleaseSection.hex")) > 0);
    }

    [Theory]
    [InlineData(0ul, 1ul)]
    [InlineData(2ul, 2ul)]
    [InlineData(2ul, 1ul)]
    [InlineData(1ul, 4ul)]
    public void Release_WithKeptSequencesOutOfOrder_IsRefused(ulong first, ulong second) =>
        Assert.Equal(CallStatus.ContractMismatch, _harness.CallLeader(ReleaseCall(4, [first, second])).Status);

    private void Run(params int[] sequences) =>
        Assert.All(sequences, sequence => Assert.Equal(CallStatus.Done, _harness.CallLeader(_calls[sequence - 1]).Status));

    private void Release(ulong through, params ulong[] kept) =>
        Assert.Equal(CallStatus.Done, _harness.CallLeader(ReleaseCall(through, kept)).Status);

    private Call ReleaseCall(ulong through, ulong[] kept) => _calls[0] with
    {
        Method = TransactionPart.Tag,
        CommandId = new CommandId(0, 6, ++_releases),
        Arguments = new ReleaseResults([new SessionRelease(5, 6, through, [.. kept])]).Encode(),
    };

    private void RestartFromSnapshots()
    {
        _harness.TickAll();
        Assert.Null(_harness.Leader!.TakeSnapshot());
        _harness.Settle();
        HarnessNode leader = _harness.Leader;
        Assert.Equal(leader.Core.AppliedRing.Applied, leader.Core.Log.Replica.Snapshot!.Slot);
        _harness.Crash(leader);
        _harness.Start(leader);
        _harness.ElectLeader();
        Assert.NotEmpty(leader.Core.AppliedRing.Sessions.Releases);
    }
}
