using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

/// <summary>What a type of another assembly hides is an error where it can be seen, and this warning where it can only be suspected.</summary>
public sealed class DIKE0019Tests
{
    private const string Money = "public class Shared { public string? Currency { get; set; } private long cents; ";

    [SampledTheory]
    [InlineData(Money + "}", "cents", null)]
    [InlineData(Money + "public void Add(long n) => cents += n; }", "cents", "Add")]
    [InlineData(Money + "public long Next() => ++cents; }", "cents", "Next")]
    [InlineData(Money + "public long Cents { get => cents; set => cents = value; } }", "cents", "Cents")]
    [InlineData(Money + "public Shared() { } public Shared(long amount) => cents = amount; public long Cents => cents; }", "cents", "amount")]
    [InlineData(Money + "public static Shared Of(long n) => new() { cents = n }; public long Cents => cents; }", "cents", "Of")]
    [InlineData("public record Shared(int Id) { private readonly List<int> lines = []; public List<int> Lines => lines; }", "lines", "Lines")]
    [InlineData("public class Base<T> { private T? kept; public void Keep(T one) => kept = one; } public class Shared : Base<int> { public int Id { get; set; } }", "kept", "Keep")]
    [InlineData("public class Shared { public int Id { get; set; } private int Count { get; set; } public void Up() => Count++; }", "Count", "Up")]
    public async Task Class_WithPrivateState_IsWrittenWhereItsCodeIsCheckedAndElseRefusedOrSuspected(string types, string hidden, string? wayIn)
    {
        Assert.Empty(await SharedProject.DiagnosticsAsync(types, SeenAs.Source));
        AssertSays("DIKE0012", hidden, await SharedProject.DiagnosticsAsync(types, SeenAs.Assembly));
        AssertSays("DIKE0019", wayIn, await SharedProject.DiagnosticsAsync(types, SeenAs.ReferenceAssembly));
    }

    [SampledTheory]
    [InlineData("public struct Shared { public int Id; [Transient] public int Seen; private int Count { get; set; } public void Up() => Count++; }", "Count")]
    [InlineData("public class Shared { public int Id { get; set; } protected int Count { get; set; } [Transient] public int Seen; }", "Count")]
    [InlineData("public class Base { public int Id { get; set; } } public class Shared : Base { public new int Id { get; set; } }", "Id")]
    [InlineData("public class Shared { public List<int> Lines { get; } = []; [Transient] public int Seen; }", "constructor")]
    public async Task Type_WhoseLossShowsInEveryForm_IsRefused(string types, string words)
    {
        foreach (SeenAs seenAs in Enum.GetValues<SeenAs>())
        {
            AssertSays("DIKE0012", words, await SharedProject.DiagnosticsAsync(types, seenAs));
        }
    }

    [SampledTheory]
    [InlineData("public class Shared { public string? Name { get; set; } public required int Id { get; init; } public List<int> Lines { get; set; } = []; public int Raw; }")]
    [InlineData("public sealed class Shared(int count, decimal price) { public int Count { get; } = count; public decimal Price { get; } = price; public decimal Total => Count * Price; public override string ToString() => \"\"; }")]
    [InlineData("public record Shared(int Count, Shared? Next) { public static Shared None { get; } = new(0, null); public string Text => \"\"; public Shared More(int n) => this with { Count = n }; }")]
    [InlineData("public abstract record Base(int Id) { public abstract int Size { get; init; } } public sealed record Shared(int Id, int Size) : Base(Id);")]
    [InlineData("public class Base<T> { public virtual T? Value { get; set; } } public class Shared : Base<int> { public override int Value { get; set; } }")]
    [InlineData("public readonly record struct Shared(int X, int Y) { public Shared Moved(int by) => new(X + by, Y); }")]
    [InlineData("public class Shared { public int Id { get; set; } [Transient] private int cached; [Transient] private int Other { get; set; } public int Twice => cached = Other = 2 * Id; }")]
    public async Task Data_InEveryForm_IsQuiet(string types)
    {
        foreach (SeenAs seenAs in Enum.GetValues<SeenAs>())
        {
            Assert.Empty(await SharedProject.DiagnosticsAsync(types, seenAs));
        }
    }

    [Fact]
    public async Task Class_UsedInManyPlaces_IsSuspectedOnceAndClearedByItsAssembly()
    {
        const string Types = "public class Shared { public int Id { get; set; } public void Up() => Id++; }";
        const string Members = "public sealed record Box(List<Shared> All); [Command] public void Put(Box box) { } [Command] public void Set(Shared one) { }";

        AssertSays("DIKE0019", "box.All", await SharedProject.DiagnosticsAsync(Types, SeenAs.ReferenceAssembly, Members));
        Assert.Empty(await SharedProject.DiagnosticsAsync(Types, SeenAs.Assembly, Members));
    }

    private static void AssertSays(string id, string? words, IEnumerable<Diagnostic> said)
    {
        Assert.Equal(words is null ? [] : [id], said.Select(one => one.Id));
        Assert.All(said, one => Assert.Contains(words!, one.GetMessage(null), StringComparison.Ordinal));
    }
}
