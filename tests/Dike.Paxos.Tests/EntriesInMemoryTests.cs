using Dike.Paxos.Tests.Cluster;

namespace Dike.Paxos.Tests;

/// <summary>What is written of a replica whose entries stay in memory can be read back at any time, and says all but the end of the log.</summary>
public sealed class EntriesInMemoryTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    [InlineData(7)]
    [InlineData(8)]
    public void Write_WhateverAReplicaWentThrough_CanBeReadBackAtAnyTime(int seed)
    {
        var schedule = new MemberSchedule(seed);
        schedule.Run(150);
        int omitted = 0;
        foreach (IReadOnlyList<LogWrite> records in schedule.DurableRecords)
        {
            List<LogWrite> disk = [];
            var entries = new EntriesInMemory(RecoveredState.Empty);
            var all = new LogReplay();
            foreach (LogWrite write in records)
            {
                if (write.Number == 1 && disk.Count > 0)
                {
                    // It was started again: here, after a planned end.
                    disk.Add(entries.Complete(new CheckpointWrite(0, all.Known, all.Known.Last)));
                    Assert.Equal(Text(all.Known), Text(Read(disk)));
                    entries = new EntriesInMemory(all.Known);
                    disk.Add(InDoubt(entries, all));
                }

                all.Add(write);
                int before = disk.Count;
                entries.Write(write, isKept: write.Number % 7 == 0, disk.Add);
                omitted += disk.Count == before ? 1 : 0;
                if (before == 0 && disk.Count > 0)
                {
                    disk.Add(InDoubt(entries, all));
                }

                Compare(all.Known, Read(disk));
            }
        }

        Assert.True(omitted > 10, $"{omitted} records stayed in memory");
    }

    /// <summary>The lost entry was on disk, so the one that replaces it goes there too.</summary>
    [Fact]
    public void Write_Repair_ReachesTheJournalAndTheNextCheckpoint()
    {
        var whole = new EntryBatch(Slot.First, 1, EntryKind.Commands, new byte[] { 7 });
        RecoveredState damaged = RecoveredState.Empty with { Log = [whole with { Payload = default, Lost = LostPayload.Of([7]) }] };
        var entries = new EntriesInMemory(damaged);
        List<LogWrite> disk = [];

        entries.Write(new RepairWrite(1, damaged.Configuration, whole), isKept: false, disk.Add);

        Assert.Equal([whole], LogReplay.Replay(damaged, disk).Log);
        Assert.Equal([whole], entries.Checkpoint(new CheckpointWrite(0, damaged, damaged.Last), long.MaxValue).State.Log);
    }

    private static CheckpointWrite InDoubt(EntriesInMemory entries, LogReplay all)
    {
        CheckpointWrite checkpoint = entries.Checkpoint(new CheckpointWrite(0, all.Known, all.Known.Last), 0);
        return checkpoint with { State = checkpoint.State with { IsInDoubt = true } };
    }

    private static RecoveredState Read(List<LogWrite> disk) => LogReplay.Replay(RecoveredState.Empty, disk);

    private static void Compare(RecoveredState known, RecoveredState read)
    {
        Assert.Equal(Text(known with { Log = [], Decided = default }), Text(read with { Log = [], Decided = default }));
        Assert.True(read.Decided <= known.Decided && read.Decided <= read.Last, $"decided {read.Decided} of {read.Last} on disk, {known.Decided} in memory");
        Assert.Equal(known.Log.Take(read.Log.Count), read.Log);
    }

    private static string Text(RecoveredState state) =>
        $"{state.Configuration} {state.Promised} {state.Accepted} {state.Decided} {state.Snapshot} {state.Self} {state.IsVoter} {state.HasLeft} "
        + $"{string.Join(',', state.Members)} {string.Join(',', state.Log)}";
}
