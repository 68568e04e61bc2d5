using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0072Tests
{
    private const string Types = "public abstract record Time; public sealed record Day(int Number) : Time; public abstract record Maybe<T>; ";

    private const string Keeper = "[StateMachine] public partial class M { private Time? at; [Command] public Time? Swap(Time next) { Time? last = at; at = next; return last; } }";

    [SampledTheory]
    [InlineData("C", "class C;")]
    [InlineData("C", "interface C : ISurrogateConverter<Time, int>;")]
    [InlineData("C", "file class C : Base<Time>;")]
    [InlineData("C", "class C : Base<DateTime>;")]
    [InlineData("C", "class C : Base<DayOfWeek>;")]
    [InlineData("C", "class C : Base<List<Time>>;")]
    [InlineData("C", "class C : Base<(int, int)>;")]
    [InlineData("C", "class C : Base<Guid?>;")]
    [InlineData("C", "class C : Base<Time[]>;")]
    [InlineData("C<>", "class C<T> : Base<T>;")]
    [InlineData("C<>", "class C<T> : Base<Time>;")]
    [InlineData("C<>", "class C<T> : Base<Maybe<T[]>>;")]
    [InlineData("C<>", "class C<T> : Base<Maybe<T>> where T : struct;")]
    [InlineData("C<>", "class C<T> : Base<Maybe<T>> where T : IDisposable;")]
    [InlineData("C<>", "class C<T> : Base<Box<T>> where T : ICollection<int>; class Box<T> where T : IEnumerable<int>;")]
    [InlineData("C", "class C : Base<Action>;")]
    [InlineData("C", "ref struct C : ISurrogateConverter<Time, int> { public static int ToSurrogate(Time time) => 0; public static Time FromSurrogate(int number) => new Day(1); }")]
    [InlineData("O<>.C", "class O<T> { public class C : Base<Maybe<T>>; }")]
    [InlineData("O.C", "class O { private class P; public class C : ISurrogateConverter<Time, P> { static P ISurrogateConverter<Time, P>.ToSurrogate(Time t) => new(); static Time ISurrogateConverter<Time, P>.FromSurrogate(P p) => new Day(1); } }")]
    [InlineData("C", "class C : Base<Time>, ISurrogateConverter<Time, long> { public new static long ToSurrogate(Time time) => 0; public static Time FromSurrogate(long number) => new Day(1); }")]
    [InlineData("C", "class C : Base<Time>; class First : Base<Time>;", "[assembly: SurrogateConverter(typeof(First))]")]
    public Task Fault_IsFlaggedAtItsAttribute(string named, string converter, string before = "") => WithBaseAsync($"{before} [assembly: {{|DIKE0072:SurrogateConverter(typeof({named}))|}}] {converter}");

    [SampledTheory]
    [InlineData("C", "class C : Base<Time>;")]
    [InlineData("C", "class C : Base<Time>;", "[assembly: SurrogateConverter(typeof(C))]")]
    [InlineData("C<>", "class C<T> : Base<Maybe<T>>;")]
    [InlineData("C<>", "class C<U> : Base<Box<U>> where U : IComparable<U>; class Box<T> where T : IComparable<T>;")]
    [InlineData("C<,>", "class C<A, B> : Base<Box<A, B>> where B : A; class Box<T, U> where U : T;")]
    [InlineData("C<Guid>", "class C<T> : Base<Maybe<T>> where T : struct;")]
    [InlineData("Base<Time>", "")]
    [InlineData("O.C", "class O { internal sealed class C : Base<System.Net.IPAddress>; }")]
    public Task NearMiss_IsQuiet(string named, string converter, string before = "") => WithBaseAsync($"{before} [assembly: SurrogateConverter(typeof({named}))] {converter}");

    [Theory]
    [InlineData("((Day)time).Number", "new Day(number)")]
    [InlineData("((Day)time).Number + {|DIKE0001:DateTime.UtcNow|}.Day", "new Day(number)")]
    [InlineData("((Day)time).Number", "new Day(int.Parse({|DIKE0033:Environment.MachineName|}, CultureInfo.InvariantCulture))")]
    public Task Converter_IsHandlerCode(string to, string from) => Verify.SourceAsync($$"""
        [assembly: SurrogateConverter(typeof(C))]
        {{Types}} {{Keeper}}
        class C : ISurrogateConverter<Time, int> { public static int ToSurrogate(Time time) => {{to}}; static Time ISurrogateConverter<Time, int>.FromSurrogate(int number) => {{from}}; }
        """);

    [Theory]
    [InlineData("Text == other.Text", "[.. box.Items]", "")]
    [InlineData("string.Equals(Text, other.Text, {|DIKE0032:StringComparison.CurrentCulture|})", "[.. box.Items]", "")]
    [InlineData("string.Equals(Text, other.Text, StringComparison.CurrentCulture)", "[.. box.Items]", "public static bool AreEqual(Box one, Box other) => one.Items.SequenceEqual(other.Items);")]
    [InlineData("Text == other.Text", "{|DIKE0062:box.Drain()|}", "")]
    public Task Converter_AsksItsValue_IsFollowed(string equals, string to, string more) => Verify.SourceAsync($$"""
        [assembly: SurrogateConverter(typeof(C))]
        sealed class Box(List<int> items) : IEquatable<Box>
        {
            public string Text => "";
            public List<int> Items { get; } = items;
            public List<int> Drain() { List<int> all = [.. Items]; Items.Clear(); return all; }
            public bool Equals(string typed) => string.Equals(Text, typed, StringComparison.CurrentCulture);
            public bool Equals(Box? other) => other is not null && (ReferenceEquals(this, other) || {{equals}});
        }
        class C : ISurrogateConverter<Box, List<int>> { public static List<int> ToSurrogate(Box box) => {{to}}; public static Box FromSurrogate(List<int> all) => new(all); {{more}} }
        [StateMachine] partial class M { private Box? box; [Command] public void Set(Box next) => box = next; }
        """);

    [Theory]
    [InlineData("List<int>", "{ {|DIKE0062:all.Sort()|}; return new([.. all]); }")]
    [InlineData("List<int>", "{ List<int> copy = [.. all]; copy.Sort(); return new([.. copy]); }")]
    [InlineData("HashSet<int>", "=> {|DIKE0005:new([.. all])|};")]
    [InlineData("HashSet<int>", "=> new([.. all.Order()]);")]
    public Task Converter_UsesItsSurrogate_IsFollowed(string surrogate, string from) => Verify.SourceAsync($$"""
        [assembly: SurrogateConverter(typeof(C))]
        sealed record Row(int[] Items);
        class C : ISurrogateConverter<Row, {{surrogate}}> { public static {{surrogate}} ToSurrogate(Row row) => [.. row.Items]; public static Row FromSurrogate({{surrogate}} all) {{from}} }
        [StateMachine] partial class M { [Command] public void Take(Row row) { } }
        """);

    [SampledTheory]
    [InlineData("/*state*/", "public Id Last;", "DIKE0021")]
    [InlineData("/*state*/", "public (int, Id) Last;", "DIKE0021")]
    [InlineData("/*member*/", "public Id Parent { get; init; }", "DIKE0021")]
    [InlineData("/*state*/", "public Id? Last; public List<Id> Others = [];", "DIKE0022")]
    [InlineData("/*member*/", "public Id? Parent { get; init; }", "DIKE0022")]
    public async Task Append_AConvertedStruct_MustBeNullable(string place, string member, string expected)
    {
        using UserProject project = await UserProject.ShippedAsync("""
            [assembly: SurrogateConverter(typeof(C))]
            readonly record struct Id(int Number);
            sealed record Order(Id Id) { /*member*/ }
            class C : ISurrogateConverter<Id, int> { public static int ToSurrogate(Id id) => id.Number; public static Id FromSurrogate(int number) => new(number); }
            [StateMachine] partial class M { public readonly List<Order> All = []; /*state*/ }
            """);

        await project.EditAsync(place, member);

        Assert.Equal([expected], (await project.DiagnosticsAsync()).Select(diagnostic => diagnostic.Id).Distinct());
    }

    [Fact]
    public Task Handler_CallsIntoAClassThatOnlyAConverterMakes_IsFollowed() => Verify.SourceAsync("""
        [assembly: SurrogateConverter(typeof(C))]
        abstract record When { public abstract long Ticks(); }
        sealed record Never : When { public override long Ticks() => 0; }
        sealed record Now : When { public override long Ticks() => DateTime.UtcNow.Ticks; }
        class C : ISurrogateConverter<When, bool> { public static bool ToSurrogate(When when) => when is Now; public static When FromSurrogate(bool isNow) => isNow ? new Now() : new Never(); }
        [StateMachine] partial class M { private When last = new Never(); [Command] public long Set(When next) => {|DIKE0001:(last = next).Ticks()|}; }
        """);

    [Theory]
    [InlineData("private Time? at; [Command(Proven = true)] public void {|DIKE0061:Add|}(int id) => all[id] = [];")]
    [InlineData("[Command(Proven = true)] public void {|DIKE0061:Add|}(int id, Time at) => all[id] = [];")]
    [InlineData("[Command(Proven = true)] public void Add(int id) => all[id] = []; [Command] public void Take(Time at) { }")]
    public Task Proof_IsOnlyForCommandsThatNoConverterHasASayIn(string members) => Verify.SourceAsync($$"""
        [assembly: SurrogateConverter(typeof(C))]
        #pragma warning disable CS0169
        {{Types}}
        class C : ISurrogateConverter<Time, int> { public static int ToSurrogate(Time time) => ((Day)time).Number; public static Time FromSurrogate(int number) => new Day(number); }
        [StateMachine] public partial class M { private readonly Dictionary<int, List<int>> all = []; {{members}} }
        """);

    [SampledTheory(IsSlow = true)]
    [InlineData("(int Month, int Day)", "(int Day, int Month)", "DIKE0021")]
    [InlineData("int Day)", "short Day)", "DIKE0021")]
    [InlineData("Length = 30", "Length = 31", "DIKE0023")]
    [InlineData("class C", "sealed class C", "")]
    public async Task Edit_OfAConverter_IsHeldAgainstTheContract(string before, string after, string expected)
    {
        using UserProject project = await UserProject.ShippedAsync($$"""
            [assembly: SurrogateConverter(typeof(C))]
            {{Types}} {{Keeper}}
            class C : ISurrogateConverter<Time, (int Month, int Day)>
            {
                const int Length = 30;
                public static (int Month, int Day) ToSurrogate(Time time) => (((Day)time).Number / Length, (short)(((Day)time).Number % Length));
                public static Time FromSurrogate((int Month, int Day) date) => new Day((date.Item1 * Length) + date.Item2);
            }
            """);

        await project.EditAsync(before, after);

        Assert.Equal(expected, string.Join(' ', (await project.DiagnosticsAsync()).Select(diagnostic => diagnostic.Id).Distinct()));
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("/*named*/", "[assembly: SurrogateConverter(typeof(C))]")]
    [InlineData("[assembly: SurrogateConverter(typeof(C))]", "")]
    public async Task Edit_AddsOrRemovesAConverterWithTheSameBytes_IsIncompatible(string before, string after)
    {
        using UserProject project = await UserProject.ShippedAsync(before + """
            readonly record struct Id(int Number);
            class C : ISurrogateConverter<Id, int> { public static int ToSurrogate(Id id) => -id.Number; public static Id FromSurrogate(int number) => new(-number); }
            [StateMachine] partial class M { public readonly List<Id> All = []; }
            """);

        await project.EditAsync(before, after);

        Assert.Equal(["DIKE0021"], (await project.DiagnosticsAsync()).Select(diagnostic => diagnostic.Id).Distinct());
    }

    private static Task WithBaseAsync(string source) => Verify.SourceAsync($$"""
        {{source}}
        {{Types}}
        class Base<T> : ISurrogateConverter<T, int> { public static int ToSurrogate(T value) => 0; public static T FromSurrogate(int number) => default!; }
        [StateMachine] public partial class M;
        """);
}
