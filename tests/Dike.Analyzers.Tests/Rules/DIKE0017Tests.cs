using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0017Tests
{
    private const string State = "private readonly Dictionary<int, HashSet<string>> rooms = []; private readonly List<SortedSet<string>> lists = []; ";

    [SampledTheory]
    [InlineData("[Command] public void A() => rooms[1] = {|DIKE0017:new(StringComparer.OrdinalIgnoreCase)|};")]
    [InlineData("readonly List<OrderedDictionary<string, int>> all = []; [Command] public void A() => all.Add({|DIKE0017:new(StringComparer.OrdinalIgnoreCase)|});")]
    [InlineData("readonly List<SortedList<string, int>> all = []; [Command] public void A() => all.Add({|DIKE0017:{|DIKE0032:new()|}|});")]
    [InlineData("[Command] public void A() => lists.Add({|DIKE0017:{|DIKE0032:new SortedSet<string>()|}|});")]
    [InlineData("[Command] public void A() { var names = {|DIKE0017:new HashSet<string>(StringComparer.OrdinalIgnoreCase)|}; rooms.Add(1, names); }")]
    [InlineData("[Command] public void A() { if (!rooms.TryGetValue(1, out var names)) rooms[1] = names = {|DIKE0017:new(StringComparer.OrdinalIgnoreCase)|}; }")]
    [InlineData("private Hall hall = new(); public sealed class Hall { public HashSet<string> Names { get; set; } = {|DIKE0017:new(StringComparer.OrdinalIgnoreCase)|}; }")]
    [InlineData("private Hall hall = new(1); public sealed record Hall(int Id) { public HashSet<string> Names { get; private set; } = {|DIKE0017:new(StringComparer.OrdinalIgnoreCase)|}; }")]
    [InlineData("private SortedSet<int> top = {|DIKE0017:new(Comparer<int>.Create((a, b) => b - a))|};")]
    [InlineData("class Down : IComparer<int> { public int Compare(int a, int b) => b - a; } private SortedSet<int> Top { get; set; } public Auction() => Top = {|DIKE0017:new(new Down())|};")]
    [InlineData("[Command] public void A(string[] names) => rooms[1] = {|DIKE0017:names.ToHashSet(StringComparer.OrdinalIgnoreCase)|};")]
    [InlineData("readonly List<Dictionary<string, int>> all = []; [Command] public void A(string[] names) => all.Add({|DIKE0017:names.ToDictionary(name => name, _ => 0, StringComparer.OrdinalIgnoreCase)|});")]
    [InlineData("readonly List<ImmutableHashSet<string>> all = []; [Command] public void A() => all.Add({|DIKE0017:ImmutableHashSet.Create<string>(StringComparer.OrdinalIgnoreCase)|});")]
    [InlineData("readonly List<ImmutableDictionary<int, string>> all = []; [Command] public void A() => all.Add({|DIKE0017:ImmutableDictionary.Create<int, string>(null, StringComparer.OrdinalIgnoreCase)|});")]
    public Task StoredWithAnotherComparer_IsReported(string members) => Verify.MachineAsync(State + members);

    [SampledTheory]
    [InlineData("private readonly HashSet<string> top = new(StringComparer.OrdinalIgnoreCase);")]
    [InlineData("[Command] public void A() { rooms[1] = new(); rooms[2] = new(StringComparer.Ordinal); lists.Add(new(StringComparer.Ordinal)); }")]
    [InlineData("[Command] public int A(string[] names) { var seen = new HashSet<string>(names, StringComparer.OrdinalIgnoreCase); return seen.Count; }")]
    [InlineData("[Command] public void A(string[] names) => rooms[1] = new HashSet<string>(new HashSet<string>(names, StringComparer.OrdinalIgnoreCase));")]
    [InlineData("[Command] public void A() => rooms[1] = new(rooms[2].Comparer);")]
    [InlineData("private Hall hall = new(); public sealed class Hall { public HashSet<string> Names { get; } = new(StringComparer.OrdinalIgnoreCase); }")]
    [InlineData("private readonly SortedSet<int> top = new(Comparer<int>.Create((a, b) => b - a)); [Transient] private SortedSet<int> hot = new(Comparer<int>.Create((a, b) => b - a));")]
    [InlineData("record Down : IComparer<int> { public int Compare(int a, int b) => b - a; } private SortedSet<int> top = new(new Down());")]
    [InlineData("class Down : IComparer<int> { public int Compare(int a, int b) => b - a; } private static readonly Down Order = new(); private SortedSet<int> top = new(Order);")]
    [InlineData("[Command] public int A(string[] names) { rooms[1] = names.ToHashSet(); rooms[2] = names.ToHashSet(StringComparer.Ordinal); return names.ToHashSet(StringComparer.OrdinalIgnoreCase).Count; }")]
    [InlineData("ImmutableHashSet<string> top = ImmutableHashSet.Create<string>(StringComparer.OrdinalIgnoreCase); [Command] public void A(string[] names) => top = names.ToImmutableHashSet(top.KeyComparer);")]
    [InlineData("readonly List<ImmutableSortedDictionary<string, int>> all = []; [Command] public void A() => all.Add(ImmutableSortedDictionary.Create<string, int>(StringComparer.Ordinal, null));")]
    [InlineData("readonly List<ImmutableDictionary<int, string>> all = []; [Command] public void A() => all.Add(ImmutableDictionary.Create<int, string>(null, all[0].ValueComparer));")]
    public Task KnownComparerOrNotStored_IsQuiet(string members) => Verify.MachineAsync(State + members);
}
