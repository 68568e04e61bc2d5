using CsCheck;

namespace Dike.Paxos.Tests;

public sealed class LogWindowTests
{
    [Fact]
    public void Ends_AnyBatches_AgreeWithDumbTwin() =>
        Gen.Int[1, 4].Array[0, 12].Seeded().Sample(counts =>
        {
            LogWindow log = Filled(counts);
            List<long> ends = [0];
            foreach (int count in counts)
            {
                ends.Add(ends[^1] + count);
            }

            for (long slot = 0; slot <= ends[^1] + 2; slot++)
            {
                Assert.Equal(ends.Contains(slot), log.EndsAt(new Slot(slot)));
                Assert.Equal(ends.Last(end => end <= slot), log.EndAtOrBefore(new Slot(slot)).Value);
                Assert.Equal(ends[..^1].Contains(slot - 1), log.StartingAt(new Slot(slot)) is not null);
            }
        });

    [Fact]
    public void Behind_LimitedBytes_TakesWhatFitsAndAtLeastOne()
    {
        LogWindow log = Filled([1, 2, 3]);

        Assert.Equal([1, 2], log.Behind(Slot.None, 20).Select(batch => batch.Count));
        Assert.Equal([3], log.Behind(new Slot(3), 1).Select(batch => batch.Count));
        Assert.True(log.Behind(new Slot(6), 1).IsEmpty);
    }

    [Fact]
    public void CutBehind_EndOfBatch_DropsWhatFollows()
    {
        LogWindow log = Filled([1, 2, 3]);

        log.CutBehind(new Slot(3));

        Assert.Equal(3, log.Last.Value);
        Assert.Equal([1, 2], log.ToImmutable().Select(batch => batch.Count));
        Assert.Equal((20, true, false), (log.Bytes, log.HasAtMost(20), log.HasAtMost(19)));
    }

    /// <summary>What lies before the base is unknown: no batch ends there, none starts there, and it cannot be read.</summary>
    [Fact]
    public void StartBehind_AnyBatches_KnowsOnlyWhatFollows() =>
        Gen.Int[1, 4].Array[1, 12].Seeded().Sample(counts =>
        {
            long end = counts.Sum();
            for (int keep = 1; keep <= end + 2; keep++)
            {
                LogWindow log = Filled(counts);
                bool goesOn = log.EndsAt(new Slot(keep));
                log.StartBehind(new Slot(keep));

                Assert.Equal(keep, log.Base.Value);
                Assert.Equal(goesOn ? end : keep, log.Last.Value);
                Assert.Equal(log.ToImmutable().Sum(batch => (long)batch.Payload.Length), log.Bytes);
                Assert.True(log.EndsAt(new Slot(keep)));
                Assert.False(log.EndsAt(new Slot(keep - 1)));
                Assert.Equal(keep, log.EndAtOrBefore(new Slot(keep - 1)).Value);
                Assert.Null(log.StartingAt(new Slot(keep)));
                Assert.Equal(goesOn && keep < end, log.StartingAt(new Slot(keep + 1)) is not null);
                Assert.Throws<InvariantViolatedException>(() => log.Behind(new Slot(keep - 1), 1));
            }
        });

    /// <summary>A batch without its payload keeps its place: the log ends where it did, but nothing that is handed on goes past it.</summary>
    [Fact]
    public void Behind_FaultySlot_EndsBeforeIt()
    {
        LogWindow log = Filled([1]);
        var whole = new EntryBatch(new Slot(2), 2, EntryKind.Commands, new byte[] { 1, 2 });
        log.Append(whole with { Payload = default, Lost = LostPayload.Of([1, 2]) });
        log.Append(new EntryBatch(new Slot(4), 1, EntryKind.Commands, new byte[10]));

        Assert.Equal((2, 1, 4), (log.Faulty.Value, log.Readable.Value, log.Last.Value));
        Assert.Equal([1], log.Behind(Slot.None, 100).Select(batch => batch.Last.Value));
        Assert.Equal([4], log.Behind(new Slot(3), 100).Select(batch => batch.Last.Value));
        Assert.False(log.HasAtMost(100));

        Assert.False(log.TryRepair(whole with { Payload = new byte[] { 1, 3 } }));
        Assert.True(log.TryRepair(whole));
        Assert.Equal((true, 4, 22, 22), (log.IsWhole, log.Readable.Value, log.Bytes, log.BytesInMemory));
        Assert.Equal([1, 3, 4], log.Behind(Slot.None, 100).Select(batch => batch.Last.Value));
    }

    /// <summary>The twin is a list of the batches as they were appended, and the number of those at its front that are released.</summary>
    [Fact]
    public void Release_AmongAppendsAndCuts_AgreesWithDumbTwin() =>
        Gen.Select(Gen.Int[0, 7], Gen.Int[0, 12], Gen.Int[0, 6]).Array[60].Seeded().Sample(steps =>
        {
            (var log, List<EntryBatch> twin, int released) = (new LogWindow(), [], 0);
            foreach ((int step, int place, int bytes) in steps)
            {
                int count = Math.Min(place, twin.Count);
                Slot end = count == 0 ? log.Base : twin[count - 1].Last;
                if (step < 4)
                {
                    twin.Add(new EntryBatch(log.Last + 1, step == 0 ? 1 : step, step == 0 ? EntryKind.StopSign : EntryKind.Commands, Enumerable.Repeat((byte)place, bytes + 1).ToArray()));
                    log.Append(twin[^1]);
                }
                else if (step < 6)
                {
                    log.Release(end, bytes);
                    released += Enumerable.Range(1, count).Count(front => front > released && BytesOf(twin.Take(count).Skip(front)) >= bytes);
                }
                else if (step == 6 && count >= released)
                {
                    log.CutBehind(end);
                    twin.RemoveRange(count, twin.Count - count);
                }
                else if (step == 7 && count > 0)
                {
                    log.StartBehind(end);
                    twin.RemoveRange(0, count);
                    released = Math.Max(0, released - count);
                }

                Assert.Equal((BytesOf(twin), BytesOf(twin.Skip(released))), (log.Bytes, log.BytesInMemory));
                Assert.Equal(
                    twin.Select((batch, index) => index < released && batch.Kind == EntryKind.Commands ? batch with { Payload = default, Released = LostPayload.Of(batch.Payload.Span) } : batch),
                    log.ToImmutable());
            }

            static long BytesOf(IEnumerable<EntryBatch> batches) => batches.Sum(batch => (long)batch.Payload.Length);
        });

    /// <summary>What is read from the store to be sent has to fit into a message like anything else.</summary>
    [Fact]
    public void Between_ReleasedBatches_CountWithTheirLengths()
    {
        LogWindow log = Filled([1, 2, 3]);

        log.Release(log.Last, keptBytes: 0);

        Assert.Equal([1, 2], log.Behind(Slot.None, 20).Select(batch => batch.Count));
        Assert.Equal([1, 2], log.Between(Slot.None, new Slot(5), 100).Select(batch => batch.Count));
    }

    [Fact]
    public void CutBehind_InsideABatch_IsRefused() => Assert.Throws<InvariantViolatedException>(() => Filled([1, 2, 3]).CutBehind(new Slot(2)));

    [Fact]
    public void Append_Gap_IsRefusedWithTheValues()
    {
        InvariantViolatedException refused = Assert.Throws<InvariantViolatedException>(
            () => Filled([1]).Append(new EntryBatch(new Slot(3), 1, EntryKind.Commands, ReadOnlyMemory<byte>.Empty)));

        // The condition itself is not looked for: in a build with mutants its text is another one.
        Assert.Contains("Commands[3..3] 0B behind slot 1", refused.Message, StringComparison.Ordinal);
    }

    private static LogWindow Filled(int[] counts)
    {
        var log = new LogWindow();
        foreach (int count in counts)
        {
            log.Append(new EntryBatch(log.Last + 1, count, EntryKind.Commands, new byte[10]));
        }

        return log;
    }
}
