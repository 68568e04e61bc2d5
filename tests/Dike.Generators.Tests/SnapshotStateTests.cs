using Dike.Generators.Tests.Consumers;
using MemoryPack;

namespace Dike.Generators.Tests;

/// <summary>Machines that export and import their state themselves: what they give is written at once and by its type, and nothing else of them is state.</summary>
public sealed class SnapshotStateTests
{
    /// <summary>Each machine is filled with two words, and shows after a restore what it showed before.</summary>
    [SampledTheory]
    [InlineData("ISnapshotState<Words>", "public Words Export() => new(words, words.Count); public void Import(Words w) => words = w.All;", "public sealed record Words(List<string> All, int Count);")]
    [InlineData("ISnapshotState<M.Words>", "Words ISnapshotState<Words>.Export() => new() { All = words }; void ISnapshotState<Words>.Import(Words w) => words = w.All; private struct Words { public List<string> All; }")]
    [InlineData("ISnapshotState<(int Count, string[] All)>", "public (int Count, string[] All) Export() => (words.Count, [.. words]); public void Import((int Count, string[] All) w) => words = [.. w.All.Take(w.Count)];")]
    [InlineData("ISnapshotState<List<string>>", "public List<string> Export() => words; public void Import(List<string> w) => words = w;")]
    [InlineData("ISnapshotState<Dictionary<string, int>>", "public Dictionary<string, int> Export() => words.Index().ToDictionary(w => w.Item, w => w.Index); public void Import(Dictionary<string, int> w) => words = [.. w.OrderBy(x => x.Value).Select(x => x.Key)];")]
    [InlineData("ISnapshotState<string?>", "public string? Export() => words.Count == 0 ? null : string.Join(' ', words); public void Import(string? w) => words = w is null ? [] : [.. w.Split(' ')];")]
    [InlineData("ISnapshotState<int?>", "public int? Export() => words.Count == 0 ? null : words.Count; public void Import(int? w) => words = w is null ? [] : [\"b\", \"a\"];")]
    [InlineData("ISnapshotState<Box<Box<string[]>>>", "public Box<Box<string[]>> Export() => new(new([.. words])); public void Import(Box<Box<string[]>> b) => words = [.. b.Value.Value];", "public readonly record struct Box<T>(T Value);")]
    [InlineData("IMine", "public Link? Export() => words.Aggregate((Link?)null, (link, word) => new(word, link)); public void Import(Link? l) { for (; l is not null; l = l.Next) words.Insert(0, l.Word); }", "public sealed record Link(string Word, Link? Next); public interface IMine : ISnapshotState<Link?>;")]
    public void Import_WhatExportGave_TheMachineIsAsItWas(string implemented, string members, string beside = "")
    {
        MachineProbe probe = ProbeOf(implemented, members, beside);
        object machine = probe.Create();
        Assert.Equal("restored ", Show(probe.Import(probe.Export(machine))));
        Put(machine, "b");
        Put(machine, "a");

        object restored = probe.Import(probe.Export(machine));

        Assert.Equal("restored b a", Show(restored));
        Assert.Equal(probe.Export(machine), probe.Export(restored));
        Assert.True(probe.Contract.HasOwnSnapshot);
        Assert.StartsWith("ISnapshotState<", probe.Contract.StateShape, StringComparison.Ordinal);
    }

    [Fact]
    public void Export_TheMachinesOwnCollection_IsWrittenAtOnceAndReadAnew()
    {
        MachineProbe probe = ProbeOf("ISnapshotState<List<string>>", "public List<string> Export() => words; public void Import(List<string> w) => words = w;");
        object machine = probe.Create();
        Put(machine, "a");
        byte[] before = probe.Export(machine);

        Put(machine, "b");
        object first = probe.Import(before);
        object second = probe.Import(before);
        Put(first, "c");

        Assert.Equal(["restored a c", "restored a"], [Show(first), Show(second)]);
    }

    [Fact]
    public void Export_NullWhereTheTypeExcludesIt_RefusedByName()
    {
        MachineProbe probe = ProbeOf("ISnapshotState<string>", "public string Export() => null!; public void Import(string w) => words = [w];");

        MemoryPackSerializationException thrown = Assert.Throws<MemoryPackSerializationException>(() => probe.Export(probe.Create()));
        Assert.Contains("The snapshot of 'M' is null", thrown.Message, StringComparison.Ordinal);
        Assert.Throws<MemoryPackSerializationException>(() => probe.Import([2, 255, 255, 255, 255]));
    }

    /// <summary>A class that begins to export itself has other bytes than before: they must not be taken for one another.</summary>
    [Fact]
    public void Import_StateMadeOfMembers_RefusedByFormat()
    {
        MachineProbe probe = ProbeOf("ISnapshotState<List<string>>", "public List<string> Export() => words; public void Import(List<string> w) => words = w;");
        byte[] bytes = probe.Export(probe.Create());
        Assert.Equal([2, 0, 0, 0, 0], bytes);
        bytes[0] = 1;

        Assert.Contains("no state of 'M' in format 2", Assert.Throws<MemoryPackSerializationException>(() => probe.Import(bytes)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Generate_FieldsThatAreNoData_AreNoState()
    {
        MachineProbe probe = MachineProbe.Of(
            Consumer.Of("""
                [StateMachine(Scope = StateScope.Partition)]
                public sealed partial class Scheduler : ISnapshotState<SortedSet<(long Due, string Name)>>
                {
                    private readonly PriorityQueue<string, long> due = new();
                    private readonly Func<string, string> trim = name => name.Trim();
                    private event Action? Changed;

                    [Command] public void Add(string name, long at) { due.Enqueue(trim(name), at); Changed?.Invoke(); }

                    public SortedSet<(long Due, string Name)> Export() => [.. due.UnorderedItems.Select(item => (item.Priority, item.Element))];

                    public void Import(SortedSet<(long Due, string Name)> snapshot) { foreach ((long at, string name) in snapshot) due.Enqueue(name, at); }
                }
                """).Load(),
            "Scheduler");

        object machine = probe.Create();
        machine.GetType().GetMethod("Add")!.Invoke(machine, [" b ", 2L]);
        machine.GetType().GetMethod("Add")!.Invoke(machine, ["a", 1L]);

        Assert.Equal(probe.Export(machine), probe.Export(probe.Import(probe.Export(machine))));
        Assert.Equal("ISnapshotState<System.Collections.Generic.SortedSet<System.ValueTuple<long, string>>>", probe.Contract.StateShape);
        Assert.Equal(StateScope.Partition, probe.Contract.Scope);
    }

    /// <summary>The example that users copy, as it stands on its page.</summary>
    [Fact]
    public void Generate_ExampleOfTheDocs_ComesBackFromItsSnapshot()
    {
        MachineProbe probe = MachineProbe.Of(Consumer.Of(DocsPage.ExampleWith("ISnapshotState<Transcript")).Load(), "Transcript");
        object transcript = probe.Create();
        transcript.GetType().GetMethod("Append")!.Invoke(transcript, ["hello"]);

        object restored = probe.Import(probe.Export(transcript));

        Assert.Equal("Snapshot { Text = hello }", restored.GetType().GetMethod("Export")!.Invoke(restored, null)!.ToString());
    }

    [Fact]
    public void Generate_TicketsInTheSnapshot_CanBeCompletedByLaterCommands()
    {
        MachineProbe probe = ProbeOf(
            "ISnapshotState<Deferred<Guid>[]>",
            "private List<Deferred<Guid>> waiting = []; public Deferred<Guid>[] Export() => [.. waiting]; public void Import(Deferred<Guid>[] w) => waiting = [.. w];");

        Assert.Equal(typeof(Guid), Assert.Single(probe.Contract.Deferred).Type);
    }

    private static MachineProbe ProbeOf(string implemented, string members, string beside = "") => MachineProbe.Of(
        Consumer.Of($$"""
            {{beside}}

            [StateMachine]
            public sealed partial class M : {{implemented}}
            {
                private List<string> words = [];
                private string restored = "";

                [Command] public void Put(string word) => words.Add(word);

                [Query] public string Show() => restored + string.Join(' ', words);

                {{members}}

                partial void OnRestored() => restored = words.Count < 10 ? "restored " : "";
            }
            """).Load(),
        "M");

    private static void Put(object machine, string word) => machine.GetType().GetMethod("Put")!.Invoke(machine, [word]);

    private static string Show(object machine) => (string)machine.GetType().GetMethod("Show")!.Invoke(machine, null)!;
}
