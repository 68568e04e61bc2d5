using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>From the group's leader, in place of <see cref="Consumed"/> from <see cref="FeatureLevels.Background"/> on.</summary>
/// <param name="Reached">Only its name, generation, sequence and key count.</param>
/// <param name="Parked">The events on the way that become dead letters. They share the entry, so that no position passes them without.</param>
internal sealed record ConsumerProgress(ConsumerPosition Reached, ImmutableArray<(long Sequence, string Error)> Parked)
    : FeedCommand(SystemCommandKind.ConsumerProgress)
{
    public static ConsumerProgress Read(ref WireReader reader) =>
        new(ConsumerPosition.Read(ref reader), reader.List(static (ref one) => (one.Int64(), one.String(int.MaxValue))));

    public override bool Apply(EventLog log, OutboxTable outbox)
    {
        if (log.Find(Reached.Name) is not { } known || known.Generation != Reached.Generation)
        {
            return false;
        }

        foreach ((long sequence, string error) in Parked)
        {
            // After a rewind, the event may still have its letter.
            StoredEvent bad = log.Retained.After(sequence - 1).FirstOrDefault();
            if (sequence > known.Through && bad.Sequence == sequence && outbox.DeadLetters.Parked?.Contains(known.Name, bad.Id) != true)
            {
                outbox.AddDeadLetter(ParkedEvents.ToLetter(bad, known.Name), error);
            }
        }

        return base.Apply(log, outbox);
    }

    protected override void Write(WireWriter writer)
    {
        Reached.Write(writer);
        writer.List(Parked, one =>
        {
            writer.Int64(one.Sequence);
            writer.String(one.Error);
        });
    }
}
