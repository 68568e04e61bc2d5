using Dike.Generators.Tests.Consumers;
using Dike.Node.Replicated;

namespace Dike.Generators.Tests.Codecs;

/// <summary>A restore puts every key where its comparer says that it belongs, so that is where a command has to leave it.</summary>
public sealed class KeyTests
{
    private const string Seat = """
        public sealed record Seat : IComparable<Seat>
        {
            public int Row { get; set; }
            public string Guest { get; set; } = "";
            public bool Equals(Seat? other) => Row == other?.Row;
            public override int GetHashCode() => Row;
            public int CompareTo(Seat? other) => Row.CompareTo(other!.Row);
        }
        """;

    private const string Seats = "new Seat[] { new() { Row = 1 }, new() { Row = 2 } }";

    public static TheoryData<string, string> Collections { get; } = new()
    {
        { $"readonly HashSet<Seat> all = [.. {Seats}];", "all" },
        { $"readonly SortedSet<Seat> all = [.. {Seats}];", "all" },
        { $"ImmutableHashSet<Seat> all = [.. {Seats}];", "all" },
        { $"readonly Dictionary<Seat, int> all = {Seats}.ToDictionary(seat => seat, _ => 0);", "all.Keys" },
        { $"readonly OrderedDictionary<Seat, int> all = new({Seats}.ToDictionary(seat => seat, _ => 0));", "all.Keys" },
        { $"readonly SortedList<Seat, int> all = new({Seats}.ToDictionary(seat => seat, _ => 0));", "all.Keys" },
        { $"ImmutableSortedDictionary<Seat, int> all = {Seats}.ToImmutableSortedDictionary(seat => seat, _ => 0);", "all.Keys" },
        { $"readonly HashSet<(int, Seat)> all = [.. {Seats}.Select(seat => (0, seat))];", "all.Select(pair => pair.Item2)" },
    };

    [SampledTheory]
    [MemberData(nameof(Collections))]
    public void Apply_CommandChangesWhatAKeyIsComparedBy_FailsWithoutATrace(string member, string seats)
    {
        LoneReplica replica = ReplicaOf($$"""
            {{member}}
            [Command] public void Name() => {{seats}}.First(seat => seat.Row == 1).Guest = "a";
            [Command] public void Move(byte row) => {{seats}}.First(seat => seat.Row == 1).Row = row;
            """);
        Assert.True(replica.Apply("Name", []).KeepsChanges);
        string before = replica.State();

        StoredResult[] moves = [replica.Apply("Move", [2]), replica.Apply("Move", [3])];

        Assert.All(moves, move => Assert.Contains("Remove a key before you change", move.LocalMessage, StringComparison.Ordinal));
        Assert.Equal(before, replica.State());
    }

    [Fact]
    public void Apply_CommandKeepsAViewOfASortedSet_FailsUnlessItCopiesIt()
    {
        LoneReplica replica = ReplicaOf("SortedSet<int> all = [1, 9]; [Command] public void View() => all = all.GetViewBetween(0, 5); [Command] public void Copy() => all = new(all.GetViewBetween(0, 5));");

        Assert.Contains("A view of a", replica.Apply("View", []).LocalMessage, StringComparison.Ordinal);
        Assert.True(replica.Apply("Copy", []).KeepsChanges);
    }

    [Fact]
    public void Apply_ConstructorHasMadeAViewOfASortedSet_ItStaysOne()
    {
        LoneReplica replica = ReplicaOf("""
            readonly SortedSet<int> all = [], low;
            public M() => low = all.GetViewBetween(0, 5);
            [Command] public void Add(byte n) { all.Add(n); if (low.Count != n) throw new FormatException(); }
            """);
        Assert.True(replica.Apply("Add", [1]).KeepsChanges);

        replica.Restore();

        Assert.True(replica.Apply("Add", [2]).KeepsChanges);
    }

    [SampledTheory(IsSlow = true)]
    [InlineData("readonly Dictionary<int, int> scores = []; readonly SortedSet<int> ranking;", "")]
    [InlineData("readonly Dictionary<int, int> scores = []; readonly SortedSet<int> ranking = [];", "")]
    [InlineData("readonly SortedDictionary<int, int> scores; readonly SortedSet<int> ranking;", "scores = [];")]
    [InlineData("readonly SortedDictionary<int, int> scores; readonly SortedSet<int> ranking;", "this.scores = new(Comparer<int>.Create((a, b) => a - b));")]
    [InlineData("readonly SortedDictionary<int, int> scores = []; readonly SortedSet<int> ranking;", "", "this.scores[0] = 0;")]
    [InlineData("readonly SortedDictionary<int, int> scores; readonly SortedSet<int> ranking;", "scores = [];", "scores = new(Comparer<int>.Default);")]
    [InlineData("SortedDictionary<int, int> scores = []; readonly SortedSet<int> ranking; void Reset() => scores = new(Down); static readonly Comparer<int> Down = Comparer<int>.Create((a, b) => b - a);", "Reset();")]
    [InlineData("SortedDictionary<int, int> scores = null!; readonly SortedSet<int> ranking; void Reset() => scores = [];", "Reset();")]
    [InlineData("readonly SortedDictionary<int, int> scores = []; readonly SortedSet<int> ranking; class Note { public object? scores; }", "", "_ = new Note { scores = this };")]
    public void Import_SetIsRankedByALaterMember_HasItsOrder(string members, string made, string later = "")
    {
        LoneReplica replica = ReplicaOf($$"""
            {{members}}
            [Transient] readonly IEnumerable<int> view;
            public M() { {{made}} view = ranking = new(Comparer<int>.Create((a, b) => (scores[b], a).CompareTo((scores[a], b)))); {{later}} }
            [Command] public void Enter(byte player) { scores[player] = player; ranking.Add(player); }
            [Command] public void Check() { if (!view.SequenceEqual([2, 1])) throw new FormatException(); }
            """);
        replica.Apply("Enter", [1]);
        replica.Apply("Enter", [2]);

        replica.Restore();

        Assert.True(replica.Apply("Check", []).KeepsChanges);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("null!")]
    [InlineData("new()")]
    [InlineData("new()", "SortedDictionary")]
    public void Import_HelperOfTheConstructorMakesTheRanking_HasItsOrder(string initial, string scores = "readonly Dictionary")
    {
        LoneReplica replica = ReplicaOf($$"""
            {{scores}}<int, int> scores = [];
            SortedSet<int> ranking = {{initial}};
            public M() => Make();
            void Make() => ranking = new(new ByScore(scores));
            sealed class ByScore(IDictionary<int, int> scores) : IComparer<int>
            {
                public int Compare(int a, int b) => scores[b].CompareTo(scores[a]);
                public override bool Equals(object? other) => other is ByScore;
                public override int GetHashCode() => 0;
            }

            [Command] public void Enter(byte player) { scores[player] = player; ranking.Add(player); }
            [Command] public void Check() { if (!ranking.SequenceEqual([2, 1])) throw new FormatException(); }
            """);
        replica.Apply("Enter", [1]);
        replica.Apply("Enter", [2]);

        replica.Restore();

        Assert.True(replica.Apply("Check", []).KeepsChanges);
    }

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void Import_AppendedSetThatTheConstructorMakes_HasWhatWasWrittenOrElseWhatThatGives(bool isWritten)
    {
        const string Before = "[StateMachine] public partial class M { public int Z; /**/ }";
        MachineProbe old = MachineProbe.Of(Consumer.Of(Before).Load(), "M");
        MachineProbe probe = MachineProbe.Of(Consumer.Recorded(old.Contract.Text, Before.Replace("/**/", "public SortedSet<int> A; public M() => A = new([7]);", StringComparison.Ordinal)).Load(), "M");
        object changed = probe.Create();
        SetOf(changed).Add(8);

        object restored = probe.Import(isWritten ? probe.Export(changed) : old.Export(old.Create()));

        Assert.Equal(isWritten ? [7, 8] : [7], SetOf(restored));

        static SortedSet<int> SetOf(object machine) => (SortedSet<int>)machine.GetType().GetField("A")!.GetValue(machine)!;
    }

    [Fact]
    public void Apply_DictionaryWithAKeyThatIsNull_IsMalformed() => Assert.Equal(
        typeof(MemoryPack.MemoryPackSerializationException).ToString(),
        ReplicaOf("\n#pragma warning disable CS8714\n[Command] public void Take(Dictionary<int?, byte> all) { }").Apply("Take", [1, 0, 0, 0, 0, 5]).Code);

    private static LoneReplica ReplicaOf(string members) => new(MachineProbe.Of(Consumer.Of($"{Seat} [StateMachine] public sealed partial class M {{ {members} }}").Load(), "M"));
}
