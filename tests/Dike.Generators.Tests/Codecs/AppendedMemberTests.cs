using Dike.Generators.Tests.Consumers;

namespace Dike.Generators.Tests.Codecs;

/// <summary>A member that is appended to a class is the same in a snapshot of the old build and behind that build's commands, or it is no addition. What stands between « and » is what the new build adds.</summary>
public sealed class AppendedMemberTests
{
    private const string Check = "public int Z { get; set; } = Z > 0 ? Z : throw new FormatException();";
    private const string Guard = "ArgumentOutOfRangeException.ThrowIfZero(z); Z = z;";
    private const string Settable = "public int Z { get; set; }";

    [Theory]
    [InlineData("record T(int Z«, string? A = null») { " + Check + " }", "A: null")]
    [InlineData("record T(int Z«, int A = 3») { " + Check + " }", "A: 3")]
    [InlineData("class T(int Z«, int a = 3») { " + Check + " «public int A { get; } = a;» }", "A: 3")]
    [InlineData("class T { public T(int z«, int a = 3») { " + Guard + " «ArgumentOutOfRangeException.ThrowIfZero(a); A = a;» } " + Settable + " «public int A { get; }» }", "A: 3")]
    [InlineData("class T { public T(int z«, int a = 3») { " + Guard + " «this.a = a;» } " + Settable + " «public int a;» }", "a: 3")]
    [InlineData("class T { public T(int z«, int a = 3, int b = 4») { " + Guard + " «(B, A) = (b, a);» } " + Settable + " «public int A, B;» }", "A: 3, B: 4")]
    [InlineData("record T(int Z«, int A = 3») : B(«A») { " + Check + " } public abstract record B(«int A»);", "A: 3")]
    [InlineData("class T : B { public T(int z«, int a = 3») : base(«a: a») { " + Guard + " } " + Settable + " } public class B { public B(«int b = 0, int a = 0») { «A = a;» } «public int A;» }", "A: 3")]
    [InlineData("class T(int z«, int[]? a = null, int b = 0») { public int Z = z; «public int[] A = a ?? [7]; public int B = b > 0 ? b : 9;» }", "A: [7], B: 9")]
    [InlineData("class T { public T(int z«, int a = 3») { Z = z; «a++; A = a;» } " + Settable + " «public int A;» }", "A: 4")]
    [InlineData("class T { public T(int z«, int a = 3») { Z = z; «if (a > 5) A = a;» } " + Settable + " «public int A;» }", "A: 0")]
    [InlineData("class T { public T(int z«, int a = 3») { Z = z; «if (a < 5) return; A = a;» } " + Settable + " «public int A;» }", "A: 0")]
    [InlineData("class T { public T(int z«, int a = 3, int b = 4») { Z = z; «(A, B) = (b, a);» } " + Settable + " «public int A, B;» }", "A: 4, B: 3")]
    [InlineData("class T(int z«, int a = 3») : B(«5, a») { public int Z = z; } public class B(«int a, int b») { «public int A = a + (0 * b);» }", "A: 5")]
    public void Import_ParameterWasAppended_TheConstructorRefusesNothingAndTheMemberIsAsInAReplay(string types, string pattern) => AssertAppended(types, pattern);

    [Theory]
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
    public void Import_MemberWithAPlainInitializerWasAppended_HasThatValue(string member, string pattern) => AssertAppended($"record T(int Z) {{ {Check} «public {member}» }}", "A: " + pattern);

    [Theory]
    [InlineData("class T { public T(int z) { Z = z; «A = 3;» } " + Settable + " «public int A;» }")]
    [InlineData("class T(int z) : B { public int Z = z; } public class B { public B() { «A = 3;» } «public int A;» }")]
    [InlineData("class T { public T(int z«, string? a = null») { " + Guard + " «A = a?.Trim();» } " + Settable + " «public string? A;» }")]
    [InlineData("class T(int z«, int? a = null») { public int Z = z; «public int? A = a ?? 2 * z;» }")]
    [InlineData("class T(int z«, int? a = null») { public int Z = 9 / z; «public int? A = a ?? 2;» }")]
    [InlineData("class T(int Z«, int? a = null») { " + Check + " «public int? A = a ?? 2;» }")]
    [InlineData("class T { public T(int z«, int? a = null») { Z = z; «A = a ?? Z;» } " + Settable + " «public int? A;» }")]
    [InlineData("class T { public T(int z«, int? a = null») { Z = z; «A = a ?? 2;» } public int Z { get; set => field = 9 / value; } «public int? A;» }")]
    [InlineData("class T(int z) { public int Z = z; «public int A = z;» }")]
    [InlineData("class T(int z) { public int Z = z; «public List<int> A = [1];» }")]
    [InlineData("class T(int z) { public int Z = z; «public string A = null!;» }")]
    [InlineData("class T(int z) { public int Z = z; «public DayOfWeek A = Mine.Monday;» } public static class Mine { public const DayOfWeek Monday = DayOfWeek.Friday; }")]
    public void Contract_MemberThatAReaderCannotMakeUp_HasNoValueInOldData(string types) =>
        Assert.Matches(@"\nM member \{T\}\.A \| 2 \| [^=\n]+\n", Builds(types, "").Next.Contract.Text);

    [Theory]
    [InlineData("int A = 0;", "int A;")]
    [InlineData("long A = 3;", "long A = 3L;")]
    [InlineData("string A = \"\";", "string A = String.Empty;")]
    [InlineData("DayOfWeek A = DayOfWeek.Sunday;", "DayOfWeek A = default;")]
    [InlineData("List<int> A = [];", "List<int> A = new();")]
    public void Contract_AnotherSpellingOfTheInitializer_IsTheSame(string one, string other)
    {
        Assert.Equal(TextOf(one), TextOf(other));

        static string TextOf(string member) => Builds($"class T(int z) {{ public int Z = z; «public {member}» }}", "").Next.Contract.Text;
    }

    /// <summary>The object has become one that its constructor would refuse.</summary>
    private static void AssertAppended(string types, string pattern)
    {
        (MachineProbe old, MachineProbe next) = Builds(types, pattern);
        byte[] bytes = old.Export(old.Create());

        (object restored, object replayed) = (next.Import(bytes), next.Create());

        Assert.All([restored, replayed], machine => Assert.Equal(true, machine.GetType().GetMethod("Holds")!.Invoke(machine, null)));
        Assert.Equal(next.Export(replayed), next.Export(restored));
    }

    private static (MachineProbe Old, MachineProbe Next) Builds(string types, string pattern)
    {
        string[] parts = $"public {types} [StateMachine] public partial class M {{ public T Held = new(1) {{ Z = -1 }}; public M() => Held.Z++; public bool Holds() => Held is {{ Z: 0«, {pattern}» }}; }}".Split('«', '»');
        MachineProbe old = MachineProbe.Of(Consumer.Of(string.Concat(parts.Where((_, index) => index % 2 == 0))).Load(), "M");
        return (old, MachineProbe.Of(Consumer.Recorded(old.Contract.Text, string.Concat(parts)).Load(), "M"));
    }
}
