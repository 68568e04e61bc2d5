using Dike.Node.Groups;
using Dike.Node.Legacy;
using Dike.Node.Replicated;
using Dike.Node.Tests.Groups;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Legacy;

/// <summary>A log with another command stands for another build.</summary>
public sealed class ReplayCheckTests
{
    private static readonly long Now = TimeSpan.FromDays(1).Ticks;
    private static readonly MachineType Machine = new MachineType<Ledger>();
    private readonly Caller _caller = new(Now, 1);

    private static CancellationToken Running => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Ledger.Add, 5, "somekey", false)]
    [InlineData(Ledger.Add, 6, "somekey", true)]
    [InlineData(Ledger.Add, 5, "somekez", true)]
    [InlineData(Ledger.AppendLater, 5, "somekey", false)]
    [InlineData(Ledger.AppendLater, 6, "somekey", true)]
    public void Fails_OnlyWithAnotherStateKeyOrTimer(uint method, long argument, string key, bool fails) =>
        Assert.Equal(fails, CheckOf(Batch(1, _caller.Command(method, 5))).Fails(Machine, LogOf(Batch(1, _caller.Command(method, argument, key))), null, Running));

    [Fact]
    public void Fails_LogOfAnotherTime_IsNotJudged() =>
        Assert.False((CheckOf(Batch(1, _caller.Command(Ledger.Add, 5))) with { LogTime = Now - 1 }).Fails(Machine, LogOf(Batch(1, _caller.Command(Ledger.Add, 6))), null, Running));

    [Fact]
    public void Fails_SkipCountsIfItLiesBeforeTheSlot_AndVoidsTheCheckFromBehindIt()
    {
        EntryBatch[] log = [Batch(1, _caller.Command(Ledger.Add, 5)), Batch(2, LogEntry.Skip(1)), Batch(3, _caller.Command(Ledger.Add, 1))];
        AppliedRing skipping = Make();
        skipping.Skipped.Learn(Slot.First, new Slot(2), Slot.None);
        ReplayCheck behind = CheckOf(skipping, log);

        Assert.False(CheckOf(log[0]).CanReplay(LogOf(log)));
        Assert.True(CheckOf(log[0]).CanReplay(LogOf(log[0], Batch(2, _caller.Command(Ledger.Add, 1)), Batch(3, LogEntry.Skip(2)))));
        Assert.False(behind.Fails(Machine, LogOf(log), null, Running));
        Assert.True(behind.Fails(Machine, LogOf(log[0], log[1], Batch(3, _caller.Command(Ledger.Add, 2))), null, Running));
    }

    [Theory]
    [InlineData(5, 2, false)]
    [InlineData(6, 1, true)]
    public void Fails_CheckWithinABatch_GoesByTheCommandsThroughItsSlot(long first, long second, bool fails)
    {
        AppliedRing applier = Make();
        applier.AppliedLog.Apply(Batch(1, Add(5), Add(1)), Slot.First, [], new GroupOutputs());

        Assert.Equal(fails, CheckOf(applier, []).Fails(Machine, LogOf(Batch(1, Add(first), Add(second))), null, Running));

        LogEntry Add(long amount) => LogEntry.Command(_caller.Command(Ledger.Add, amount), new Holder(101, 1));
    }

    [Fact]
    public void CanReplay_LogThatIsShorterOrHasLostAPayload_Cannot()
    {
        EntryBatch[] log = [Batch(1, _caller.Command(Ledger.Add, 5)), Batch(2, _caller.Command(Ledger.Add, 1))];
        ReplayCheck check = CheckOf(log);

        Assert.True(check.CanReplay(LogOf(log)));
        Assert.False(check.CanReplay(LogOf(log[0])));
        Assert.False(check.CanReplay(LogOf(log[0] with { Payload = default, Lost = new LostPayload(9, 9) }, log[1])));
    }

    private static AppliedRing Make() =>
        new AppliedLog(new GroupDescription(new GroupId(1), "ledger", 4, [], ReplicaId.None), Machine, new Holder(100, 1)).Own;

    private static ReplayCheck CheckOf(params EntryBatch[] log) => CheckOf(Make(), log);

    private static ReplayCheck CheckOf(AppliedRing applier, EntryBatch[] log)
    {
        Array.ForEach(log, batch => applier.AppliedLog.Apply(batch, [], new GroupOutputs()));
        return ReplayCheck.Of(applier)!;
    }

    private static RecoveredState LogOf(params EntryBatch[] log) => RecoveredState.Empty with { Log = [.. log] };

    private static EntryBatch Batch(long slot, Call call) => Batch(slot, LogEntry.Command(call, new Holder(101, 1)));

    private static EntryBatch Batch(long slot, params LogEntry[] entries) =>
        new(new Slot(slot), entries.Length, EntryKind.Commands, BatchCodec.Encode(new BatchHeader(3, Now, 42, TimeSpan.FromHours(1).Ticks, 3), entries));
}
