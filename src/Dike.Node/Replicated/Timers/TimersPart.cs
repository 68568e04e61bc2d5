using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Pending timers, in the order in which they are due.</summary>
internal sealed class TimersPart : ReplicatedPart
{
    public override void Save(ReplicatedTables tables, StateHash hash, ContentWriter content)
    {
        hash.Section(tables.Timers.Count);
        content.Section(SnapshotSection.Timers, tables.Timers.Count);
        foreach (PendingTimer timer in tables.Timers.All)
        {
            TimerCodec.Write(content.Item, timer);
            content.EndItem(hash);
        }
    }

    public override ReplicatedTables Load(ReplicatedTables tables, StateHash hash, ContentReader content, Slot applied, MachineType type)
    {
        int count = content.Section(SnapshotSection.Timers);
        hash.Section(count);
        TimerId previous = default;
        for (int left = count; left > 0; left--)
        {
            ReadOnlySpan<byte> item = content.Item();
            hash.Item(item);
            var reader = new WireReader(item);
            PendingTimer timer = TimerCodec.Read(ref reader);
            reader.End();
            if (timer.Id.CompareTo(previous) <= 0 || timer.Id.Slot < Slot.First || timer.Id.Slot > applied || timer.Id.Ordinal < 0)
            {
                throw new InvalidFrameException($"the timer {timer.Id} is out of order or was never set");
            }

            tables.Timers.Add(timer);
            previous = timer.Id;
        }

        return tables;
    }
}
