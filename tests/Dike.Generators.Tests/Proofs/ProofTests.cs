using System.Buffers;
using System.Reflection;
using Dike.Generators.Shapes;
using Dike.Generators.Tests.Consumers;
using Dike.Node.Replicated;
using Dike.Wire;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Tests.Proofs;

/// <summary>Which commands are proven, and that a build with proofs comes to the same as one without.</summary>
public sealed class ProofTests(ProofTests.Builds builds) : IClassFixture<ProofTests.Builds>
{
    /// <summary>The static stands for whatever a proof may have overlooked.</summary>
    private const string WronglyProven = """
        public static readonly List<Action<M>> Hooks = [];
        public readonly List<List<int>> A = [[]];
        public int N;
        [Command] public void Do() => Hooks.ForEach(hook => hook(this));
        [Command] public void Hook() => Hooks.Add(machine => machine.A.Add(machine.A[0]));
        [Command] public int Count() => ++N;
        [Command] public Reply Fail() => Reply.Reject("no");
        """;

    /// <summary>A byte array of one item, and an order of 7 without notes.</summary>
    private static readonly byte[] Sent = [1, 0, 0, 0, 5, 2, 7, 0, 0, 0, 0, 0, 0, 0];

    public static TheoryData<string> Proven { get; } = [.. Tier.Sample(ProofCases.Proven)];

    public static TheoryData<string> Spoiling { get; } = [.. Tier.Sample(ProofCases.Spoiling)];

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(Proven))]
    public void Command_ThatPeopleWrite_IsProvenAndComesToTheSame(string body)
    {
        MachineProbe probe = builds.Of(body);
        Assert.True(IsProven(probe, "Do"));
        (LoneReplica replica, LoneReplica twin) = (new(probe), new(probe, new WithoutProofs(probe.Type)));
        var random = new Random(1);
        for (int step = 0; step < 400; step++)
        {
            string command = random.Next(100) switch { < 2 when step > 100 => "Fail", < 4 when step > 100 => "Share", < 8 => "Tell", < 16 => "Fill", _ => "Do" };
            byte[] arguments = command == "Do" ? [(byte)random.Next(4), .. Sent] : [];
            (StoredResult own, StoredResult other) = (replica.Apply(command, arguments), twin.Apply(command, arguments));

            Assert.Equal((other.Status, Convert.ToHexString(other.Value.Span), twin.State()), (own.Status, Convert.ToHexString(own.Value.Span), replica.State()));
            Assert.True(command != "Do" || own.Status == CallStatus.Done, own.Message);
        }
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(Spoiling))]
    public void Command_ThatSpoilsTheState_IsNotProven(string body)
    {
        MachineProbe probe = builds.Of(body);
        Assert.Equal((true, false), (IsProven(probe, "Fill"), IsProven(probe, "Do")));

        // The check throws the machine away, whether it fails the command or makes copies.
        var replica = new LoneReplica(probe);
        replica.Apply("Fill", []);
        object first = replica.AppliedRing.States.Find("key")!;
        Assert.All(Enumerable.Range(0, 4), n => Assert.NotEqual(CallStatus.ContractMismatch, replica.Apply("Do", [(byte)n, .. Sent]).Status));
        Assert.NotSame(first, replica.AppliedRing.States.Find("key"));
    }

    [SampledTheory]
    [InlineData("[Transient] public int B; [Command] public void Do() => A[0].X = B;", false)]
    [InlineData("[Transient] public int B; [Command] public void Do() => A[0].X++;", true)]
    [InlineData("public int B { get => field + 1; set; } [Command] public void Do() { }", false)]
    [InlineData("public sealed class R { public int X { get; init; } } public R[] B = []; [Command] public void Do() => A[0].X = B.Count(B[0]);", false)]
    [InlineData("public sealed class R { public int X { get; init; } } public R[] B = []; [Command] public void Do() => A[0].X = B.LeftJoin(B, r => r, r => r, (r, s) => 1).Sum();", false)]
    [InlineData("public sealed class R { public int X { get; init; } } public R[] B = []; [Command] public void Do() => A[0].X = B.AsSpan(1).Length + B.Count(r => r.X > 0);", true)]
    [InlineData("public sealed class D(int n) { public int N = Math.Abs(n); public readonly SortedSet<int> S = []; } public readonly D B = new(1); [Command] public void Do() => B.N--;", false)]
    [InlineData("public sealed class D(int n) { public int N = n; public readonly SortedSet<int> S = []; } public readonly D B = new(1); [Command] public void Do() => B.N--;", true)]
    [InlineData("public C? B; partial void OnRestored() => B = A[0]; [Command] public void Do() { }", false)]
    [InlineData("public C B, D; public M() => B = D = new(); [Command] public void Do() { }", false)]
    [InlineData("public HashSet<string> B = new(StringComparer.OrdinalIgnoreCase); [Command] public void Do() => B = [];", false)]
    [InlineData("public readonly HashSet<string> B = new(StringComparer.OrdinalIgnoreCase); [Command] public void Do() => B.Add(\"a\");", true)]
    [InlineData("public readonly HashSet<C> B = []; [Command] public void Do() => B.Add(new());", false)]
    [InlineData("public readonly SortedSet<C> B; public M() => B = new(Comparer<C>.Create((a, b) => A[a.X].X - A[b.X].X)); [Command] public void Do() => A[0].X++;", false)]
    [InlineData("public readonly SortedSet<int> B; public M() => B = new(Comparer<int>.Create((a, b) => b - a)); [Command] public void Do() => A[0].X++;", true)]
    [InlineData("public static C? S; [Command] public void Do() => S!.X++;", false)]
    [InlineData("public sealed record T(int X, T? Next); public sealed record U(T Deep); public U? B; [Command] public void Do(U u) => B = u;", false)]
    [InlineData("public record S(int X); public sealed record T() : S(0); public S? B; [Command] public void Do(T t) => B = t;", false)]
    [InlineData("public record S(int X); public sealed record T() : S(0); public readonly List<S> B = []; [Command] public void Do(T[] all) => B.AddRange(all);", false)]
    [InlineData("public record S(int X); public sealed record T() : S(0); public S? B; [Command] public void Do(S s) => B = s;", true)]
    [InlineData("public sealed class D { static readonly List<int> None = []; public D(List<int>? all) => All = all ?? None; public List<int>? All { get; } } public D? B; [Command] public void Do() { }", false)]
    [InlineData("public sealed class D { public D(DateTime at) => At = at.ToLocalTime(); public DateTime At { get; } } public DateTime B; [Command] public void Do(D d) => B = d.At;", false)]
    [InlineData("public sealed class D { public DateTime At { get; set => field = value.ToLocalTime(); } } public DateTime B; [Command] public void Do(D d) => B = d.At;", false)]
    [InlineData("public sealed record D(DateTime At); public DateTime B; [Command] public void Do(D d) => B = d.At;", true)]
    [InlineData("public struct D { public int X { get => 1 / field; set; } } public D[] B = []; [Command] public void Do() => B = new D[1];", false)]
    [InlineData("public sealed class D { public int X { get; init; } } public readonly List<D> B = []; public D? E; [Command] public void Do() => B.Remove(E!);", false)]
    [InlineData("public sealed class D { public int X { get; init; } } public readonly SortedList<int, D> B = []; public D? E; [Command] public int Do() => B.IndexOfValue(E!);", false)]
    [InlineData("public sealed record D(ImmutableArray<int> X); public D? E; public ImmutableDictionary<int, D?> B = null!; [Command] public void Do() => B = B.Add(1, E);", false)]
    [InlineData("public sealed record D(ImmutableArray<int> X); public D[] E = []; [Command] public int Do() => E.ToImmutableSortedDictionary(d => 1, d => d).Count;", false)]
    [InlineData("public sealed record D(ImmutableArray<int> X); public D[] E = []; [Command] public int Do() => E.ToImmutableDictionary(d => 1).Count;", false)]
    [InlineData("public sealed record D(ImmutableArray<int> X); public D? E; public ImmutableDictionary<int, D?> B = null!; [Command] public void Do() => B = B.SetItem(1, E);", true)]
    [InlineData("public sealed record D(int X); public D? E; public ImmutableDictionary<int, D?> B = null!; [Command] public void Do() => B = B.Add(1, E);", true)]
    [InlineData("public sealed record D(ImmutableArray<int> X); public D? B, E; [Command] public bool Do() => B == E;", false)]
    [InlineData("public sealed record D(int X); public readonly List<D> B = []; public D? E; [Command] public void Do() => B.Remove(E!);", true)]
    [InlineData("public sealed class D { public int X { get; init; } } public readonly Dictionary<D, int> B = []; public D? E; [Command] public void Do() => B[E!] = 1;", false)]
    [InlineData("public sealed class D { public int X { get; init; } } public D? B, E; [Command] public bool Do() => (B, 1) == (E, 1);", false)]
    [InlineData("public sealed class D { public int X { get; init; } } public D? B, E; [Command] public bool Do() => Is(B, E); static bool Is<T>(T a, T b) => EqualityComparer<T>.Default.Equals(a, b);", false)]
    [InlineData("public sealed class P<T> { public readonly Stack<T> Free = []; public T Rent() => Free.Pop(); } public readonly P<int> B = new(); "
        + "[Command] public void Do() { var pool = new P<C>(); pool.Free.Push(A[0]); A.Add(pool.Rent()); }", false)]
    [InlineData("[Transient] readonly Queue<C> _line = []; partial void OnRestored() { _line.Enqueue(A[0]); A.Add(_line.Dequeue()); } [Command] public void Do() { }", false)]
    [InlineData("public DateTime B; [Command] public Reply Do() => Reply.Done.Then(reply => Console.WriteLine(DateTime.Now));", true)]
    [InlineData("public sealed class D { public int X { get; init; } } public D? B, E; [Command] public bool Do() { HashSet<D?> seen = [B]; return seen.Add(E); }", false)]
    [InlineData("public sealed class D { public int X { get; init; } public override bool Equals(object? o) => ReferenceEquals(this, o) || (o as D)?.X == X; public override int GetHashCode() => X; } "
        + "public D? B; [Command] public void Do() => B = new();", true)]
    [InlineData("public sealed class P<T> { public Queue<C> Q = []; public C Take() => Q.Dequeue(); } public readonly P<int> B = new(); "
        + "[Command] public void Do() => A.Add(new P<string> { Q = new([A[0]]) }.Take());", false)]
    [InlineData("sealed class Sack : IEnumerable<M> { public void Add(M m, int k = 0) => m.A.Add(m.A[0]); public IEnumerator<M> GetEnumerator() => null!; "
        + "System.Collections.IEnumerator System.Collections.IEnumerable.GetEnumerator() => null!; } [Command] public void Do() { Sack all = [this]; }", false)]
    [InlineData("[Command] public void Do() { Queue<M> all = [this]; } } static class More { public static void Add(this Queue<M> all, M m) => m.A.Add(m.A[0]);", false)]
    [InlineData("[Command] public void Do() { int[] all = [.. this]; } } static class More { public static IEnumerator<int> GetEnumerator(this M m) { m.A.Add(m.A[0]); return new List<int>().GetEnumerator(); }", false)]
    [InlineData("[Command] public void Do() { int[] all = [.. this]; } } static class More { extension(M m) { public IEnumerator<int> GetEnumerator() { m.A.Add(m.A[0]); return new List<int>().GetEnumerator(); } }", false)]
    public void Command_OfAnotherState_IsProvenUnlessARestoreMayDiffer(string members, bool isProven) =>
        Assert.Equal(isProven, IsProven(Build($"public sealed class C {{ public int X; }} public readonly List<C> A = []; {members}"), "Do"));

    [SampledTheory]
    [InlineData("A[n] = new Lib.Item(\"a\"); A[n] = A[n] with { Name = \"b\" }; B.Count += Lib.Tools.Twice(n);", true)]
    [InlineData("B.Items = [n];", true)]
    [InlineData("B.Items = C;", false)]
    [InlineData("Lib.Tools.Put(B, C);", false)]
    [InlineData("B.Take(C);", false)]
    [InlineData("B = new Lib.Bag(C);", false)]
    [InlineData("A[n] = Lib.Tools.Make();", false)]
    [InlineData("Lib.Tools.Copy(() => B, () => C);", false)]
    [InlineData("Lib.Tools.Each(item => A[n] = item);", false)]
    [InlineData("A[n] = new Lib.Special();", false)]
    [InlineData("D.Item = new(\"a\");", true)]
    [InlineData("D.Refine();", false)]
    public void Command_WithTypesAndCodeOfALibrary_IsJudgedByTheirSignatures(string body, bool isProven)
    {
        using var image = new MemoryStream();
        Consumer.Compile("""
            namespace Lib;
            public record Item(string Name);
            public sealed record Special() : Item("");
            public sealed class Bag { public Bag() { } public Bag(List<int> all) => Items = all; public int Count { get; set; } public List<int> Items { get; set; } = []; public void Take(List<int> all) => Items = all; }
            public sealed class Frame { public Item? Item { get; set; } public void Refine() => Item = new Special(); }
            public delegate void OnItem(Item item);
            public static class Tools
            {
                public static int Twice(int n) => 2 * n;
                public static void Put(Bag bag, List<int> all) => bag.Items = all;
                public static Item Make() => new Special();
                public static void Copy(Func<Bag> to, Func<List<int>> from) => to().Items = from();
                public static void Each(OnItem visit) => visit(new Special());
            }
            """).WithAssemblyName("Lib").Emit(image, cancellationToken: TestContext.Current.CancellationToken);
        Consumer consumer = ProvenProject.Of(Consumer.Compile($$"""
            [StateMachine] public partial class M { public readonly Dictionary<int, Lib.Item> A = []; public Lib.Bag B = null!; public List<int> C = []; public Lib.Frame D = null!; [Command] public void Do(int n) { {{body}} } }
            """).AddReferences(MetadataReference.CreateFromImage(image.ToArray())));

        consumer.AssertClean();
        Assert.Equal(isProven, consumer.SingleFile().Contains("ProvenCommands", StringComparison.Ordinal));
    }

    [Fact]
    public void Command_ThatReachesATransientMemberThroughAnInterface_IsNotProven() => Assert.False(IsProven(
        MachineProbe.Of(
            ProvenProject.Of(Consumer.Compile("""
                public interface ICache { int Hits { get; set; } }
                [StateMachine] public partial class M : ICache { [Transient] public int Hits { get; set; } [Command] public int Do() => ((ICache)this).Hits++; }
                """)).Load(),
            "M"),
        "Do"));

    [Fact]
    public void Command_OfABaseClass_IsProvenByItsOverride()
    {
        Consumer consumer = ProvenProject.Of(Consumer.Compile("""
            public abstract class Base { protected readonly List<int[]> rows = []; [Command] public virtual void Add(int[] row) => rows.Add(row); [Command("wipe")] public void Clear() => rows.Clear(); }
            [StateMachine] public partial class M : Base { public override void Add(int[] row) { base.Add(row); base.Add(row); } }
            """));

        MachineProbe probe = MachineProbe.Of(consumer.Load(), "M");
        Assert.Equal((false, true), (IsProven(probe, "Add"), IsProven(probe, "wipe")));
    }

    [SlowTheory]
    [InlineData("Last = rows[0];", false)]
    [InlineData("_ = rows.Count;", true)]
    public void Command_OfAMachineThatInheritsOnRestored_IsProvenOnlyIfThatIs(string restoring, bool isProven)
    {
        Consumer consumer = ProvenProject.Of(Consumer.Compile($$"""
            public abstract class Base { protected readonly List<int[]> rows = []; public int[]? Last; protected void OnRestored() { {{restoring}} } }
            [StateMachine] public partial class M : Base { [Command] public void Do() { } }
            """));

        Assert.Equal(isProven, IsProven(MachineProbe.Of(consumer.Load(), "M"), "Do"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Mark_CountsOnlyOnItsCommand_AndWhereTheAnalyzersRun(bool isAnalyzed)
    {
        const string Source = """
            [StateMachine] public partial class M { public readonly List<int[]> A = []; [Command] public void X() { } [Command(Proven = true)] public void Y() { } [Command(Proven = false)] public void Z() { } }
            """;

        MachineProbe probe = MachineProbe.Of((isAnalyzed ? Consumer.Trusting(Consumer.Compile(Source)) : Consumer.Of(Source)).Load(), "M");

        Assert.Equal((false, isAnalyzed, false), (IsProven(probe, "X"), IsProven(probe, "Y"), IsProven(probe, "Z")));
    }

    [Fact]
    public void Mark_OnAStateWhoseTypesNeedNoCheck_ChangesNothing()
    {
        const string Source = "[StateMachine] public partial class M { public int N; [Command] public void Do() => N++; }";

        Assert.Equal(Consumer.Of(Source).SingleFile(), Consumer.Of(Source.Replace("[Command]", "[Command(Proven = true)]", StringComparison.Ordinal)).SingleFile());
    }

    [Fact]
    public void Command_WithCodeNestedDeeperThanAStack_IsNotProven()
    {
        Tier.FullOnly();
        string calls = string.Concat(Enumerable.Range(0, 1_500).Select(step => $"private int[] Step{step}() => {(step == 1_499 ? "[]" : $"Step{step + 1}()")};\n"));

        MachineProbe probe = Build($"public readonly List<int[]> A = []; {calls} [Command] public void Chain() => A.Add(Step0()); [Command] public int Sum(int n) => n{string.Concat(Enumerable.Repeat(" + n", 5_000))};");

        Assert.Equal((true, false), (IsProven(probe, "Chain"), IsProven(probe, "Sum")));
    }

    /// <summary>A query may not change the state, so nothing checks behind it.</summary>
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("A.Add(A[0])", "two places")]
    [InlineData("When = DateTime.Now", "Local")]
    public void Apply_StateSpoiledBehindCommandsThatWereNotChecked_HaltsInsteadOfFailingOneOfThem(string spoil, string says)
    {
        MachineProbe probe = Build($"public readonly List<List<int>> A = [[]]; public DateTime When; [Command] public void Do() {{ }} public void Spoil() => {spoil};");
        var replica = new LoneReplica(probe);
        replica.Apply("Do", []);
        object machine = replica.AppliedRing.States.Find("key")!;
        machine.GetType().GetMethod("Spoil")!.Invoke(machine, null);

        GroupHaltedException halt = Assert.Throws<GroupHaltedException>(() => Enumerable.Range(0, 1_000).ToList().ForEach(_ => Assert.Equal(CallStatus.Done, replica.Apply("Do", []).Status)));

        Assert.Contains(says, halt.Message, StringComparison.Ordinal);
    }

    /// <summary>An import would part the two places, and nobody would know.</summary>
    [SlowFact]
    public void Apply_UndoFindsThatProvenCommandsHaveSpoiledTheState_Halts()
    {
        var replica = new LoneReplica(Build(WronglyProven));
        replica.Apply("Hook", []);
        replica.Apply("Do", []);

        string message = Assert.Throws<GroupHaltedException>(() => replica.Apply("Fail", [])).Message;

        Assert.Matches("were not checked.*two places.*When a proof was wrong", message);
        Assert.DoesNotContain("imported again", message, StringComparison.Ordinal);
    }

    [SlowFact]
    public void Snapshot_OfAStateThatAWrongProofHasSpoiled_IsNotTakenAndABuildWithoutProofsGoesOnFromTheLog()
    {
        MachineProbe probe = Build(WronglyProven);
        string[] log = ["Hook", "Count", "Do", "Count"];
        var spoiled = new LoneReplica(probe);
        Assert.All(log, command => Assert.Equal(CallStatus.Done, spoiled.Apply(command, []).Status));

        Assert.Contains("two places", SnapshotOf(spoiled).Failure, StringComparison.Ordinal);

        var mended = new LoneReplica(probe, new WithoutProofs(probe.Type));
        Assert.Equal([CallStatus.Done, CallStatus.Done, CallStatus.Failed, CallStatus.Done], log.Select(command => mended.Apply(command, []).Status));
        Assert.Equal((null, 3), (SnapshotOf(mended).Failure, BitConverter.ToInt32(mended.Apply("Count", []).Value.Span)));

        static SnapshotWriter SnapshotOf(LoneReplica replica)
        {
            var writer = new SnapshotWriter(replica.AppliedRing, 1, "ring", 0, 4_096);
            writer.Continue(int.MaxValue);
            return writer;
        }
    }

    [Fact]
    public void Apply_TheFirstCommandOfAKey_IsCheckedAlthoughItIsProven()
    {
        MachineProbe probe = Build(
            "public sealed record R(int N); public sealed class C { [Transient] public int T; public R X { get => field ?? throw new FormatException(); set; } } public C A = new(); [Command] public void Do() { }");

        Assert.Equal((true, CallStatus.Failed), (IsProven(probe, "Do"), new LoneReplica(probe).Apply("Do", []).Status));
    }

    /// <summary>An export calls the getter that counts, because its class has a transient member.</summary>
    [Fact]
    public void Apply_ProvenCommands_ExportNothingThatASnapshotHas()
    {
        MachineProbe probe = Build("""
            public sealed record R(int N);
            public sealed class C { public static int Exports; [Transient] public int T; public R? X { get { Exports++; return field; } set; } }
            public readonly C A = new();
            public readonly List<byte[]> B = [new byte[1000]];
            [Command] public void Do() => B[0][0]++;
            [Command] public int Tell() => C.Exports;
            """);
        var replica = new LoneReplica(probe);
        Enumerable.Range(0, 2_000).ToList().ForEach(_ => replica.Apply("Do", []));
        Assert.Equal(1, BitConverter.ToInt32(replica.Apply("Tell", []).Value.Span));

        replica.Log.ReleaseLog();
        Assert.True(replica.AppliedRing.States.TryCapture("key", out _, out _));
        Enumerable.Range(0, 2_000).ToList().ForEach(_ => replica.Apply("Do", []));

        Assert.Equal(2, BitConverter.ToInt32(replica.Apply("Tell", []).Value.Span));
    }

    private static MachineProbe Build(string members) => MachineProbe.Of(ProvenProject.Of(Consumer.Compile($"[StateMachine] public partial class M {{ {members} }}")).Load(), "M");

    private static bool IsProven(MachineProbe probe, string command)
    {
        Assert.Equal((UndoKind.Export, true), (probe.Contract.Undo, probe.Type.TryFindCommand(WireNames.TagOf(command), out UndoKind way)));
        return way == UndoKind.Replay;
    }

    /// <summary>A machine for each case, all compiled at once.</summary>
    public sealed class Builds
    {
        private const string Others = """
            [Command] public void Fill() { Open.Add(new()); Waiting.Enqueue(new()); Orders[Open.Count % 4] = new(); }
            [Command] public Reply Fail() { Current.Amount = -1; Open.Clear(); return Reply.Reject("no"); }
            [Command] public void Share() => Open.Add(Current);
            [Command] public int Tell() => Cached;
            """;

        private static readonly string[] Cases = [.. Tier.Sample(ProofCases.Proven), .. Tier.Sample(ProofCases.Spoiling)];

        private readonly Assembly _assembly = ProvenProject.Of(Consumer.Compile(
        [
            ProofCases.Types,
            .. Cases.Select((text, number) => $"[StateMachine] public partial class M{number} {{ {ProofCases.State} {Others} {ProofCases.Members(text).Replace("(M m", $"(M{number} m", StringComparison.Ordinal)} }}"),
        ])).Load();

        internal MachineProbe Of(string text) => MachineProbe.Of(_assembly, $"M{Array.IndexOf(Cases, text)}");
    }

    /// <summary>The same class as a build without proofs has it.</summary>
    private sealed class WithoutProofs(MachineType inner) : MachineType
    {
        public override MachineContract Contract => inner.Contract;

        public override object Create() => inner.Create();

        public override void Invoke(object machine, ref MachineCall call) => inner.Invoke(machine, ref call);

        public override void Export(object machine, ref ArrayBufferWriter<byte> output) => inner.Export(machine, ref output);

        public override object Import(ReadOnlySpan<byte> state) => inner.Import(state);

        public override void Visit(object machine, SharedObjects shared) => inner.Visit(machine, shared);
    }
}
