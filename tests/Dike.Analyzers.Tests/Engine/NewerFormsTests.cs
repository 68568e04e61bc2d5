using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Engine;

/// <summary>To write something in the way of a newer C# or .NET changes no verdict.</summary>
public sealed class NewerFormsTests
{
    [SampledTheory]
    [InlineData("DIKE0052", "readonly Dictionary<int, Lane> all = []; [Query] public int A() => all[1].Take();", "public record struct Lane(Queue<int> Items) { public int Take() => Items.Dequeue(); }")]
    [InlineData("DIKE0052", "[Query] public int A() { var w = new Cursor(slots); w.Put(1); return 0; }", "ref struct Cursor { Span<int> all; int at; public Cursor(Span<int> s) { all = s; } public void Put(int n) => all[at++] = n; }")]
    [InlineData("DIKE0052", "readonly List<(int, List<int>)> all = []; [Query] public int A() { foreach (var one in all) one.Tidy(); return 0; }", "static class E { extension((int, List<int>) p) { public void Tidy() => p.Item2.Sort(); } }")]
    [InlineData("DIKE0052", "[Query] public bool A(string s) => tags.GetAlternateLookup<ReadOnlySpan<char>>().Add(s);", "")]
    [InlineData("DIKE0052", "[Query] public int A(string s) { if (stock.TryGetAlternateLookup<ReadOnlySpan<char>>(out var by)) by[s] = 1; return 0; }", "")]
    [InlineData("DIKE0052", "[Query] public int A() { E.Grow(numbers, 1); return 0; }", "static class E { extension(List<int> all) { public void Grow(int n) => all.Add(n); } }")]
    [InlineData("DIKE0052", "[Query] public int A() { E.Grow(1, numbers); return 0; }", "static class E { extension(int n) { public void Grow(List<int> all) => all.Add(n); } }")]
    [InlineData("DIKE0052", "[Query] public int A() { E.Same(numbers, out var it); it.Add(1); return 0; }", "static class E { extension(List<int> all) { public void Same(out List<int> it) => it = all; } }")]
    [InlineData("DIKE0052", "[Query] public bool A() => numbers is { Grown: 1 };", "static class E { extension(List<int> all) { public int Grown { get { all.Add(1); return 1; } } } }")]
    [InlineData("DIKE0052", "[Query] public int A() => ~numbers;", "static class E { extension(List<int>) { public static int operator ~(List<int> all) { all.Add(1); return 1; } } }")]
    [InlineData("DIKE0052", "[Query] public int A() { var all = numbers; all += 1; return 0; }", "static class E { extension(List<int>) { public static List<int> operator +(List<int> all, int n) { all.Add(n); return all; } } }")]
    [InlineData("DIKE0052", "[Query] public int A() { var sum = new Sum(); sum += numbers; return 0; }", "sealed class Sum { public void operator +=(List<int> all) => all.Clear(); }")]
    [InlineData("DIKE0052", "readonly byte[] text = new byte[8]; [Query] public bool A() => System.Text.Encoding.UTF8.TryGetBytes(\"a\", text, out _);", "")]
    [InlineData("DIKE0051", "readonly byte[] id = [1]; [Command] public Reply A() => Reply.Done.Then(r => Console.WriteLine(id.Hex));", "static class E { extension(byte[] all) { public string Hex => Convert.ToHexString(all); } }")]
    [InlineData("DIKE0051", "internal int N; [Command] public Reply A() => Reply.Done.Then(r => Console.WriteLine(this.Twice));", "static class E { extension(M m) { public int Twice => 2 * m.N; } }")]
    [InlineData("DIKE0037", "[Command] public int A() => S.Next;", "static class S { public static int Next { get => ++field; } = 3; }")]
    [InlineData("DIKE0053", "[Command] public Reply A() { var all = new System.Collections.ObjectModel.ReadOnlySet<string>(tags); return Reply.Done.Then(r => Console.WriteLine(all.Count)); }", "")]
    [InlineData("DIKE0003", "public partial Guid Id { get; set; } public partial Guid Id { get => field; set; } = Guid.NewGuid();", "")]
    public async Task Fault_IsFlagged(string id, string members, string types)
    {
        string[] said = [.. (await SaidAsync(members, types)).Select(one => one.Id)];
        Assert.True(said.Contains(id), $"{members}: {string.Join(", ", said)}");
    }

    [SampledTheory]
    [InlineData("readonly Dictionary<int, Lane> all = []; [Query] public int A() => all[1].Next();", "public record struct Lane(List<int> Items, int At) { public int Next() { Items = [.. Items]; return At++; } }")]
    [InlineData("[Query] public bool A(string s) => stock.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(s, out _);", "")]
    [InlineData("long last; [Command] public string A() => (++last).Id + numbers.Count.Text(1);", "static class E { extension(long n) { public string Id => $\"o{n}\"; } extension(int n) { public string Text(int of) => $\"{n}/{of}\"; } }")]
    [InlineData("[Command] public long A(CommandContext c) => c.Time.UtcDateTime.Unix;", "static class E { extension(DateTime time) { public long Unix => new DateTimeOffset(time).ToUnixTimeSeconds(); } }")]
    [InlineData("R held = new(); [Command] public Reply A() { R now = held; return Reply.Done.Then(r => Console.WriteLine(now.Id)); }", "public sealed record R { public string Id { get => field ?? \"\"; init; } }")]
    [InlineData("public string Name { get => field ?? \"\"; } = \"a\"; [Command] public Reply A() => Reply.Done.Then(r => Console.WriteLine(Name));", "")]
    [InlineData("[Command] public int A() => S.Twice;", "static class S { public static int Twice { get => 2 * field; } = 3; }")]
    [InlineData("static readonly R None = new(); R held = None; [Command] public void A() => held = None;", "public sealed record R { public string Id { get => field ?? \"\"; } }")]
    [InlineData("[Command] public string[] A() => [.. numbers.CountBy(n => n).OrderBy(pair => pair.Key).Select(pair => $\"{pair.Value}\")];", "")]
    [InlineData("[Command] public string A() { string all = \"\"; foreach (var (_, n) in numbers.CountBy(n => n)) all += $\"{n}\"; foreach (var pair in numbers.CountBy(n => n)) all += $\"{pair.Value}\"; return all; }", "")]
    [InlineData("[Command] public string[] A() => [.. Enumerable.Sequence(1, 9, 2).Select(n => $\"{n}\")];", "")]
    [InlineData("Lane lane; [Query] public int A() { Lane copy = lane.Clone(); return copy.Add(); }",
        "public struct Lane { public List<int> Items; public int Add() { Items.Add(1); return 1; } public Lane Clone() { Lane copy = this; copy.Items = [.. Items]; return copy; } }")]
    public async Task RightCode_IsQuiet(string members, string types) => Assert.Empty(await SaidAsync(members, types));

    private static async Task<IEnumerable<Diagnostic>> SaidAsync(string members, string types) => await AnalyzerRun.DiagnosticsAsync($$"""
        using System;
        using System.Collections.Generic;
        using System.Linq;
        using Dike;

        [StateMachine]
        public sealed partial class M
        {
            private readonly int[] slots = new int[4];
            private readonly List<int> numbers = [];
            private readonly HashSet<string> tags = [];
            private readonly Dictionary<string, int> stock = [];
            {{members}}
        }

        {{types}}
        """);
}
