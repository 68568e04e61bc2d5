using System.Collections;
using Dike.Generators.Tests.Consumers;
using Dike.Wire;
using MemoryPack;

namespace Dike.Generators.Tests.Codecs;

/// <summary>Dictionaries with positions: a command may go by them, so each replica must have the same.</summary>
public sealed class OrderedCollectionTests
{
    [SampledTheory(IsSlow = true)]
    [InlineData("readonly OrderedDictionary<int, int> all = [];", "all")]
    [InlineData("OrderedDictionary<int, int> all = [];", "all")]
    [InlineData("readonly List<OrderedDictionary<int, int>> all = [[]];", "all[0]")]
    [InlineData("sealed class Line { public OrderedDictionary<int, int> All { get; } = []; } readonly Line line = new();", "line.All")]
    public void Apply_OrderedDictionaryThroughRestoresAndUndos_HasTheOrderOfOneThatNeverStopped(string member, string all)
    {
        var replica = new LoneReplica(ProbeOf($$"""
            {{member}}
            [Command] public void Put(byte key) => {{all}}[key] = 0;
            [Command] public void Front(byte key) { {{all}}.Remove(key); {{all}}.Insert(0, key, 0); }
            [Command] public void Fail(byte key) { Front(key); throw new FormatException(); }
            [Command] public byte[] Keys() => [.. {{all}}.Keys.Select(key => (byte)key)];
            """));
        var expected = new List<byte>();
        var random = new Random(1);
        for (int step = 0; step < 200; step++)
        {
            (string command, byte key) = (random.Next(4) switch { 0 => "Front", 1 => "Fail", _ => "Put" }, (byte)random.Next(40));
            Assert.Equal(command == "Fail" ? CallStatus.Failed : CallStatus.Done, replica.Apply(command, [key]).Status);
            expected = command switch { "Front" => [key, .. expected.Except([key])], "Put" => [.. expected.Union([key])], _ => expected };
            if (step % 7 == 0)
            {
                replica.Restore();
            }

            Assert.Equal(expected, replica.Apply("Keys", []).Value[sizeof(int)..].ToArray());
        }
    }

    [Theory]
    [InlineData("OrderedDictionary")]
    [InlineData("SortedList")]
    public void Import_KeyTwice_Refused(string type)
    {
        MachineProbe probe = ProbeOf($"readonly {type}<byte, byte> all = [];");
        Assert.NotNull(probe.Import([1, 2, 0, 0, 0, 7, 1, 8, 1]));

        Assert.Throws<MemoryPackSerializationException>(() => probe.Import([1, 2, 0, 0, 0, 7, 1, 7, 1]));
    }

    /// <summary>A list compares its own keys with the new one, in this order. Keys from 256 on are written out of order.</summary>
    [Fact]
    public void Import_SortedList_IsFilledFromItsStartSoThatNothingIsMoved()
    {
        MachineProbe probe = ProbeOf("""
            public readonly SortedList<int, int> All;
            [Transient] public int Overtaken;
            public M() => All = new(Comparer<int>.Create((a, b) => { Overtaken += All!.Count > 0 && a > b ? 1 : 0; return a - b; }));
            """);
        object machine = probe.Create();
        for (int key = 0; key < 600; key += 3)
        {
            ListOf(machine).Add(key, 0);
        }

        object restored = probe.Import(probe.Export(machine));

        Assert.Equal(ListOf(machine).Keys, ListOf(restored).Keys);
        Assert.Equal(0, restored.GetType().GetField("Overtaken")!.GetValue(restored));

        static IDictionary ListOf(object machine) => (IDictionary)machine.GetType().GetField("All")!.GetValue(machine)!;
    }

    private static MachineProbe ProbeOf(string members) => MachineProbe.Of(Consumer.Of($"[StateMachine] public sealed partial class M {{ {members} }}").Load(), "M");
}
