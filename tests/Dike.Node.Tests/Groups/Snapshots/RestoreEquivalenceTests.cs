using CsCheck;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Snapshots;

/// <summary>
/// A restored replica behaves exactly like one that never stopped: after random commands, failing, retried and scheduled ones among them, with sessions that expire, a snapshot of any
/// slot gives a replica whose every later answer, state hash and chain are those of the first.
/// </summary>
public sealed class RestoreEquivalenceTests
{
    private const int BlockBytes = 40;
    private static readonly Holder Self = new(100, 1);
    private static readonly long Start = TimeSpan.FromDays(1).Ticks;
    private static readonly LogConfiguration Founding = new(ConfigurationId.First, [new Member(new ReplicaId(1), 1, "node-1", 5)]);
    private static readonly uint[] Methods =
    [
        Ledger.Add, Ledger.Append, Ledger.Append, Ledger.Divide, Ledger.AddThenThrow, Ledger.AddThenReject, Ledger.Forget, Ledger.Draw, Ledger.AddFrom,
        Ledger.AppendLater, Ledger.AppendLater, Ledger.AppendLaterThenThrow, Ledger.AppendLaterThenForget, Ledger.ThrowLater, Ledger.AddFromLater,
    ];

    private static readonly Gen<Step> Steps = Gen.Select(
        Gen.Int[0, Methods.Length - 1], Gen.Int[0, 6], Gen.Int[0, 3], Gen.Int[0, 4], Gen.Int[0, 9], (method, key, session, acknowledged, pause) =>
            new Step(Methods[method], $"key-{key}", session, acknowledged, pause == 0));

    public static TheoryData<bool> Scopes => [false, true];

    [Theory]
    [MemberData(nameof(Scopes))]
    public void Load_AnySlot_BehavesAsIfItHadNeverStopped(bool isShared) =>
        Gen.Select(Steps.Array[1, 60], Gen.Int[0, 59], Gen.Int[0, 60]).Seeded().Sample(
            (steps, cut, levelAt) =>
            {
                var log = new Log(levelAt);
                AppliedRing whole = Make(isShared);
                foreach (Step step in steps.Take(cut + 1))
                {
                    Apply(whole, log, step);
                }

                AppliedRing restored = Make(isShared);
                SnapshotContent content = Write(whole, 1);
                RestoredState state = SnapshotLoader.Load(content, 1, Machine(isShared));
                Assert.Equal(whole.ComputeHash(), state.Hash);
                restored.AppliedLog.Restore(state);
                Assert.Equal(Describe(whole), Describe(restored));
                Assert.Equal(content.Info, Write(restored, int.MaxValue).Info);
                foreach (Step step in steps.Skip(cut + 1).Concat(steps))
                {
                    foreach (EntryBatch batch in log.Next(step, whole))
                    {
                        Assert.Equal(Apply(whole, batch), Apply(restored, batch));
                        Assert.Equal(Describe(whole), Describe(restored));
                    }
                }

                Assert.Equal(Write(whole, 1).Info, Write(restored, 1).Info);
                Assert.Equal(whole.ComputeHash(), SnapshotLoader.Load(Write(whole, 1), 1, Machine(isShared)).Hash);
            },
            iter: Tier.Pick(quick: 40, full: 400));

    [Fact]
    public void Continue_WithChangesInBetween_GivesTheBytesOfOneTakenAtOnce() =>
        Gen.Select(Steps.Array[1, 40], Steps.Array[0, 30], Gen.Int[1, 60], Gen.Int[0, 50]).Seeded().Sample(
            (before, during, budget, levelAt) =>
            {
                var log = new Log(levelAt);
                AppliedRing applier = Make(isShared: false);
                foreach (Step step in before)
                {
                    Apply(applier, log, step);
                }

                SnapshotInfo atOnce = Write(applier, int.MaxValue).Info;
                Checkpoint checkpoint = CheckpointOf(applier);
                var writer = new SnapshotWriter(applier, 1, "Ledger", applier.Log.Schedule.BytesSince, BlockBytes);
                foreach (Step step in during)
                {
                    Apply(applier, log, step);
                    if (!writer.IsDone)
                    {
                        writer.Continue(budget);
                    }
                }

                do
                {
                    writer.Continue(budget);
                }
                while (!writer.IsDone);

                Assert.Equal(atOnce, writer.End());
                Assert.Equal(checkpoint, writer.Checkpoint);
                Assert.False(applier.States.IsCaptured);
            },
            iter: Tier.Pick(quick: 100, full: 1_000));

    [Fact]
    public void Load_AnyByteChanged_IsRefused()
    {
        SnapshotContent content = Sample();
        byte[] bytes = BytesOf(content);
        for (int index = 0; index < bytes.Length; index++)
        {
            byte[] changed = [.. bytes];
            changed[index] ^= 0x10;
            Assert.Throws<Dike.Wire.InvalidFrameException>(() => Load(content.Info, changed));
        }
    }

    /// <summary>The hash alone would find any change; here it fits, so that the reader itself has to.</summary>
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(null)]
    [InlineData(1)]
    public void Load_AnyByteChangedUnderAFittingHash_IsRefusedOrReadButNothingElse(int? levelAt)
    {
        SnapshotContent content = Sample(levelAt);
        byte[] bytes = BytesOf(content);
        for (int index = 0; index < bytes.Length; index++)
        {
            foreach (byte value in new byte[] { 0, 1, 0x7f, 0xff })
            {
                byte[] changed = [.. bytes];
                changed[index] = value;
                Exception? thrown = Record.Exception(() => Load(Rehashed(content.Info, changed), changed));
                Assert.True(thrown is null or Dike.Wire.InvalidFrameException, $"byte {index}: {thrown}");
            }
        }
    }

    [Fact]
    public void Load_OtherGroupMachineOrSlotAndUnknownSection_SayWhichIsWrong()
    {
        SnapshotContent content = Sample();
        byte[] bytes = BytesOf(content);
        byte[] unknown = [.. bytes];
        unknown[ContentFormat.Magic.Length + 1] = 99;
        byte[] newer = [.. bytes];
        newer[7] = 9;

        Assert.Contains("group 1, expected 2", Refusal(() => SnapshotLoader.Load(content, 2, Machine(false))), StringComparison.Ordinal);
        Assert.Contains("section 99 (which this build does not know)", Refusal(() => Load(Rehashed(content.Info, unknown), unknown)), StringComparison.Ordinal);
        Assert.Contains("version 9, this build reads 3 to 8", Refusal(() => Load(Rehashed(content.Info, newer), newer)), StringComparison.Ordinal);
        Assert.Contains("hash", Refusal(() => Load(content.Info, bytes[..^1])), StringComparison.Ordinal);
        Assert.Contains("it is of slot", Refusal(() => Load(content.Info with { Slot = new Slot(1) }, bytes)), StringComparison.Ordinal);
        Assert.Contains("bytes remain behind", Refusal(() => Load(Rehashed(content.Info, [.. bytes, 1]), [.. bytes, 1])), StringComparison.Ordinal);
    }

    [Fact]
    public void Write_Sample_GivesTheGoldenBytes() =>
        Tests.Wire.GoldenFile.Matches("Snapshots/SnapshotContent.hex", BytesOf(Sample()));

    [Fact]
    public void Write_SampleWithALevel_GivesTheGoldenBytesAndHash()
    {
        SnapshotContent content = Sample(levelAt: 1);

        Tests.Wire.GoldenFile.Matches("Snapshots/SnapshotContent4.hex", BytesOf(content));
        RestoredState stored = Load(content.Info, Tests.Wire.GoldenFile.Read("Snapshots/SnapshotContent4.hex"));
        Assert.Equal("831a7cc87207eef18670543900520fdc", $"{stored.Hash:x32}");
    }

    private static string Refusal(Action action) => Assert.Throws<Dike.Wire.InvalidFrameException>(action).Message;

    private static SnapshotInfo Rehashed(SnapshotInfo info, byte[] bytes) =>
        info with { Bytes = bytes.Length, ContentHash = System.IO.Hashing.XxHash128.HashToUInt128(bytes) };

    private static RestoredState Load(SnapshotInfo info, byte[] bytes) => SnapshotLoader.Load(Content(info, bytes), 1, Machine(false));

    internal static SnapshotContent Content(SnapshotInfo info, byte[] bytes) => new(info, BlockBytes, (index, into) =>
    {
        ReadOnlySpan<byte> rest = bytes.AsSpan(Math.Min(index * BlockBytes, bytes.Length));
        ReadOnlySpan<byte> block = rest[..Math.Min(BlockBytes, rest.Length)];
        block.CopyTo(into);
        return block.Length;
    });

    internal static byte[] BytesOf(SnapshotContent content)
    {
        byte[] bytes = new byte[content.Info.Bytes];
        for (int at = 0; at < bytes.Length; at += BlockBytes)
        {
            content.Read(at / BlockBytes, bytes.AsSpan(at));
        }

        return bytes;
    }

    internal static SnapshotContent Sample(int? levelAt = null)
    {
        var log = new Log(levelAt);
        AppliedRing applier = Make(isShared: false);
        foreach (uint method in new[] { Ledger.Add, Ledger.AddThenReject, Ledger.Append, Ledger.AddFrom, Ledger.AppendLater })
        {
            Apply(applier, log, new Step(method, $"key-{method}", 1, 9, false));
        }

        return Write(applier, int.MaxValue);
    }

    internal static SnapshotContent Write(AppliedRing applier, int budget)
    {
        var writer = new SnapshotWriter(applier, 1, applier.Tables.Type.Contract.Name, applier.Log.Schedule.BytesSince, BlockBytes);
        writer.Continue(budget);
        while (!writer.IsDone)
        {
            writer.Continue(budget);
        }

        SnapshotInfo info = writer.End();
        return Content(info, [.. writer.TakeBlocks().SelectMany(block => block.Bytes.ToArray())]);
    }

    /// <summary>What a state check at the last applied slot tells the others: a snapshot of that slot must tell the same.</summary>
    private static Checkpoint CheckpointOf(AppliedRing applier) =>
        new(applier.Applied, applier.Chain.Value, applier.ComputeHash());

    private static string Describe(AppliedRing applier) =>
        $"{applier.Applied} {applier.LogTime} {applier.Version.Number} {applier.Chain.Value:x32} {applier.ComputeHash():x32} "
        + $"{applier.Log.Schedule.BytesSince} {applier.Sessions.Horizon}";

    private static void Apply(AppliedRing applier, Log log, Step step)
    {
        foreach (EntryBatch batch in log.Next(step, applier))
        {
            Apply(applier, batch);
        }
    }

    private static string Apply(AppliedRing applier, EntryBatch batch)
    {
        var applied = new List<AppliedCommand>();
        applier.AppliedLog.Apply(batch, applied, new GroupOutputs());
        return $"{applier.Log.Schedule.Passed(batch)} " + string.Join(';', applied.Select(command =>
            $"{command.Admission} {command.Result?.Status} {command.Result?.Slot} {command.Result?.Code} {Convert.ToHexString((command.Result?.Value ?? default).Span)}"));
    }

    private static AppliedRing Make(bool isShared) => new AppliedLog(
        new GroupDescription(new GroupId(1), "ledger", 7, [], new ReplicaId(1)),
        Machine(isShared),
        Self,
        8,
        new SnapshotSchedule(int.MaxValue, long.MaxValue),
        Founding).Own;

    private static MachineType Machine(bool isShared) => isShared ? new MachineType<SharedLedger>() : new MachineType<Ledger>();

    private sealed record Step(uint Method, string Key, int Session, int Acknowledged, bool IsLongAfter);

    /// <summary>The log that the steps make: one command a batch, so that every slot ends one, behind those that were scheduled and are due. Sessions that pause too long expire.</summary>
    private sealed class Log(int? levelAt)
    {
        private readonly ulong[] _sequences = new ulong[4];
        private long _time = Start;
        private Slot _last;

        public IEnumerable<EntryBatch> Next(Step step, AppliedRing applier)
        {
            _time += step.IsLongAfter ? TimeSpan.FromMinutes(40).Ticks : TimeSpan.FromSeconds(1).Ticks;
            if (levelAt-- is 0 or -2)
            {
                yield return Batch(LogEntry.RaiseLevel(FeatureLevels.Records));
            }

            foreach (TimerId timer in applier.Timers.DueAt(_time).ToArray())
            {
                yield return Batch(LogEntry.FireTimer(timer, Self));
            }

            if (step.IsLongAfter)
            {
                // Two leaders have asked for one, and only the first may get it.
                long bytes = applier.Log.Schedule.BytesSince;
                yield return Batch(LogEntry.TakeSnapshot(bytes));
                yield return Batch(LogEntry.TakeSnapshot(bytes));
            }

            // Acknowledged 0 repeats the session's last command: a retry, which must find its first result, or expire alike.
            bool isRetry = step.Acknowledged == 0 && _sequences[step.Session] > 0;
            ulong sequence = isRetry ? _sequences[step.Session] : ++_sequences[step.Session];
            ulong answered = (ulong)Math.Max(0, (long)sequence - 1 - step.Acknowledged);
            var id = new CommandId(Start + step.Session, (ulong)step.Session, sequence);
            ReadOnlyMemory<byte> arguments = step.Method is Ledger.Forget or Ledger.Draw ? default : Calls.Arguments(step.Acknowledged);
            yield return Batch(LogEntry.Command(new Call(0, 1, "Ledger", step.Method, false, Consistency.Linearizable, id, answered, 1, 0, step.Key, arguments), Self));
        }

        private EntryBatch Batch(LogEntry entry)
        {
            _last += 1;
            byte[] payload = BatchCodec.Encode(new BatchHeader(3, _time, (ulong)_last.Value, TimeSpan.FromHours(1).Ticks, 4), [entry]);
            return new EntryBatch(_last, 1, EntryKind.Commands, payload);
        }
    }
}
