using Dike.Generators.Tests.Consumers;
using Dike.Node.Replicated;

namespace Dike.Generators.Tests;

/// <summary>What is in two places of a state comes back as two things, so no command may leave it there: a replica that never stopped must not differ from a restored one.</summary>
public sealed class SharingTests
{
    private const string Types = """
        public sealed class Order { public bool Paid; public List<int> Lines { get; } = []; }
        public sealed record Holder(List<int>? Items);
        public sealed record Fixed(int X, ImmutableArray<string> Names);
        public record struct Pair(Order? Order);
        [MemoryPack.MemoryPackable, MemoryPack.MemoryPackUnion(0, typeof(Cart))] public interface IPart;
        public sealed record Cart(Order Order) : IPart;

        [MemoryPack.MemoryPackable]
        public sealed class Packed : MemoryPack.IMemoryPackable<Packed>
        {
            public int X;
            public static void RegisterFormatter() { }
            public static void Serialize<T>(ref MemoryPack.MemoryPackWriter<T> writer, scoped ref Packed? value) where T : System.Buffers.IBufferWriter<byte> => writer.WriteUnmanaged(value!.X);
            public static void Deserialize(ref MemoryPack.MemoryPackReader reader, scoped ref Packed? value) => value = new() { X = reader.ReadUnmanaged<int>() };
        }
        """;

    [SampledTheory]
    [InlineData("Dictionary<int, Order> a = []; Queue<Order> b = [];", "b.Enqueue(a[1] = new())", "a[1].Paid = true", "Order")]
    [InlineData("List<int> a = [], b = [];", "a = b", "a.Add(1)", "List<int>")]
    [InlineData("Holder a = new([]), b = new([]);", "a = b", "a.Items!.Add(1)", "List<int>")]
    [InlineData("Order a = new(); List<int> b = [];", "b = a.Lines", "b.Add(1)", "List<int>")]
    [InlineData("Order a = new(); (int, Pair?) b;", "b = (1, new Pair(a))", "a.Paid = true", "Order")]
    [InlineData("ImmutableList<Order> a = [new()];", "a = a.AddRange(a)", "a[0].Paid = true", "Order")]
    [InlineData("List<int> b = []; IReadOnlyList<int> a = [];", "a = b", "b.Add(1)", "List<int>")]
    [InlineData("Pair[] a = [default], b = [];", "b = a", "a[0].Order = new()", "Pair[]")]
    [InlineData("Order a = new(); IPart? b;", "b = new Cart(a)", "a.Paid = true", "Order")]
    [InlineData("Packed a = new(), b = new();", "b = a", "a.X++", "Packed")]
    [InlineData("class Node { public Node? Left, Right; public int X; } Node a = new();", "a.Left = a.Right = new()", "(a.Left ?? a).X++", "M.Node")]
    public void Apply_CommandLeavesWhatCanChangeInTwoPlaces_FailsWithoutATrace(string members, string share, string change, string type)
    {
        Twins twins = new(members, share, change);
        twins.Apply("Pass");
        string before = twins.Live.State();

        StoredResult shared = twins.Apply("Share");
        string after = twins.Live.State();
        twins.Apply("Change");

        Assert.False(shared.KeepsChanges);
        Assert.Contains($"{type} in two places", shared.LocalMessage, StringComparison.Ordinal);
        Assert.Contains("by a key", shared.LocalMessage, StringComparison.Ordinal);
        Assert.Equal(before, after);
    }

    [SampledTheory]
    [InlineData("readonly Dictionary<int, byte[]> a = []; readonly List<byte[]> b = [];", "b.Add(a[1] = [1])", "a[1][0]++")]
    [InlineData("double[] a = [1], b = [];", "b = a", "a[0]++")]
    [InlineData("Memory<byte> a, b;", "a = new byte[3]; b = a[1..]", "a.Span[1]++")]
    [InlineData("byte[] a = [1, 2]; ReadOnlyMemory<byte> b;", "b = a.AsMemory(1)", "a[1]++")]
    [InlineData("List<int> a = []; IReadOnlyList<int> b = [];", "b = a.AsReadOnly()", "a.Add(1)")]
    [InlineData("byte[] a, b; public M() => a = b = [1];", "", "a[0]++")]
    [InlineData("byte[] a = [1], b = []; [Transient] byte[] c = []; partial void OnRestored() => c = b;", "c = b = a", "c[0]++")]
    public void Apply_CommandLeavesAnArrayInTwoPlaces_EachHasItsOwnFromThenOn(string members, string share, string change)
    {
        Twins twins = new(members, share, change);

        Assert.True(twins.Apply("Share").KeepsChanges);
        string shared = twins.Live.State();
        Assert.True(twins.Apply("Change").KeepsChanges);
        string changed = twins.Live.State();
        twins.Apply("Fail");

        Assert.NotEqual(shared, changed);
        Assert.Equal(changed, twins.Live.State());
    }

    [SampledTheory]
    [InlineData("List<Fixed> a = [], b = [];", "a.Add(new(1, [\"x\"])); b.Add(a[0])")]
    [InlineData("List<Holder> a = [];", "a.Add(new(null)); a.Add(a[0])")]
    [InlineData("Order[] a = [], b = []; byte[] c = [], d = [];", "a = b; c = d")]
    [InlineData("IReadOnlyList<int> a = [1], b = []; int[] c = [];", "b = c")]
    [InlineData("Order a = new(); [Transient] public Order? B;", "B = a")]
    public void Apply_CommandSharesWhatCannotChange_KeepsItsMachine(string members, string share)
    {
        Twins twins = new(members, share, "");
        twins.Apply("Pass");
        object? machine = twins.Live.AppliedRing.States.Find("key");

        Assert.True(twins.Apply("Share").KeepsChanges);
        Assert.Same(machine, twins.Live.AppliedRing.States.Find("key"));
    }

    [Fact]
    public void Apply_ConstructorSharesAList_FailsUntilACommandPartsThem()
    {
        Twins twins = new("List<int> a, b; public M() => a = b = [];", "b = []", "a.Add(1)");

        StoredResult first = twins.Apply("Change");
        twins.Apply("Change");

        Assert.Contains("List<int> in two places", first.LocalMessage, StringComparison.Ordinal);
        Assert.Equal("", twins.Live.State());
        Assert.True(twins.Apply("Share").KeepsChanges);
    }

    /// <summary>Only the replica that never stopped still holds the static object when it comes the second time.</summary>
    [SlowFact]
    public void Apply_TwoCommandsStoreOneStaticObject_ComesToWhatARestoredReplicaDoes()
    {
        Twins twins = new("static readonly Order None = new(); readonly List<Order> a = [];", "a.Add(None)", "");

        Assert.All([twins.Apply("Share"), twins.Apply("Share"), twins.Apply("Share")], result => Assert.True(result.KeepsChanges));
    }

    [Fact]
    public void Apply_ArraysAreSharedInAStateThatCannotBeImported_FailsWithoutATrace()
    {
        Twins twins = new("byte[] a = [1], b = []; partial void OnRestored() { if (b.Length > 0) throw new FormatException(\"no\"); }", "b = a", "");
        twins.Apply("Pass");
        string before = twins.Live.State();

        Assert.False(twins.Apply("Share").KeepsChanges);
        Assert.Equal(before, twins.Live.State());
    }

    [Fact]
    public void Apply_MachineExportsItself_MayShareWhatItLikes()
    {
        var replica = new LoneReplica(Probe("""
            [StateMachine]
            public partial class M : ISnapshotState<(Order, Order)>
            {
                private Order a = new();
                [Command] public void Pay() => a.Paid = true;
                public (Order, Order) Export() => (a, a);
                public void Import((Order, Order) snapshot) => a = snapshot.Item1;
            }
            """));

        Assert.True(replica.Apply("Pay", []).KeepsChanges);
    }

    private static MachineProbe Probe(string machine) => MachineProbe.Of(Consumer.Of(Types, machine).Load(), "M");

    /// <summary>A replica that never stops, and one that is restored behind each command.</summary>
    private sealed class Twins
    {
        private readonly LoneReplica _restored;

        public Twins(string members, string share, string change)
        {
            MachineProbe probe = Probe($$"""
                [StateMachine]
                public partial class M
                {
                    {{members}}
                    [Command] public void Pass() { }
                    [Command] public Reply Fail() => Reply.Reject("no");
                    [Command] public void Share() { {{share}}; }
                    [Command] public void Change() { {{change}}; }
                }
                """);
            (Live, _restored) = (new(probe), new(probe));
        }

        public LoneReplica Live { get; }

        public StoredResult Apply(string command)
        {
            (StoredResult result, StoredResult other) = (Live.Apply(command, []), _restored.Apply(command, []));
            Assert.Equal((other.Status, other.LocalMessage, _restored.State()), (result.Status, result.LocalMessage, Live.State()));
            if (_restored.State().Length > 0)
            {
                _restored.Restore();
            }

            return result;
        }
    }
}
