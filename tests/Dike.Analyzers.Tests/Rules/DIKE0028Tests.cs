using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0028Tests
{
    private const string Packable = "[MemoryPack.MemoryPackable] public partial ";

    [SampledTheory]
    [InlineData("class P { public List<int> Lines { get; } = []; }", "'held.Lines'", "setter")]
    [InlineData("class P { public string Status { get; } = \"new\"; [MemoryPack.MemoryPackConstructor] public P() { } public P(string status) => Status = status; }", "'held.Status'", "setter")]
    [InlineData("class P { public List<int> Lines { get; } = []; public P(List<int> lines) => Lines.AddRange(lines); [MemoryPack.MemoryPackConstructor] public P() { } }", "'held.Lines'", "setter")]
    [InlineData("class P { private decimal balance; public string Id { get; } public P(string id) { Id = id; balance = 0; } public void Add() => balance++; }", "'held.balance'", "not public")]
    [InlineData("class P { private bool isClosed; public int N { get; set => field = isClosed ? field : value; } public void Close() => isClosed = true; }", "'held.isClosed'", "not public")]
    [InlineData("class P { public int N; public event Action? Changed; }", "'held.Changed'", "subscribers")]
    [InlineData("class P { public SortedSet<int> Top { get; set; } = new(new Down()); } class Down : IComparer<int> { public int Compare(int a, int b) => b - a; }", "'held.Top'", "default comparer")]
    [InlineData("class P { static readonly IComparer<int> Down = Comparer<int>.Create((a, b) => b - a); public SortedList<int, int> Top { get; set; } = new(Down); }", "'held.Top'", "default comparer")]
    [InlineData("class P { private long balance; public long Balance => balance; public void Add() => balance++; }", "'held.balance'", "not public")]
    [InlineData("class P { private readonly List<int> lines = []; }", "'held.lines'", "not public")]
    [InlineData("class P : B; public class B { internal int N { get; set; } }", "'held.N'", "not public")]
    [InlineData("record P(string Name) { private int visits; public void Visit() => visits++; }", "'held.visits'", "not public")]
    [InlineData("record P(Q[] Inner, P? Next); " + Packable + "class Q { protected int N; }", "'held.Inner.N'", "not public")]
    [InlineData("record P(SortedSet<string> Names);", "'held.Names'", "culture")]
    [InlineData("record P(OrderedDictionary<int, int> Line);", "'held.Line'", "no formatter")]
    [InlineData("class P { public SortedDictionary<string, int> Map { get; set; } = new(StringComparer.Ordinal); }", "'held.Map'", "culture")]
    [InlineData("class P { public SortedSet<int> Top { get; set; } = new(Comparer<int>.Create((a, b) => b - a)); }", "'held.Top'", "default comparer")]
    [InlineData("class P : B { [MemoryPack.MemoryPackConstructor] P() { } public P(int id) : base(id) { } } public class B { protected B() { } protected B(int id) => Id = id; public int Id { get; } }", "'held.Id'", "setter")]
    [InlineData("class P { [MemoryPack.MemoryPackConstructor] public P(int n) : this(n, \"EUR\") { } public P(int n, string unit) => (N, Unit) = (n, unit); public int N { get; } public string Unit { get; } }", "'held.Unit'", "setter")]
    [InlineData("class P(int weight) { [MemoryPack.MemoryPackConstructor] public P() : this(0) { } public int Weight { get; } = weight; }", "'held.Weight'", "setter")]
    [InlineData("class P { public P() { for (int i = 0; i < 3; i++) Seats.Add(false); } public List<bool> Seats { get; } = []; }", "'held.Seats'", "setter")]
    [InlineData("class P { public P() => Lines = lines.AsReadOnly(); [MemoryPack.MemoryPackInclude] private List<int> lines = []; public IReadOnlyList<int> Lines { get; } }", "'held.Lines'", "setter")]
    [InlineData("class P { public P(string id) { Id = id; Pay(0); } public string Id { get; } private int balance; public void Pay(int n) => balance += n; }", "'held.balance'", "not public")]
    [InlineData("class P { public P(int n) { N = n; Note(n, 0); } public int N { get; } private int last; void Note(int a, int b) => last = b; }", "'held.last'", "not public")]
    [InlineData("class P { [MemoryPack.MemoryPackConstructor] public P() { } public P(int n) : this() => Set(n); private int last; void Set(int n) => last = n; }", "'held.last'", "not public")]
    public async Task State_WithContentThatIsNotReadBack_IsReportedWithItsPath(string types, string path, string why)
    {
        Microsoft.CodeAnalysis.Diagnostic said = Assert.Single(await AnalyzerRun.DiagnosticsAsync(Verify.InMachine($"{Packable}{types} private readonly List<P> held = [];")));
        Assert.Equal("DIKE0028", said.Id);
        Assert.StartsWith(path, said.GetMessage(null), StringComparison.Ordinal);
        Assert.Contains(why, said.GetMessage(null), StringComparison.Ordinal);
    }

    [SampledTheory]
    [InlineData("record P(string Name, List<int> Lines, SortedSet<int> Numbers) { public int Count => Lines.Count; }")]
    [InlineData("class P { public int Visits { get; private set; } public string Name { get; init; } = \"\"; public int Version { get; } = 1; private static readonly int Limit = 2; }")]
    [InlineData("class P(List<int> lines) { public List<int> Lines { get; } = lines; }")]
    [InlineData("class P { private int count; public int Count { get => count; set => count = value; } }")]
    [InlineData("class P { private readonly long cents; public P(long amount) => cents = amount; public long Amount => cents; }")]
    [InlineData("class P { [MemoryPack.MemoryPackInclude] private long balance; [MemoryPack.MemoryPackIgnore] private int a; [Transient] private int b; [field: Transient] private int C { get; set; } }")]
    [InlineData("class P { public int N; private int twice; [MemoryPack.MemoryPackOnDeserialized] private void Restored() => twice = 2 * N; }")]
    [InlineData("struct P { private int a; public readonly int B; }")]
    [InlineData("class P { public SortedSet<int> Numbers { get; set; } = new([1, 2]); }")]
    [InlineData("class P { public SortedSet<int> Numbers { get; set; } = new(Comparer<int>.Default); static readonly int[] First = [1]; public SortedSet<int> More { get; set; } = new(First); }")]
    [InlineData("class P { public readonly int Count; public P() => Count = 1; private readonly ImmutableArray<int> steps = [1]; private readonly StringComparer by = StringComparer.Ordinal; }")]
    [InlineData("class P { public P(int price, int count) { (Price, Count) = (price, count); Total = Price * Count; } public int Price { get; } public int Count { get; } public int Total { get; } }")]
    [InlineData("class P { public int[] All { get; } private readonly List<int> copy = []; public P(int[] all) { All = all; foreach (int one in all) Note(one); } void Note(int n) => copy.Add(n); }")]
    [InlineData("class P { public int N; private int twice; [MemoryPack.MemoryPackOnDeserialized] private void Restored() => Count(); void Count() => twice = 2 * N; }")]
    [InlineData("class P(int n) { public int N { get; } = n; private readonly int[] room = new int[n]; [field: Transient] public event Action? Changed; }")]
    [InlineData("class P { private int n; public int N { get => n; set => Set(ref n, value); } static void Set(ref int place, int given) => place = given; }")]
    [InlineData("class P { private bool on; private int count; public int[] All { get => new int[count]; set { foreach (int one in value) count++; if (value.Length == 1) on = true; } } }")]
    [InlineData("class P : B { public int N { get; } public P(int n) : base(2 * n) => N = n; } public class B { private readonly int twice; protected B(int given) => twice = given; }")]
    [InlineData("class P { public int N { get; } private readonly int twice; [MemoryPack.MemoryPackConstructor] public P(int n) : this(n, 2 * n) { } P(int n, int given) => (N, twice) = (n, given); }")]
    [InlineData("class P : B { public P() : base(\"circle\") { } } public class B { protected B(string kind) => Kind = kind; protected B() => Kind = \"\"; public string Kind { get; } }")]
    [InlineData("class P(int id) : B(id); public class B(int id) { public int Id { get; } = id; private readonly int[] room = new int[id]; }")]
    [InlineData("class P { public P(int n) { N = n; int half = n / 2; Note(b: half, a: 0); } public int N { get; } private int last; void Note(int a, int b) => last = b; }")]
    [InlineData("class P { public P(int[] all) { All = all; Array.ForEach(all, one => sum += one); } public int[] All { get; } private int sum; }")]
    [InlineData("class P { public P(int[] all) { All = all; Array.ForEach(all, Note); } public int[] All { get; } private int sum; void Note(int n) => sum += n; }")]
    [InlineData("class P { public P(int n) { N = n; if (n == 0) Close(); } public int N { get; } private bool isClosed; void Close() => isClosed = true; }")]
    [InlineData("class P { public P(int n) { N = n; twice = Twice(); } public int N { get; } private int twice; int Twice() => 2 * N; }")]
    [InlineData("class P { public P(string text) { Text = text; if (int.TryParse(text, out int read)) number = read; } public string Text { get; } private int number; }")]
    [InlineData("class P { public int Price { get; set; } public int Count { get; set { field = value; Sum(); } } private int total; void Sum() => total = Price * Count; }")]
    [InlineData("class P { public P(int n) { N = n; var all = new List<int>(); all.Add(n); copy = all; } public int N { get; } private readonly List<int> copy; }")]
    [InlineData("class P { public P(int[] all) { void Put(int n) => copy.Add(n); All = all; foreach (int one in all) Put(one); } public int[] All { get; } private readonly List<int> copy = []; }")]
    [InlineData("class P { public P(int[] all) { All = all; var seen = new HashSet<int>(); foreach (int one in all) if (!seen.Add(one)) return; set = seen; } public int[] All { get; } private readonly HashSet<int>? set; }")]
    [InlineData("class P { public P(int n) { N = n; twice = Twice(); } public int N { get; } private int twice; int Twice() => 2 * Once; int Once => N; }")]
    [InlineData("class P { public P() { sum = () => All.Sum(); name = nameof(All); } public List<int> All { get; set; } = []; private readonly Func<int> sum; private readonly string name; }")]
    public Task State_ThatComesBackWhole_IsQuiet(string types) => Verify.MachineAsync($"{Packable}{types} private readonly List<P> held = [];");

    [Fact]
    public async Task State_DictionaryThatIgnoresCase_IsReportedBesidesItsOrder() => Assert.Contains(
        await AnalyzerRun.DiagnosticsAsync(Verify.InMachine(Packable + "class P { public Dictionary<string, int> D { get; set; } = new(StringComparer.OrdinalIgnoreCase); } private readonly P held = new();")),
        said => said.Id == "DIKE0028");

    [Fact]
    public Task Argument_WithAPublicMemberThatIsNotReadBack_IsReported() =>
        Verify.MachineAsync(Packable + "class P { public List<int> Lines { get; } = []; } [Command] public int Put(P {|DIKE0028:one|}) => one.Lines.Count;");

    [Fact]
    public Task ArgumentsAndResults_WithPrivateMembers_AreQuiet() => Verify.MachineAsync(Packable + "class P { public int N; private int cached; } [Command] public P Put(P one) => one;");
}
