using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests;

/// <summary>What the rules know about the keys, order and mutators of the sorted state collections.</summary>
public sealed class SortedStateTests
{
    private const string Map = "readonly StateSortedDictionary<int, Item> x = [];";

    [SampledTheory]
    [InlineData("readonly StateSortedSet<string> x = []; [Command] public string[] A() => [x.First(), .. x.Reverse()];")]
    [InlineData("readonly StateSortedSet<(long, string)> x = new(); [Query] public int A() => x.IndexOf(x.Reverse().First());")]
    [InlineData("readonly StateSortedSet<(DayOfWeek, int?, string)> x; public M() => x = [];")]
    [InlineData("readonly StateSortedSet<(Id, int)> x = []; readonly StateSortedSet<(DayOfWeek, int?, string)> y = [];")]
    [InlineData("readonly StateSortedSet<Name> x = new(Comparer<Name>.Create((a, b) => string.CompareOrdinal(a.Text, b.Text)));")]
    [InlineData("readonly StateSortedDictionary<string, int> x = new(StringComparer.OrdinalIgnoreCase);")]
    [InlineData(Map + "[Command] public void A() { var (key, item) = x.Min; x.Remove(key); x[key + 1] = item; }")]
    [InlineData(Map + "[Query] public IReadOnlyList<Item> A() => x.GetViewFrom(1).Values;")]
    public async Task CorrectCode_HasNoWarning(string members) => Assert.Empty(await WarningsAsync(members));

    [SampledTheory]
    [InlineData("readonly StateSortedSet<Item> x = [];", "DIKE0012", "keys must be immutable")]
    [InlineData("readonly StateSortedSet<(int, System.Text.Json.JsonElement)> x = [];", "DIKE0012", "keys must be immutable")]
    [InlineData("readonly StateSortedSet<Slot> x = [];", "DIKE0012", "implement IComparable<Slot>")]
    [InlineData("readonly StateSortedSet<(Id, string)> x = [];", "DIKE0012", "non-generic IComparable")]
    [InlineData("int[] s = []; readonly StateSortedSet<int> x; M() => x = new(Comparer<int>.Create((a, b) => s[a]));", "DIKE0012", "initializer")]
    [InlineData("[Transient] readonly StateSortedSet<int> x = [];", "DIKE0012", "use a SortedSet here")]
    [InlineData("readonly StateSortedSet<Name> x = [];", "DIKE0032", "CompareTo")]
    [InlineData("readonly StateSortedDictionary<(int, Name), int> x = new();", "DIKE0032", "CompareTo")]
    [InlineData("readonly StateSortedSet<string> x = new(StringComparer.CurrentCulture);", "DIKE0032", "CurrentCulture")]
    [InlineData("readonly StateSortedSet<int> x = []; [Query] public bool A() => x.GetViewTo(3).Add(1);", "DIKE0052", "make it a command")]
    [InlineData(Map + "[Query] public bool A() => x.GetViewFrom(1).Remove(2);", "DIKE0052", "make it a command")]
    [InlineData(Map + "[Query] public int A() => x.Min.Value.N++;", "DIKE0052", "make it a command")]
    [InlineData(Map + "[Query] public int A() => x.Last().Value.N++;", "DIKE0052", "make it a command")]
    [InlineData(Map + "[Query] public int A() => x.Values[0].N++;", "DIKE0052", "make it a command")]
    public async Task WrongCode_IsReportedWithItsFix(string members, string id, string words)
    {
        Diagnostic said = Assert.Single(await WarningsAsync(members));

        Assert.Equal(id, said.Id);
        Assert.Contains(words, said.GetMessage(null), StringComparison.Ordinal);
    }

    private static async Task<IEnumerable<Diagnostic>> WarningsAsync(string members)
    {
        using var project = new UserProject($$"""
            public sealed class Item { public int N; }
            public sealed record Slot(int Day);
            public readonly record struct Id(int N) : IComparable<Id> { public int CompareTo(Id other) => N.CompareTo(other.N); }
            public readonly record struct Name(string Text) : IComparable<Name> { public int CompareTo(Name other) => Text.CompareTo(other.Text); }
            [StateMachine] public sealed partial class M { {{members}} }
            """);
        return (await project.DiagnosticsAsync()).Where(said => said.Severity >= DiagnosticSeverity.Warning);
    }
}
