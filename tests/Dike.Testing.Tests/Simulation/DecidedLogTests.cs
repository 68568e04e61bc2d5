using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Testing.Checkers;
using Dike.Testing.Simulation;

namespace Dike.Testing.Tests.Simulation;

public sealed class DecidedLogTests
{
    [Fact]
    public void Command_BehindALaterStampWithoutCommands_HasTheLaterLogTimeOfItsGroup()
    {
        var log = new DecidedLog(onRaised: () => { });
        var command = new LogEntry(LogEntryKind.Command, 0, new CommandId(1, 1, 1), 0, default, 1, "key", default);

        Decide(log, group: 1, slot: 1, logTime: 900, LogEntry.StateCheck(1));
        Decide(log, group: 1, slot: 2, logTime: 100, command);
        Decide(log, group: 2, slot: 1, logTime: 200, command);

        Assert.Equal([900, 200], log.Commands.Select(entry => entry.LogTime));
    }

    [Fact]
    public void HashOf_DependsOnThePayload_AlsoAfterItsRelease()
    {
        var batch = new EntryBatch(Slot.First, 1, EntryKind.Commands, new byte[] { 1, 2 });
        EntryBatch released = batch with { Payload = default, Released = batch.Print };

        Assert.Equal(ReplicaWatch.HashOf(batch), ReplicaWatch.HashOf(released));
        Assert.NotEqual(ReplicaWatch.HashOf(batch with { Payload = new byte[] { 1, 3 } }), ReplicaWatch.HashOf(released));
    }

    private static void Decide(DecidedLog log, int group, long slot, long logTime, LogEntry entry)
    {
        var batch = new EntryBatch(new Slot(slot), 1, EntryKind.Commands, BatchCodec.Encode(new BatchHeader(1, logTime, 0, 30, 0), [entry]));
        Assert.Null(log.Take(group, batch, ReplicaWatch.HashOf(batch), now: slot));
    }
}
