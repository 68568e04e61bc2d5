using Dike.Generators.Tests.Consumers;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Generators.Tests;

/// <summary>Which way of undoing a state gets, and that running commands again comes to what they did the first time.</summary>
public sealed class UndoTests
{
    private const string Desk = """
        [StateMachine]
        public partial class M
        {
            public static int Runs;
            private readonly List<long> seen = [.. new long[100]];
            private readonly Queue<Deferred<long>> waiting = [];

            [Command]
            public Reply<long> Do(byte what, CommandContext context)
            {
                Runs++;
                seen.Add(context.Random.NextInt64(long.MaxValue) ^ context.Time.Ticks ^ context.Index ^ context.Key.Length ^ what);
                context.After(this, TimeSpan.FromDays(1)).Do(what);
                if (what % 2 == 1 && waiting.TryPeek(out Deferred<long> first) && !context.Complete(first, 1)) waiting.Dequeue();
                if (what == 2) { Reply<long> later = Reply.Defer<long>(out Deferred<long> ticket); waiting.Enqueue(ticket); return later; }
                if (what == 4) context.Forget(dropWork: true);
                return what == 5 ? Reply.Reject<long>("no") : what == 7 ? throw new InvalidOperationException() : seen[^1];
            }

            [Command] public Reply Moody() => Runs++ == 1 ? Reply.Done : Reply.Reject("no");
        }
        """;

    [SampledTheory]
    [InlineData("public long A; public string? B { get; set; } public ImmutableArray<R> C; public (Guid, decimal?) D; public sealed record R(int X);", "Fields")]
    [InlineData("public byte[]? A;", "Replay")]
    [InlineData("public long A; [Transient] public long B;", "Export")]
    [InlineData("public readonly Dictionary<string, R> A = []; public sealed record R(DateTimeOffset X);", "Replay")]
    [InlineData("public R? A; public sealed record R(int X) { [Transient] public int Y; }", "Export")]
    [InlineData("public readonly List<int> A = [], B = [];", "Replay")]
    [InlineData("public List<int> A = [], B = [];", "Export")]
    [InlineData("public List<int> A = []; public List<long> B = []; public readonly HashSet<int> C; public byte[]? D; public M() => C = [];", "Replay")]
    [InlineData("public List<(int X, int Y)> A = []; public List<(int, int)> B = [];", "Export")]
    [InlineData("public byte[]? A; public Memory<byte> B;", "Export")]
    [InlineData("public IReadOnlyList<int> B = [];", "Export")]
    [InlineData("private R? a; private record R(int X);", "Fields")]
    [InlineData("private R? a; private record R(int X); private class Deep { private record More() : R(1); }", "Export")]
    [InlineData("public readonly List<int> A, B; public M() => A = B = [];", "Export")]
    [InlineData("public R? A; public sealed class R { public string X { get => field ?? throw new Exception(); set; } = \"\"; }", "Export")]
    [InlineData("public Dictionary<string, int> A = [];", "Replay")]
    [InlineData("public Dictionary<string, int> A = [], B = [];", "Export")]
    [InlineData("public Dictionary<string, int[]> A = [];", "Export")]
    [InlineData("public SortedSet<int> A = [];", "Export")]
    [InlineData("public ImmutableDictionary<string, int>? A, B; public System.Collections.Frozen.FrozenSet<int>? C;", "Fields")]
    [InlineData("public ImmutableList<ImmutableHashSet<int>> A = [];", "Export")]
    [InlineData("public readonly List<HashSet<int>> A = [];", "Export")]
    [InlineData("public DateTime A; public DateTime? B { get; }", "Fields")]
    [InlineData("public (DateTime, int)? A;", "Export")]
    [InlineData("public readonly List<DateTime> A = [];", "Export")]
    [InlineData("public R? A; public record R(int X);", "Fields")]
    [InlineData("public readonly Dictionary<string, R> A = []; public record R(string X);", "Replay")]
    [InlineData("public R? A; public partial record R(int X);", "Export")]
    [InlineData("public R? A; [Serializable] public record R(int X);", "Export")]
    [InlineData("public R<int>? A; public record R<T>(T X); public record More() : global::M.R<int>(1);", "Export")]
    [InlineData("public readonly R A = new([]); public sealed record R(List<R> More);", "Export")]
    [InlineData("public readonly R A = new(); public sealed class R { public int X; [field: Transient] public event Action? Changed; public void Raise() => Changed?.Invoke(); }", "Export")]
    public void Generate_State_GetsTheCheapestWayThatIsSafe(string members, string kind) =>
        Assert.Contains($"UndoKind.{kind},", Consumer.Of($"[StateMachine] public partial class M {{ {members} }}").SingleFile(), StringComparison.Ordinal);

    [Fact]
    public void Generate_ClassOfAnotherAssemblyThatIsNotSealed_IsExported()
    {
        Microsoft.CodeAnalysis.Compilation library = Consumer.Compile("public record R(int X);").WithAssemblyName("Library");
        Microsoft.CodeAnalysis.Compilation own = Consumer.Compile("[StateMachine] public partial class M { public R? A; }").AddReferences(library.ToMetadataReference());

        Assert.Equal(Models.UndoKind.Export, ParsedMachines.Of(own, TestContext.Current.CancellationToken).Single().Undo);
    }

    /// <summary>The twin starts from an export before each command, so it never runs one again.</summary>
    [SlowTheory]
    [InlineData(1)]
    [InlineData(UndoPoints.LeastPoints + 3)]
    public void Apply_FailuresAmongTicketsTimersAndRandomNumbers_ComesToWhatATwinDoes(int keys)
    {
        const int Commands = 3_000;
        MachineProbe probe = MachineProbe.Of(Consumer.Of(Desk).Load(), "M");
        (LoneReplica replica, LoneReplica twin) = (new(probe), new(probe));
        var random = new Random(keys);
        for (int command = 0; command < Commands; command++)
        {
            string key = new('k', 1 + random.Next(keys));
            byte[] what = [(byte)random.Next(random.Next(10) == 0 ? 8 : 4)];
            replica.Apply("Do", what, key);
            twin.Apply("Do", what, key);
            Assert.Equal(twin.State(key), replica.State(key));
            if (twin.State(key).Length > 0)
            {
                twin.Restore(key);
            }
        }

        Assert.Equal(
            (twin.AppliedRing.Chain.Value, twin.AppliedRing.Timers.Count), (replica.AppliedRing.Chain.Value, replica.AppliedRing.Timers.Count));

        // Some ran again, and none more than once.
        Assert.InRange((int)probe.Create().GetType().GetField("Runs")!.GetValue(null)!, (2 * Commands) + 100, 3 * Commands);
    }

    /// <summary>Past every bound of the points: their number, their bytes, the commands of one and of all, and the log that they lean on.</summary>
    [SampledTheory]
    [InlineData(2, 0, 5_000)]
    [InlineData(40, 0, 100)]
    [InlineData(40, UndoPoints.MostBytes / 20, 100)]
    [InlineData(UndoPoints.MostPoints + 100, 0, 10)]
    public void Apply_RareFailuresInALongLog_LoseAndDoubleNothing(int keys, int ballast, int commandsPerFailure)
    {
        LoneReplica replica = ReplicaOf($$"""
            private long hash;
            private byte[] ballast = [];
            [Command] public Reply<long> Do(byte n) { hash = hash * 31 + n; if (n < 9) ballast = new byte[{{ballast}} * n / 4]; return n == 0 ? Reply.Reject<long>("no") : hash; }
            """);
        var random = new Random(keys);
        long[] hashes = new long[keys];
        for (int command = 1; command <= Tier.Pick(quick: 6_000, full: 40_000 + UndoPoints.MostSlots); command++)
        {
            (int key, byte n) = (random.Next(keys), (byte)(random.Next(commandsPerFailure) == 0 ? 0 : random.Next(1, 256)));
            StoredResult result = replica.Apply("Do", [n], $"key-{key}");
            hashes[key] = n == 0 ? hashes[key] : (hashes[key] * 31) + n;
            Assert.Equal(n == 0 ? "" : Convert.ToHexString(BitConverter.GetBytes(hashes[key])), Convert.ToHexString(result.Value.Span));
            if (command is 3_000 or 30_000)
            {
                replica.Log.ReleaseLog();
            }
        }
    }

    [Fact]
    public void Apply_RejectionAfterAnotherKeyHasGrownAndTakenTheRoomOfItsPoint_IsUndone()
    {
        const int Keys = 2 * UndoPoints.LeastPoints;
        LoneReplica replica = ReplicaOf($$"""
            private long count;
            private byte[] ballast = [];
            [Command] public long Count() => ++count;
            [Command] public void Grow() => ballast = new byte[{{UndoPoints.MostBytes}}];
            [Command] public Reply Fail() { count = -1; return Reply.Reject("no"); }
            """);
        for (int command = 0; command < 2 * Keys; command++)
        {
            replica.Apply("Count", [], $"key-{command % Keys}");
        }

        for (int command = 0; command <= 2 * UndoPoints.LeastCommandsPerPoint; command++)
        {
            replica.Apply(command == 0 ? "Grow" : "Count", [], "key-0");
        }

        replica.Apply("Fail", [], $"key-{Keys - 1}");

        Assert.Equal(BitConverter.GetBytes(3L), replica.Apply("Count", [], $"key-{Keys - 1}").Value.ToArray());
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(0, 1_000, UndoPoints.LeastCommandsPerPoint)]
    [InlineData(UndoPoints.MostCommandBytes / 10, 60, 10)]
    public void Apply_RejectionOfASmallState_RunsFewCommandsAgain(int argumentBytes, int commands, int most)
    {
        LoneReplica replica = ReplicaOf("""
            public static int Runs;
            private readonly List<int> items = [];
            [Command] public void Do(byte[] bytes) => Runs++;
            [Command] public Reply Fail() => Reply.Reject("no");
            [Command] public int Tell() => Runs;
            """);
        byte[] arguments = [.. BitConverter.GetBytes(argumentBytes), .. new byte[argumentBytes]];
        Enumerable.Repeat("Do", commands - 1).ToList().ForEach(command => replica.Apply(command, arguments));
        replica.Apply("Fail", []);

        Assert.InRange(BitConverter.ToInt32(replica.Apply("Tell", []).Value.Span), commands, commands + most);
    }

    /// <summary>Their arguments are in no batch, and would be kept without bound.</summary>
    [SlowFact]
    public void Apply_RejectionBehindCommandsThatSetLargeTimers_RunsFewOfThemAgain()
    {
        const int Commands = 60, PerEra = 20;
        LoneReplica replica = ReplicaOf($$"""
            public static int Runs;
            private readonly List<int> items = [];
            [Command] public void Set(CommandContext context) { Runs++; context.After(this, TimeSpan.Zero).Fire(new byte[{{UndoPoints.MostCommandBytes / PerEra}}]); }
            [Command] public void Fire(byte[] bytes) { }
            [Command] public Reply Fail() => Reply.Reject("no");
            [Command] public int Tell() => Runs;
            """);
        Enumerable.Repeat("Set", Commands - 1).ToList().ForEach(command => Assert.True(replica.Apply(command, []).KeepsChanges));
        replica.Apply("Fail", []);

        Assert.InRange(BitConverter.ToInt32(replica.Apply("Tell", []).Value.Span), Commands, Commands + PerEra);
    }

    [SlowFact]
    public void Apply_CommandWithAContext_KeepsNothingOfIt()
    {
        MachineProbe probe = MachineProbe.Of(
            Consumer.Of("""
                [StateMachine]
                public partial class M
                {
                    public static readonly List<WeakReference> Contexts = [];
                    private readonly List<long> items = [];
                    [Command] public void Do(CommandContext context) => Contexts.Add(new(context));
                }
                """).Load(),
            "M");
        var replica = new LoneReplica(probe);
        Enumerable.Repeat("Do", 10).ToList().ForEach(command => replica.Apply(command, []));
        GC.Collect();

        // The last one is the scratch's until the next call.
        Assert.DoesNotContain(((List<WeakReference>)probe.Create().GetType().GetField("Contexts")!.GetValue(null)!).SkipLast(1), context => context.IsAlive);
        GC.KeepAlive(replica);
    }

    /// <summary>The version changes inside a batch, the clock of a proposer is behind, the timers run out, and one of them fires.</summary>
    [Fact]
    public void Apply_RejectionBehindContextsThatDiffer_EachCommandSeesItsOwnAgain()
    {
        var replica = new LoneReplica(MachineProbe.Of(
            Consumer.Of("""
                [StateMachine(Version = 2)]
                public partial class M
                {
                    private readonly List<(int, DateTimeOffset, Guid, long, ulong, int)> seen = [];

                    [Command]
                    public void Do(CommandContext context)
                    {
                        try { context.After(this, TimeSpan.Zero).Do(); context.After(this, TimeSpan.Zero).Do(); } catch (InvalidOperationException) { }
                        seen.Add((context.Version, context.Time, context.NewGuid(), context.Index, context.CommandId.Sequence, context.Scheduled.Count));
                    }

                    [Command] public Reply Fail() { seen.Clear(); return Reply.Reject("no"); }
                    [Query] public string Seen() => string.Join(' ', seen.Select(one => $"{one.Item1}:{one.Item2.Ticks}:{one.Item6}"));
                }
                """).Load(),
            "M"));
        replica.Apply(new BatchHeader(1, 500, Seed: 1, long.MaxValue, MaxTimers: 5), Do(1), Do(2), LogEntry.RaiseVersion(0, 2), Do(3));
        replica.Apply(new BatchHeader(2, 400, Seed: 2, long.MaxValue, MaxTimers: 5) { Secret = new IdSecret(7) }, Do(4));
        replica.Apply(new BatchHeader(2, 600, Seed: 3, long.MaxValue, MaxTimers: 9), LogEntry.FireTimer(new TimerId(500, Slot.First, 0), default), Do(5));
        string before = replica.State();

        replica.Apply("Fail", []);

        object machine = replica.AppliedRing.States.Find("key")!;
        Assert.Equal("1:500:2 1:500:2 2:500:1 2:500:0 2:600:2 2:600:2", machine.GetType().GetMethod("Seen")!.Invoke(machine, null));
        Assert.Equal(before, replica.State());

        static LogEntry Do(ulong sequence) => LoneReplica.Command(sequence, "Do", []);
    }

    [SlowFact]
    public void Apply_CommandIsNotedWhereATimerWasBefore_RunsAgainAsItself()
    {
        LoneReplica replica = ReplicaOf("""
            private readonly List<int> seen = [];
            [Command] public void Set(CommandContext context) => context.After(this, TimeSpan.Zero).Fire();
            [Command] public void Fire() => seen.Add(1);
            [Command] public void Do() => seen.Add(2);
            [Command] public Reply Fail() => Reply.Reject("no");
            """);
        replica.Apply("Set", []);
        replica.Apply(new BatchHeader(1, 2, Seed: 1, long.MaxValue, MaxTimers: 5), LogEntry.FireTimer(new TimerId(1, Slot.First, 0), default));
        Assert.Equal(0, replica.AppliedRing.Timers.Count);
        Enumerable.Repeat("Do", UndoPoints.MostSlots).ToList().ForEach(command => replica.Apply(command, []));
        string before = replica.State();

        replica.Apply("Fail", []);

        Assert.Equal(before, replica.State());
    }

    [SlowFact]
    public void Settle_ManySmallStatesGrowLarge_KeepsTheExportsOfFew()
    {
        const int Large = 100_000;
        MachineProbe probe = MachineProbe.Of(Consumer.Of("[StateMachine] public partial class M { public byte[] A = []; }").Load(), "M");
        var points = new UndoPoints(probe.Type);
        KeptMachine[] machines = [.. Enumerable.Range(0, 200).Select(_ => new KeptMachine(probe.Create()))];
        foreach (int bytes in (int[])[1, Large])
        {
            foreach (ref KeptMachine kept in machines.AsSpan())
            {
                kept.Machine.GetType().GetField("A")!.SetValue(kept.Machine, new byte[bytes]);
                Assert.Equal(Settlement.Done, points.Settle(ref kept));
                Assert.InRange(points.Bytes, bytes, (UndoPoints.LeastPoints + 1) * Large);
            }
        }
    }

    [SlowFact]
    public void Apply_RejectionWhereOneArrayIsHeldTwice_KeepsWhatWasAcknowledged()
    {
        LoneReplica replica = ReplicaOf("""
            private readonly List<long[]> boxes = [];
            [Command] public void Fill() => boxes.AddRange(System.Linq.Enumerable.Repeat(new long[1], 100));
            [Command] public void Count() => boxes[0][0]++;
            [Command] public Reply Fail() => Reply.Reject("no");
            """);
        replica.Apply("Fill", [], "k");
        replica.Apply("Count", [], "k");
        string before = replica.State("k");

        replica.Apply("Fail", [], "k");

        Assert.Equal(before, replica.State("k"));
    }

    [Fact]
    public void Apply_TimerWithANullThatIsNotAllowed_FailsTheCommandThatSetsIt()
    {
        LoneReplica replica = ReplicaOf("""
            [Command] public void Set(bool isNull, CommandContext context) => context.After(this, TimeSpan.FromDays(1)).Fire(isNull ? null! : "");
            [Command] public void Fire(string text) { }
            """);
        replica.Apply("Set", [1]);
        Assert.Equal(0, replica.AppliedRing.Timers.Count);
        replica.Apply("Set", [0]);
        Assert.Equal(1, replica.AppliedRing.Timers.Count);
    }

    [Fact]
    public void Apply_CommandIsRejectedWhenItRunsAgain_HaltsInsteadOfLosingIt()
    {
        var replica = new LoneReplica(MachineProbe.Of(Consumer.Of(Desk).Load(), "M"));
        replica.Apply("Do", [0]);
        replica.Apply("Moody", []);

        Assert.Contains("not deterministic", Assert.Throws<GroupHaltedException>(() => replica.Apply("Moody", [])).Message, StringComparison.Ordinal);
    }

    private static LoneReplica ReplicaOf(string members) => new(MachineProbe.Of(Consumer.Of($"[StateMachine] public partial class M {{ {members} }}").Load(), "M"));
}
