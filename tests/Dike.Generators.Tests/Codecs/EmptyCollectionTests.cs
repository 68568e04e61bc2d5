using Dike.Generators.Tests.Consumers;

namespace Dike.Generators.Tests.Codecs;

/// <summary>These are equal by identity, so a record that holds an empty one equals a new one only while both are the one that all share.</summary>
public sealed class EmptyCollectionTests
{
    [Fact]
    public void Import_RecordWithEmptyCollections_StillEqualsANewOne()
    {
        string[] types =
        [
            "string[]", "int[]", "byte[]", "IReadOnlyList<string>", "IReadOnlyList<int>", "ImmutableArray<string>", "ImmutableArray<int>", "ImmutableArray<byte>", "ImmutableList<int>",
            "ImmutableHashSet<int>", "ImmutableSortedSet<int>", "ImmutableDictionary<int, int>", "ImmutableQueue<int>", "ImmutableStack<int>",
        ];
        MachineProbe probe = MachineProbe.Of(
            Consumer.Of($$"""
                using System.Collections.Immutable;
                public record Box<T>(T Content);
                [StateMachine] public partial class M
                {
                    {{string.Concat(types.Select((type, index) => $"Box<{type}> box{index} = new([]);"))}}
                    public bool[] AreEqual() => [{{string.Concat(types.Select((type, index) => $"box{index} == new Box<{type}>([]),"))}}];
                }
                """).Load(),
            "M");
        object running = probe.Create();

        object restored = probe.Import(probe.Export(running));

        Assert.All([running, restored], machine => Assert.Empty(types.Where((_, index) => !((bool[])machine.GetType().GetMethod("AreEqual")!.Invoke(machine, null)!)[index])));
    }
}
