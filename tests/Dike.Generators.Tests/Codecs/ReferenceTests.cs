using System.Reflection;
using Dike.Generators.Tests.Consumers;
using MemoryPack;

namespace Dike.Generators.Tests.Codecs;

/// <summary>
/// MemoryPack numbers objects that refer to each other (<c>GenerateType.CircularReference</c>) in the order in which they are written. In a dictionary or set that order follows
/// history, and no number of it may come into the bytes.
/// </summary>
public sealed class ReferenceTests
{
    /// <summary>A type as MemoryPack's generator makes it, in short.</summary>
    private const string Node = """
        using MemoryPack;

        [MemoryPackable(GenerateType.CircularReference)]
        public sealed partial class Node : IMemoryPackable<Node>
        {
            public int Value;
            public Node? Next;

            public static void RegisterFormatter() { }

            public static void Serialize<T>(ref MemoryPackWriter<T> writer, scoped ref Node? value)
                where T : System.Buffers.IBufferWriter<byte>
            {
                if (value is null) { writer.WriteNullObjectHeader(); return; }
                (bool isKnown, uint id) = writer.OptionalState.GetOrAddReference(value);
                if (isKnown) { writer.WriteObjectReferenceId(id); return; }
                writer.WriteObjectHeader(2);
                writer.WriteVarInt(id);
                writer.WriteUnmanaged(value.Value);
                writer.WritePackable(value.Next);
            }

            public static void Deserialize(ref MemoryPackReader reader, scoped ref Node? value)
            {
                if (!reader.TryReadObjectHeader(out byte count)) { value = null; return; }
                uint id = reader.ReadVarIntUInt32();
                if (count == MemoryPackCode.ReferenceId) { value = (Node)reader.OptionalState.GetObjectReference(id); return; }
                value = new Node();
                reader.OptionalState.AddObjectReference(id, value);
                value.Value = reader.ReadUnmanaged<int>();
                value.Next = reader.ReadPackable<Node>();
            }
        }
        """;

    private const string Graph = """
        [StateMachine]
        public sealed partial class Graph
        {
            private readonly Dictionary<string, Node> nodes = [];
            private readonly Dictionary<int, Dictionary<string, Node?>> nested = [];

            [Command]
            public void Add(string name)
            {
                nodes[name] = new Node { Value = name[0] };
                nested[name[0]] = new() { ["x"] = nodes[name], ["none"] = null };
            }

            [Command] public void Link(string from, string to) => nodes[from].Next = nodes[to];

            [Query] public int Behind(string name) => nodes[name].Next!.Value;

            [Query] public bool IsOne(string from, string to) => ReferenceEquals(nodes[from].Next, nodes[to]) && ReferenceEquals(nested[to[0]]["x"], nodes[to]);
        }
        """;

    private static readonly Assembly Assembly = Consumer.Of(Node, Graph).Load();

    [Fact]
    public void Export_ObjectsThatReferToEachOtherAsValues_SameBytesWhateverTheHistory()
    {
        MachineProbe probe = MachineProbe.Of(Assembly, "Graph");
        byte[] expected = probe.Export(Filled(probe, "a", "b", "c"));

        Assert.Equal(expected, probe.Export(Filled(probe, "c", "a", "b")));
        Assert.Equal(expected, probe.Export(Filled(probe, "b", "c", "a")));
        Assert.Equal(expected, probe.Export(probe.Import(expected)));
    }

    [Fact]
    public void Import_ObjectsThatReferToEachOther_AreTheSameObjectsAgain()
    {
        MachineProbe probe = MachineProbe.Of(Assembly, "Graph");

        object restored = probe.Import(probe.Export(Filled(probe, "b", "a", "c")));

        Assert.Equal((int)'b', Call(restored, "Behind", "a"));
        Assert.Equal(true, Call(restored, "IsOne", "a", "b"));
        Assert.Equal(true, Call(restored, "IsOne", "c", "a"));
    }

    [Fact]
    public void Import_SuchObjectsAsKeysOfAnOrderedDictionary_AreTheSameObjectsAgain()
    {
        const string Line = """
            [StateMachine]
            public sealed partial class Line
            {
                private readonly OrderedDictionary<Node, Node> all = [];
                [Command] public void Add() { Node a = new() { Value = 2 }, b = new() { Value = 1, Next = a }; (all[a], all[b]) = (b, a); }
                [Query] public bool IsWhole() => all.GetAt(0) is { Key.Value: 2 } first && all[first.Value] == first.Key && first.Value.Next == first.Key;
            }
            """;
        MachineProbe probe = MachineProbe.Of(Consumer.Of(Node, Line).Load(), "Line");
        object machine = probe.Create();
        Call(machine, "Add");

        Assert.Equal(true, Call(probe.Import(probe.Export(machine)), "IsWhole"));
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("HashSet<Node> held = []; [Command] public void Add() => held.Add(new());")]
    [InlineData("Dictionary<Node, int> held = []; [Command] public void Add() => held.Add(new(), 1);")]
    [InlineData("HashSet<(int, Node?[])> held = []; [Command] public void Add() => held.Add((1, [null, new()]));")]
    public void Export_SuchObjectsWhereNothingOrdersThem_Refused(string members)
    {
        MachineProbe probe = MachineProbe.Of(Consumer.Of(Node, $"[StateMachine] public sealed partial class Holder {{ private readonly {members} }}").Load(), "Holder");
        object machine = probe.Create();
        Assert.NotEmpty(probe.Export(machine));
        Call(machine, "Add");

        MemoryPackSerializationException refused = Assert.Throws<MemoryPackSerializationException>(() => probe.Export(machine));
        Assert.Contains("objects that refer to each other", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Export_SuchObjectsUnderKeysOfOneContent_Refused()
    {
        MachineProbe probe = MachineProbe.Of(
            Consumer.Of(Node, "[StateMachine] public sealed partial class Holder { private readonly Dictionary<byte[], Node> held = []; [Command] public void Add() => held.Add([1], new()); }").Load(), "Holder");
        object machine = probe.Create();
        Call(machine, "Add");
        Assert.NotEmpty(probe.Export(machine));
        Call(machine, "Add");

        Assert.Contains("have the same content", Assert.Throws<MemoryPackSerializationException>(() => probe.Export(machine)).Message, StringComparison.Ordinal);
    }

    private static object Filled(MachineProbe probe, params string[] names)
    {
        object machine = probe.Create();
        Array.ForEach(names, name => Call(machine, "Add", name));
        Call(machine, "Link", "a", "b");
        Call(machine, "Link", "c", "a");
        Call(machine, "Link", "b", "c");
        return machine;
    }

    private static object? Call(object machine, string method, params object[] arguments) => machine.GetType().GetMethod(method)!.Invoke(machine, arguments);
}
