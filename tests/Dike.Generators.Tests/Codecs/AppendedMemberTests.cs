using Dike.Generators.Tests.Consumers;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Tests.Codecs;

/// <summary>A member that is appended to a class is the same in a snapshot of the old build and behind that build's commands, or it is no addition. What stands between « and » is what the new build adds.</summary>
public sealed class AppendedMemberTests
{
    private const string Check = "public int Z { get; set; } = Z > 0 ? Z : throw new FormatException();";
    private const string Guard = "ArgumentOutOfRangeException.ThrowIfZero(z); Z = z;";
    private const string Settable = "public int Z { get; set; }";

    [SampledTheory]
    [InlineData("record T(int Z«, string? A = null») { " + Check + " }", "A: null")]
    [InlineData("record T(int Z«, int A = 3») { " + Check + " }", "A: 3")]
    [InlineData("class T(int Z«, int a = 3») { " + Check + " «public int A { get; } = a;» }", "A: 3")]
    [InlineData("class T { public T(int z«, int a = 3») { " + Guard + " «ArgumentOutOfRangeException.ThrowIfZero(a); A = a;» } " + Settable + " «public int A { get; }» }", "A: 3")]
    [InlineData("class T { public T(int z«, int a = 3») { " + Guard + " «this.a = a;» } " + Settable + " «public int a;» }", "a: 3")]
    [InlineData("class T { public T(int z«, int a = 3, int b = 4») { " + Guard + " «(B, A) = (b, a);» } " + Settable + " «public int A, B;» }", "A: 3, B: 4")]
    [InlineData("record T(int Z«, int A = 3») : B(«A») { " + Check + " } public abstract record B(«int A»);", "A: 3")]
    [InlineData("class T : B { public T(int z«, int a = 3») : base(«a: a») { " + Guard + " } " + Settable + " } public class B { public B(«int b = 0, int a = 0») { «A = a;» } «public int A;» }", "A: 3")]
    [InlineData("class T { public T(int z) => Z = z; public T(long z) : this((int)z) { } public T(short z) : this((long)z) { } public T(sbyte z) : this((short)z) { } " + Settable + " «public int A = 3;» }", "A: 3")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «A = [.. other.A];» } " + Settable + " «public List<int> A = [];» }", "A: []")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «A.AddRange(other.A);» } " + Settable + " «public List<int> A = [];» }", "A: []")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) => Z = other.Z; " + Settable + " «public int A = 3;» }", "A: 3")]
    [InlineData("class T(int z) { public T() : this(7) { } public int Z = z; «public TimeSpan A = TimeSpan.FromDays(2);» }", "A.Days: 2")]
    [InlineData("class T { public T() : this(7) { } public T(int z) { Z = z; «A = TimeSpan.FromDays(2);» } " + Settable + " «public TimeSpan A;» }", "A.Days: 2")]
    [InlineData("class T { public T(int z«, int[]? a = null») { " + Guard + " «A = a ?? [];» } " + Settable + " «public int[] A;» }", "A: []")]
    [InlineData("class T { public T(int z«, int? a = null») { " + Guard + " «A = a ?? 2;» } " + Settable + " «public int? A;» }", "A: 2")]
    [InlineData("class T { public T(int z«, int? a = 0») { " + Guard + " «A = a ?? 2;» } " + Settable + " «public int A;» }", "A: 0")]
    [InlineData("class T { public T(int z«, string? a = null») { " + Guard + " «A = a?.Trim();» } " + Settable + " «public string? A;» }", "A: null")]
    [InlineData("class T { public T(int z«, int a = 3») { " + Guard + " «A = a > 0 ? a : throw new FormatException();» } " + Settable + " «public int A;» }", "A: 3")]
    [InlineData("class T { public T(int z) { " + Guard + " «A = 3;» } " + Settable + " «public int A;» }", "A: 3")]
    [InlineData("class T { public T(int z) { Z = z + new[] { z }.Length - 1; } " + Settable + " «public int Length;» }", "Length: 0")]
    [InlineData("class T(int z) : B { public int Z = z; } public class B { public B() { «A = 3;» } «public int A;» }", "A: 3")]
    [InlineData("class T(int z«, int a = 3») : B(«a, 5») { public int Z = z; } public class B(«int a, int b») { «public int A = a, C = b;» }", "A: 3, C: 5")]
    [InlineData("record T(int Z«, List<int>? A = null») : B(Z) { «public List<int> A { get; init; } = A ?? [];» } public abstract record B(int Z) { " + Check + " }", "A: []")]
    [InlineData("class T { public T() { } public T(int z«, int a = 3») { Z = z; «A = a;» } " + Settable + " «public int A = 3;» }", "A: 3")]
    [InlineData("class T { public T(int z) => Z = z; «public T(string a) => A = a.Length;» " + Settable + " «public int A;» }", "A: 0")]
    [InlineData("class T { private T() { } public T(int z«, int a = 3») { Z = z; «A = a;» } " + Settable + " «public int A { get; }» }", "A: 3")]
    [InlineData("class T { public T(int z«, int[]? a = null») { Z = z; «A = [.. a ?? []]; if (A.Length > 5) throw new FormatException();» } " + Settable + " «public int[] A;» }", "A: []")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «A = other.A;» } " + Settable + " «public int A = 3;» }", "A: 3")]
    [InlineData("record T : B { public T(int z) => Z = z; protected T(T other) : base(other) => Z = other.Z; " + Settable + " } public record B { «public int A = 3;» }", "A: 3")]
    [InlineData("class T { public T(int z«, int a = 3») { Z = z; «A = a;» } public T(T other) : this(other.Z«, other.A») { } " + Settable + " «public int A;» }", "A: 3")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «A = other.A is null ? null : [.. other.A];» } " + Settable + " «public List<int>? A;» }", "A: null")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «foreach (int one in other.A) A.Add(one);» } " + Settable + " «public List<int> A = [];» }", "A: []")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «A = other.A?.ToList() ?? [];» } " + Settable + " «public List<int> A = [];» }", "A: []")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «if (other.A != null) A = new List<int>(other.A);» } " + Settable + " «public List<int>? A;» }", "A: null")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «A = other.A is { } all ? [.. all] : null;» } " + Settable + " «public List<int>? A;» }", "A: null")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «A = other.A is not null ? new T(other.A) : null;» } " + Settable + " «public T? A;» }", "A: null")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «A = other.A.ConvertAll(one => one);» } " + Settable + " «public List<int> A = [];» }", "A: []")]
    [InlineData("class T { public T() { } public T(int z«, params int[] a») { Z = z; «A = a;» } " + Settable + " «public int[] A = [];» }", "A: []")]
    [InlineData("class T { public T(int z) «: this(z, default)» { Z = z; } «T(int z, int? a) { Z = z; A = a ?? 5; }» " + Settable + " «public int A;» }", "A: 5")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «A = (null != other.A) ? [.. other.A] : null;» } " + Settable + " «public List<int>? A;» }", "A: null")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «A = other.A is T some ? new T(some) : null;» } " + Settable + " «public T? A;» }", "A: null")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «A = other.A?.Count > 0 ? [.. other.A] : null;» } " + Settable + " «public List<int>? A;» }", "A: null")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «A = other.A?.Where(one => one > 0).ToList() ?? [];» } " + Settable + " «public List<int> A = [];» }", "A: []")]
    public void Import_MemberThatAConstructorFillsWasAppended_IsAsInAReplayAndNothingIsRefused(string types, string pattern) => AssertAppended(types, pattern);

    [SampledTheory]
    [InlineData("bool A { get; init; } = true;", "true")]
    [InlineData("long A = -3;", "-3")]
    [InlineData("int? A = 0;", "0")]
    [InlineData("byte A { get; } = 200;", "200")]
    [InlineData("float A = 1;", "1")]
    [InlineData("decimal A = 0.0m;", "{ Scale: 1 }")]
    [InlineData("string A { get; init; } = \"a|b; c = d\";", "\"a|b; c = d\"")]
    [InlineData("string A = string.Empty;", "\"\"")]
    [InlineData("string? A = null;", "null")]
    [InlineData("DayOfWeek A = System.DayOfWeek.Friday;", "DayOfWeek.Friday")]
    [InlineData("DayOfWeek? A = DayOfWeek.Sunday;", "DayOfWeek.Sunday")]
    [InlineData("List<string> A { get; init; } = [];", "[]")]
    [InlineData("IReadOnlyList<int> A { get; init; } = [];", "[]")]
    [InlineData("System.Collections.Immutable.ImmutableArray<int> A = [];", "{ IsDefault: false }")]
    [InlineData("Dictionary<string, int> A { get; } = new();", "{ Count: 0 }")]
    [InlineData("Queue<int> A = new Queue<int>();", "{ Count: 0 }")]
    [InlineData("TimeSpan A { get; set; } = TimeSpan.FromMinutes(5);", "{ TotalSeconds: 300 }")]
    [InlineData("TimeSpan? A = TimeSpan.FromDays(0);", "{ Ticks: 0 }")]
    [InlineData("DateTime A { get; init; } = DateTime.MinValue;", "{ Ticks: 0 }")]
    [InlineData("long A = int.MaxValue;", "int.MaxValue")]
    [InlineData("decimal A { get; } = Usual; const int Usual = 3 * 4;", "12")]
    [InlineData("DayOfWeek A = Usual; const DayOfWeek Usual = DayOfWeek.Friday;", "DayOfWeek.Friday")]
    public void Import_MemberWithAPlainInitializerWasAppended_HasThatValue(string member, string pattern) => AssertAppended($"record T(int Z) {{ {Check} «public {member}» }}", "A: " + pattern);

    [SampledTheory]
    [InlineData("Options A { get; init; } = new();", "{ Tries: 3 }")]
    [InlineData("Options A = new() { Tries = 5, Names = [\"a\", null] };", "{ Tries: 5, Names: [\"a\", null] }")]
    [InlineData("Money A = new(Unit: DayOfWeek.Friday, Amount: -1);", "{ Amount: -1, Unit: DayOfWeek.Friday }")]
    [InlineData("Money? A = Money.Zero.Plus(2);", "{ Amount: 2, Unit: null }")]
    [InlineData("int A = Letter; const char Letter = 'a';", "97")]
    [InlineData("DayOfWeek A = Mine.Monday; public static class Mine { public static readonly DayOfWeek Monday = DayOfWeek.Friday; }", "DayOfWeek.Friday")]
    [InlineData("Money A = 7;", "{ Amount: 7 }")]
    [InlineData("ImmutableDictionary<string, int> A = ImmutableDictionary<string, int>.Empty;", "{ Count: 0 }")]
    [InlineData("ImmutableArray<long> A = ImmutableArray.Create<long>(1, 2, 3, 4, 5);", "[1, .., 5]")]
    [InlineData("IReadOnlyList<byte> A = new List<byte> { 1, 2 };", "[1, 2]")]
    [InlineData("int[][] A = { new int[3] };", "[[0, 0, 0]]")]
    [InlineData("(long, string?) A = (1, null);", "(1, null)")]
    [InlineData("TimeSpan A = TimeSpan.FromMinutes(1.5);", "{ TotalSeconds: 90 }")]
    [InlineData("int A = Range.Max; public static readonly (int Min, int Max) Range = (1, 9);", "9")]
    public void Import_MemberWithAComputedInitializerWasAppended_HasWhatThatGives(string member, string pattern) => AssertAppended(
        $"record T(int Z) {{ {Check} «public {member}» }} public sealed class Options {{ public int Tries = 3; public List<string?> Names = []; }} "
        + "public record struct Money(decimal Amount, DayOfWeek? Unit = null) { public static Money Zero => default; public Money Plus(int n) => new(Amount + n); public static implicit operator Money(long n) => new(n); }",
        "A: " + pattern);

    [SlowFact]
    public void Import_DictionaryWithAComparerWasAppended_HasThat() => AssertAppended(
        "class T(int z) { public int Z = z; «public Dictionary<string, int> A { get; } = new(StringComparer.OrdinalIgnoreCase) { [\"a\"] = 1 }; public int Found => A[\"A\"];» }", "Found: 1");

    [SampledTheory]
    [InlineData("class T(int z«, int? a = null») { public int Z = z; «public int? A = a ?? 2 * z;» }")]
    [InlineData("class T { public T(int z«, int? a = null») { Z = z; «A = a ?? Z;» } " + Settable + " «public int? A;» }")]
    [InlineData("class T(int z) { public int Z = z; «public int A = z;» }")]
    [InlineData("class T(int z) { public int Z = z; «public List<int> A = Usual(); static List<int> Usual() => [1];» }")]
    [InlineData("class T(int z) { public int Z = z; «public List<int> A = new(z);» }")]
    [InlineData("class T { public T(int z) => Z = z; public T(long z) { Z = (int)z; «A = [2];» } " + Settable + " «public List<int> A = [1];» }")]
    [InlineData("class T(int z) { public int Z = z; «public string A = null!;» }")]
    [InlineData("class T { public T(int z«, int a = 0») { " + Guard + " «A = a > 0 ? a : 9;» } " + Settable + " «public int A;» }")]
    [InlineData("class T { public T(int z«, int a = 0») { " + Guard + " «if (a == 0) a = z; A = a;» } " + Settable + " «public int A;» }")]
    [InlineData("class T { public T(int z«, int a = 3») { " + Guard + " «if (a > 5) A = a;» } " + Settable + " «public int A;» }")]
    [InlineData("class T { public T(int z«, int a = 3») { " + Guard + " «if (a < 5) return; A = a;» } " + Settable + " «public int A;» }")]
    [InlineData("class T { public T(int z) { " + Guard + " «A.Add(z);» } " + Settable + " «public List<int> A = [];» }")]
    [InlineData("class T { public T(int z) { " + Guard + " «A += 2;» } " + Settable + " «public int A = 1;» }")]
    [InlineData("class T { public T(int z«, int a = 3») { " + Guard + " «A = a;» } " + Settable + " «public int A { get; set => field = value + 1; }» }")]
    [InlineData("class T { public T(int z«, DateTime? a = null») { " + Guard + " «A = a ?? DateTime.UtcNow;» } " + Settable + " «public DateTime? A;» }")]
    [InlineData("class T { public T() { } public T(int z«, int a = 3») { Z = z; «A = a;» } " + Settable + " «public int A { get; set; }» }")]
    [InlineData("record T(int Z«, int A = 3») { public T(long z) : this((int)z«, 0») { } public int Z { get; set; } = Z; }")]
    [InlineData("class T { public T(int z, T? up = null) { Z = z; «A = up is null ? 1 : 2;» } " + Settable + " «public int A;» }")]
    [InlineData("class T { public T() { } public T(int z) { Z = z; «A = z;» } " + Settable + " «public int A;» }")]
    [InlineData("class T { public T(int z) => Z = z; public T(T last) { Z = last.Z; «A = last.A + 1;» } " + Settable + " «public int A;» }")]
    [InlineData("class T { public T(int z) { Z = z; «Limit = 10;» } " + Settable + " «public int A; public int Limit { get => A; set => A = value + 1; }» }")]
    [InlineData("record T(int Z = 2) { public int Z { get; set; } = Z; «public int A { get; init; } = Z;» }")]
    [InlineData("class T(int z) { public T() : this(7) { } public int Z = z; «public int A = 100 * z;» }")]
    [InlineData("class T { public T() : this(7) { } public T(int z) { Z = z; «A = 100 * Z;» } " + Settable + " «public int A;» }")]
    [InlineData("class T { public T() : this(7) { } public T(int z) { Z = z; «int twice = 2 * z; A = twice;» } " + Settable + " «public int A;» }")]
    [InlineData("class T { public T() : this(7) { } public T(int z) { Z = z; «if (z > 5) A = 1;» } " + Settable + " «public int A;» }")]
    [InlineData("class T { public T() { } public T(int z) { Z = z; «A.By = z;» } " + Settable + " «public A A = new();» } public class A { public int By; }")]
    [InlineData("class T { public T() { } public T(int z) { Z = z; «A.Count = z;» } " + Settable + " «public Sum A = new();» } public class Sum { public int Count; }")]
    [InlineData("class T { public T(int z) => Z = z; public T(T up) { Z = up.Z; «A = [.. up.A, up.Z];» } " + Settable + " «public List<int> A = [];» }")]
    [InlineData("record T { public T(int z) => Z = z; protected T(T other) => Z = other.Z; " + Settable + " «public bool A = true;» }")]
    [InlineData("record T : B { public T(int z) => Z = z; protected T(T other) : base(other) => Z = other.Z; " + Settable + " «public bool A = true;» } public record B;")]
    [InlineData("class T { public T() : this(1) { } public T(int z) { Z = z; «A = 3;» } T(long z) => Z = (int)z; public static T Guest() => new(0L); " + Settable + " «public int A;» }")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «A = other.A?.ToList() ?? [];» } " + Settable + " «public List<int>? A;» }")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «A = new List<int>(other.A) { 1 };» } " + Settable + " «public List<int> A = [];» }")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «A = other.A.Add(1);» } " + Settable + " «public System.Collections.Immutable.ImmutableList<int> A = [];» }")]
    [InlineData("class T { public T() { } public T(int z) => Z = z; public T(T other) { Z = other.Z; «A.AddRange(other.A);» } " + Settable + " «public List<int> A = [1];» }")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «A = new T(other.A!);» } " + Settable + " «public T? A;» }")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «A = other.A?.Append(1).ToList() ?? [];» } " + Settable + " «public List<int> A = [];» }")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «A = Usual.A;» } " + Settable + " «public int A;» }" + " static class Usual { public static int A = 3; }")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «if (other.A == null) A = [];» } " + Settable + " «public List<int>? A;» }")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «A = other.Z > 0 ? null : [.. other.A!];» } " + Settable + " «public List<int>? A = [];» }")]
    [InlineData("class T { public T() { } public T(int z«, params int[] a») { Z = z; «A = a;» } " + Settable + " «public int[]? A;» }")]
    [InlineData("class T { public T(int z) «: this(z, default)» { Z = z; } «T(int z, DateTime a) { Z = z; A = a; }» " + Settable + " «public DateTime? A;» }")]
    [InlineData("record T(int Z«, [System.Runtime.CompilerServices.CallerMemberName] string A = \"\"») { public int Z { get; set; } = Z; }")]
    [InlineData("class T { public T(int z«, List<int>? a = null») { Z = z; «A = a;» } public T(T other) { Z = other.Z; «if (other.A != null) A = [.. other.A];» } " + Settable + " «public List<int>? A = [];» }")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «A = other.A?.Count > 0 ? [.. other.A] : null;» } " + Settable + " «public List<int>? A = [];» }")]
    [InlineData("class T { public T(int z) => Z = z; public T(T other) { Z = other.Z; «A = other.A is { Count: > 0 } ? [.. other.A] : null;» } " + Settable + " «public List<int>? A = [];» }")]
    public void Contract_MemberThatAReaderCannotMakeUp_HasNoValueInOldData(string types) =>
        Assert.Matches(@"\nM member \{T\}\.A \| 2 \| [^=\n]+\n", Builds(types, "").Next.Contract.Text);

    [SampledTheory]
    [InlineData("int A = 0;", "int A;")]
    [InlineData("long A = 3;", "long A = 3L;")]
    [InlineData("string A = \"\";", "string A = String.Empty;")]
    [InlineData("DayOfWeek A = DayOfWeek.Sunday;", "DayOfWeek A = default;")]
    [InlineData("decimal A = 1;", "decimal A = 1m;")]
    [InlineData("double A = 1;", "double A = 1.0;")]
    [InlineData("int[] A = [];", "int[] A = Array.Empty<int>();")]
    [InlineData("IReadOnlyList<int> A = [];", "IReadOnlyList<int> A = new List<int>();")]
    [InlineData("System.Collections.Immutable.ImmutableArray<int> A = [];", "System.Collections.Immutable.ImmutableArray<int> A = System.Collections.Immutable.ImmutableArray<int>.Empty;")]
    [InlineData("(int, int)? A;", "(int, int)? A = null;")]
    [InlineData("List<int> A = [];", "List<int> A = new();")]
    [InlineData("Guid A;", "Guid A = Guid.Empty;")]
    [InlineData("int A;", "int A = default(int);")]
    [InlineData("System.Collections.Immutable.ImmutableHashSet<int> A = [];", "System.Collections.Immutable.ImmutableHashSet<int> A = System.Collections.Immutable.ImmutableHashSet<int>.Empty;")]
    [InlineData("TimeSpan A = TimeSpan.FromMinutes(60);", "TimeSpan A = TimeSpan.FromHours(1);")]
    [InlineData("TimeSpan A;", "TimeSpan A = TimeSpan.FromHours(0);")]
    [InlineData("int A = 3;", "int A = Usual; const int Usual = 3;")]
    public void Contract_AnotherSpellingOfTheInitializer_IsTheSame(string one, string other)
    {
        Assert.Equal(TextOf(one), TextOf(other));

        static string TextOf(string member) => Builds($"class T(int z) {{ public int Z = z; «public {member}» }}", "").Next.Contract.Text;
    }

    [Theory]
    [InlineData("Limits.cs", "const", true)]
    [InlineData("Limits.g.cs", "const", false)]
    [InlineData("Limits.cs", "static readonly", true)]
    [InlineData("Limits.g.cs", "static readonly", false)]
    public void Contract_DefaultIsAValueOfAnotherFile_CountsUnlessThatIsGenerated(string path, string kind, bool hasDefault)
    {
        const string Machine = "[StateMachine] public partial class M { public T? Held; } public class T(int z) { public int Z = z; ";
        CSharpCompilation next = Consumer.Compile(Machine + "public int A = Limits.Usual; }")
            .AddSyntaxTrees(CSharpSyntaxTree.ParseText($"static class Limits {{ public {kind} int Usual = 3; }}", Consumer.ParseOptions, path, cancellationToken: TestContext.Current.CancellationToken));
        ContractFile recorded = new(MachineProbe.Of(Consumer.Of(Machine + "}").Load(), "M").Contract.Text);

        GeneratorDriver driver = Consumer.Driver().AddAdditionalTexts([recorded]).RunGenerators(next, TestContext.Current.CancellationToken);

        Assert.Equal(hasDefault, Assert.Single(driver.GetRunResult().GeneratedTrees).ToString().Contains(kind == "const" ? "Int32 = 3" : "Int32 = ", StringComparison.Ordinal));
    }

    /// <summary>To try each overload that has as many parameters took minutes for seven of them, and would never end for these.</summary>
    [Fact]
    public void Contract_ManyConstructorsCallOne_IsFound() => AssertAppended(
        $"class T {{ public T(int z) => Z = z; {string.Concat(Enumerable.Range(1, 20).Select(rank => $"public T(int[{new string(',', rank)}] all) : this(all.Length) {{ }} "))}{Settable} «public int A = 3;» }}", "A: 3");

    [Fact]
    public void Import_MemberWasSetToTheDefaultThatItsConstructorReplaces_KeepsIt()
    {
        MachineProbe next = Builds("record T(int Z«, string? A = null») { «public string? A { get; set; } = A ?? \"none\";» " + Settable + " = Z; }", "A: null").Next;
        object machine = next.Create();
        object held = machine.GetType().GetField("Held")!.GetValue(machine)!;
        held.GetType().GetProperty("A")!.SetValue(held, null);

        object restored = next.Import(next.Export(machine));

        Assert.Equal(true, restored.GetType().GetMethod("Holds")!.Invoke(restored, null));
    }

    /// <summary>The object has become one that its constructor would refuse.</summary>
    private static void AssertAppended(string types, string pattern)
    {
        (MachineProbe old, MachineProbe next) = Builds(types, pattern);
        byte[] bytes = old.Export(old.Create());

        (object restored, object replayed) = (next.Import(bytes), next.Create());

        Assert.All([restored, replayed], machine => Assert.Equal(true, machine.GetType().GetMethod("Holds")!.Invoke(machine, null)));
        Assert.All([restored, replayed], machine => Assert.Equal(bytes, next.Export(machine)));
    }

    private static (MachineProbe Old, MachineProbe Next) Builds(string types, string pattern)
    {
        string[] parts = $"public {types} [StateMachine] public partial class M {{ public T Held = new(1) {{ Z = -1 }}; public M() => Held.Z++; public bool Holds() => Held is {{ Z: 0«, {pattern}» }}; }}".Split('«', '»');
        MachineProbe old = MachineProbe.Of(Consumer.Of(string.Concat(parts.Where((_, index) => index % 2 == 0))).Load(), "M");
        return (old, MachineProbe.Of(Consumer.Recorded(old.Contract.Text, string.Concat(parts)).Load(), "M"));
    }
}
