using Dike.Generators.Tests.Consumers;
using MemoryPack;

namespace Dike.Generators.Tests.Migration;

/// <summary>A new comparer makes two stored keys equal.</summary>
public sealed class EqualKeysTests
{
    private const string Immutable = "System.Collections.Immutable.";
    private const string Ordinal = "System.StringComparer.Ordinal";
    private const string IgnoreCase = "System.StringComparer.OrdinalIgnoreCase";

    [SampledTheory(IsSlow = true)]
    [InlineData("Dictionary")]
    [InlineData("SortedDictionary")]
    [InlineData("SortedList")]
    [InlineData("OrderedDictionary")]
    [InlineData("StateDictionary")]
    [InlineData("StateSortedDictionary")]
    public void Dictionary_IsRefusedWithMemberAndKeys_AndMergesAsAdvised(string kind)
    {
        MachineProbe old = Builds.Build($$"""
            readonly {{kind}}<string, int> _sums = new({{Ordinal}});
            void Fill() { _sums["Ann"] = 1; _sums["ann"] = 2; _sums["bob"] = 4; }
            """);
        string plain = kind.Replace("State", "", StringComparison.Ordinal);

        AssertRefuses("_sums", old, $"readonly {kind}<string, int> _sums = new({IgnoreCase});");
        Builds.AssertOutcome(MigrationCases.Converts, old, Builds.Build($$"""
            [RenamedFrom("_sums")] readonly {{kind}}<string, int> _totals = new({{IgnoreCase}});
            [Migrate(nameof(_totals))] static {{plain}}<string, int> Merge({{plain}}<string, int> old)
            {
                var merged = new {{plain}}<string, int>({{IgnoreCase}});
                foreach (var entry in old) { merged[entry.Key] = merged.GetValueOrDefault(entry.Key) + entry.Value; }
                return merged;
            }
            void Fill() { _totals["Ann"] = 3; _totals["bob"] = 4; }
            """));
    }

    [SampledTheory]
    [InlineData("readonly HashSet<string> _names = new(#);", "_names.Add")]
    [InlineData("readonly SortedSet<string> _names = new(#);", "_names.Add")]
    [InlineData("readonly StateSet<string> _names = new(#);", "_names.Add")]
    [InlineData("readonly StateSortedSet<string> _names = new(#);", "_names.Add")]
    [InlineData($"{Immutable}ImmutableHashSet<string> _names = {Immutable}ImmutableHashSet.Create<string>(#);", "_names = _names.Add")]
    [InlineData($"{Immutable}ImmutableSortedSet<string> _names = {Immutable}ImmutableSortedSet.Create<string>(#);", "_names = _names.Add")]
    public void Set_IsRefusedWithMemberAndKeys(string member, string add) => AssertRefuses(
        "_names",
        Builds.Build(member.Replace("#", Ordinal, StringComparison.Ordinal) + $$"""void Fill() { {{add}}("Ann"); {{add}}("ann"); }"""),
        member.Replace("#", IgnoreCase, StringComparison.Ordinal));

    [SlowFact]
    public void SetInAnObject_IsRefusedWithItsOwnMember_AndMergesAsAdvised()
    {
        MachineProbe old = Builds.Build("""
            public sealed class Item { public HashSet<string> Tags { get; } = []; } Item _item = new();
            void Fill() => _item.Tags.UnionWith(["Ann", "ann"]);
            """);

        AssertRefuses(
            "M.Item.Tags", old, $"public sealed class Item {{ public HashSet<string> Tags {{ get; }} = new({IgnoreCase}); }} Item _item = new();");
        Builds.AssertOutcome(MigrationCases.Converts, old, Builds.Build($$"""
            public sealed class Item { [RenamedFrom("Tags")] public HashSet<string> Labels { get; } = new({{IgnoreCase}}); } Item _item = new();
            [Migrate(typeof(Item), nameof(Item.Labels))]
            static HashSet<string> Merge(HashSet<string> old) => new(old.Order({{Ordinal}}), {{IgnoreCase}});
            void Fill() => _item.Labels.Add("Ann");
            """));
    }

    [SlowFact]
    public void KeyWithANewEquals_IsRefused_AndMergesThroughACopyOfItsOldType()
    {
        const string NewKey = """
            public sealed record Key(string Name)
            {
                public bool Equals(Key? other) => Name.ToUpperInvariant() == other?.Name.ToUpperInvariant();
                public override int GetHashCode() => Name.Length;
                public override string ToString() => Name;
            }
            """;
        MachineProbe old = Builds.Build("""
            public sealed record Key(string Name); List<HashSet<Key>> _groups = []; void Fill() => _groups.Add([new("Ann"), new("ann")]);
            """);

        AssertRefuses("_groups", old, NewKey + "List<HashSet<Key>> _groups = [];");
        Builds.AssertOutcome(MigrationCases.Converts, old, Builds.Build(NewKey + """
            public sealed record OldKey(string Name);
            [RenamedFrom("_groups")] List<HashSet<Key>> _teams = [];
            [Migrate(nameof(_teams))] static List<HashSet<Key>> Merge(List<HashSet<OldKey>> old) =>
                [.. old.Select(group => group.Select(key => new Key(key.Name.ToLowerInvariant())).ToHashSet())];
            void Fill() => _teams.Add([new("ann")]);
            """));
    }

    [Fact]
    public void SortedKeys_WithoutAnOrderOfTheirOwn_MergeThroughAHashSet()
    {
        const string Key = "public sealed record Key(int N);";

        Builds.AssertOutcome(
            MigrationCases.Converts,
            Builds.Build(Key + """
                readonly SortedSet<Key> _all = new(Comparer<Key>.Create((a, b) => a.N - b.N)); void Fill() => _all.UnionWith([new(11), new(12)]);
                """),
            Builds.Build(Key + """
                static readonly Comparer<Key> ByTens = Comparer<Key>.Create((a, b) => (a.N / 10) - (b.N / 10));
                [RenamedFrom("_all")] readonly SortedSet<Key> _tens = new(ByTens); void Fill() => _tens.Add(new(11));
                [Migrate(nameof(_tens))] static SortedSet<Key> Merge(HashSet<Key> old) => new(old.OrderBy(key => key.N).Take(1), ByTens);
                """));
    }

    private static void AssertRefuses(string member, MachineProbe old, string members)
    {
        string message = Assert.Throws<MemoryPackSerializationException>(() => Builds.Build(members).Import(old.Filled())).Message;

        Assert.StartsWith($"Cannot load {member}. The keys 'Ann' and 'ann' of a ", message, StringComparison.Ordinal);
        Assert.Contains("[RenamedFrom]", message, StringComparison.Ordinal);
    }
}
