using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Tests.Groups.Transactions;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Groups;

/// <summary>A state that is undone by running its commands again, and shows each that runs once too often, too rarely or out of turn.</summary>
internal abstract class Trail
{
    private readonly List<long> _steps = [.. new long[200]];

    [Command]
    public Reply Walk(long step, CommandContext context)
    {
        _steps.Add(step ^ context.Index ^ context.Random.NextInt64(long.MaxValue));
        return step < 0 ? Reply.Reject("lost") : Reply.Done;
    }

    [Command]
    public Reply Stroll(long step, CommandContext context) => step < 0 ? Reply.Reject("closed") : Walk(step, context);

    public static uint TagOf<T>(string command)
        where T : class, IStateMachine<T> => T.Contract.Methods.Single(method => method.Name == command).Tag;
}

[StateMachine]
internal sealed partial class OwnTrail : Trail
{
    static uint[] IStateMachine<OwnTrail>.GuardedCommands => [TagOf<OwnTrail>(nameof(Stroll))];
}

[StateMachine(Scope = StateScope.Partition)]
internal sealed partial class SharedTrail : Trail
{
    static uint[] IStateMachine<SharedTrail>.GuardedCommands => [TagOf<SharedTrail>(nameof(Stroll))];
}

/// <summary>By its types it is exported behind each command; this is what a build writes that has proven one of its commands.</summary>
[StateMachine]
internal sealed partial class ProvenTrail : Trail
{
    private readonly List<DateTime> _rested = [];

    static uint[] IStateMachine<ProvenTrail>.ProvenCommands => [TagOf<ProvenTrail>(nameof(Walk))];

    static uint[] IStateMachine<ProvenTrail>.GuardedCommands => [TagOf<ProvenTrail>(nameof(Stroll))];

    [Command]
    public void Rest(long ticks) => _rested.Add(DateTime.UnixEpoch.AddTicks(ticks));
}

/// <summary>Until a group's first undo nothing is noted of commands that succeed, so that one has to find them among all else that a log holds.</summary>
public sealed class FirstUndoTests
{
    private static readonly long Start = TimeSpan.FromDays(1).Ticks;

    [SampledTheory(IsSlow = true)]
    [InlineData(nameof(OwnTrail))]
    [InlineData(nameof(SharedTrail))]
    [InlineData(nameof(ProvenTrail))]
    public void Apply_TheFirstFailureBehindRepetitionsSkipsGuardsTimersLocksAndSnapshots_LeavesTheStateAsItWas(string machine)
    {
        MachineType type = new MachineType[] { new MachineType<OwnTrail>(), new MachineType<SharedTrail>(), new MachineType<ProvenTrail>() }.Single(one => one.Contract.Name == machine);
        Assert.Equal(machine == nameof(ProvenTrail) ? UndoKind.Export : UndoKind.Replay, type.Contract.Undo);
        for (int seed = 1; seed <= 200; seed++)
        {
            var log = new Log(type, new Random(seed));
            log.Apply(log.Walk("1a", 1));

            // The second failure finds the commands by their notes.
            for (int failure = 1; failure <= 2; failure++)
            {
                for (int batches = seed % 40; batches > 0; batches--)
                {
                    log.ApplyAny();
                }

                byte[] before = log.State("1a");

                Assert.Equal(CallStatus.Rejected, log.Apply(log.Walk("1a", -1)).Status);
                Assert.True(before.SequenceEqual(log.State("1a")), $"seed {seed}, failure {failure}");
            }
        }
    }

    /// <summary>Their batch began while nothing was noted yet.</summary>
    [Fact]
    public void Apply_CommandsBehindTheFirstFailureInItsBatch_AreNotedAndSurviveTheNext()
    {
        for (int seed = 1; seed <= 20; seed++)
        {
            var log = new Log(new MachineType<OwnTrail>(), new Random(seed));
            Assert.Equal(CallStatus.Done, log.Apply(log.Walk("1a", 1), log.Walk("1a", -1), log.Walk("1a", 2), log.Walk("1a", 3)).Status);
            byte[] before = log.State("1a");

            Assert.Equal(CallStatus.Rejected, log.Apply(log.Walk("1a", -1)).Status);
            Assert.Equal(before, log.State("1a"));
        }
    }

    /// <summary>Otherwise a snapshot of many keys would take the points from the busy ones.</summary>
    [Fact]
    public void Adopt_MachineThatHasLostItsPoint_GetsNone()
    {
        var points = new UndoPoints(new MachineType<OwnTrail>());
        var kept = new KeptMachine(new OwnTrail()) { Last = -1 };

        points.Adopt(ref kept, [1]);

        Assert.Equal((null, 0L), (kept.Point, points.Bytes));
    }

    private sealed class Log(MachineType type, Random random)
    {
        private SnapshotWriter? _writer;
        private readonly AppliedRing _applier = new AppliedLog(
            new GroupDescription(new GroupId(1), "trail", 0, [], new ReplicaId(1)),
            type,
            default,
            founding: new(ConfigurationId.First, [new Member(new ReplicaId(1), 1, "node-1", 5)])).Own;

        private readonly Caller _caller = new(Start, 1);
        private readonly uint _walk = type.Contract.Methods[^1].Tag;

        public LogEntry Walk(string key, long step) => LogEntry.Command(_caller.Command(_walk, step, key), default);

        public byte[] State(string key) => _applier.States.TryExport(_applier.States.Find(key)!, out ReadOnlySpan<byte> state, out Exception? failure) ? state.ToArray() : throw failure;

        public void ApplyAny()
        {
            string key = random.Next(2) == 0 ? "1a" : "1b";
            (LogEntry walk, Slot next) = (Walk(key, random.Next()), _applier.Applied + 1);
            switch (random.Next(8))
            {
                case 0:
                    Apply(walk, LogEntry.StateCheck(1), walk, Walk("1a", 2));
                    break;
                case 1:
                    _applier.Skipped.Learn(next + 1, next + 9, _applier.Applied);
                    Apply(Walk("1a", 3), walk);
                    break;
                case 2:
                    var timer = new PendingTimer(new TimerId(0, next, 0), key, _walk, Calls.Arguments(4));
                    _applier.Timers.Add(timer);
                    Apply(LogEntry.FireTimer(timer.Id, default), LogEntry.FireTimer(timer.Id, default), walk);
                    break;
                case 3:
                    var id = new TransactionId(9, 1, next.Value);
                    Apply(
                        LogEntry.Command(_caller.Send(new PreparePart(id, id, default, Transact.AddressOf("9a"), [Transact.Step(_walk, key, 5)]), key), default),
                        walk,
                        LogEntry.Command(_caller.Send(new FinishPart(id, id, random.Next(4) == 0), key), default),
                        LogEntry.OfLeader(new ResumeWaiter(next.Value + 1), default));
                    break;
                case 4:
                    Snapshot();
                    break;
                case 5:
                    // Rest, where there is such a command; else Stroll.
                    Apply(walk, LogEntry.Command(_caller.Command(type.Contract.Methods[0].Tag, 6, key), default), Walk(key, 7));
                    break;
                case 6:
                    Apply(Walk("1a", 8), LogEntry.Command(_caller.Command(Trail.TagOf<OwnTrail>(nameof(Trail.Stroll)), -1, key), default), Walk(key, 9));
                    break;
                default:
                    _applier.AppliedLog.Apply(new EntryBatch(next, 1, EntryKind.EpochStart, default), [], new GroupOutputs());
                    break;
            }
        }

        /// <summary>Its keys are written at once, or when they next change; either export becomes an undo point.</summary>
        private void Snapshot()
        {
            _writer?.Detach();
            _writer = new SnapshotWriter(_applier, 1, "trail", 0, 4_096);
            _applier.AppliedLog.ReleaseLog();
            if (random.Next(2) == 0)
            {
                _writer.Continue(int.MaxValue);
            }
        }

        /// <summary>In two goes, as where a mark is waited for.</summary>
        public StoredResult Apply(params LogEntry[] entries)
        {
            var batch = new EntryBatch(_applier.Applied + 1, entries.Length, EntryKind.Commands, BatchCodec.Encode(new BatchHeader(1, Start, (ulong)random.Next(), long.MaxValue, 9), entries));
            var applied = new List<AppliedCommand>();
            foreach (Slot through in new[] { batch.First + random.Next(entries.Length), batch.Last }.Distinct())
            {
                _applier.AppliedLog.Apply(batch, through, applied, new GroupOutputs());
            }

            Assert.Equal((true, UndoKind.Replay), (type.TryFindCommand(_walk, out UndoKind way), way));
            return applied[^1].Result!;
        }
    }
}
