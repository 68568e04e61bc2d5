using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0015Tests
{
    [SampledTheory]
    [InlineData("private int {|DIKE0015:bookings|}; [Command] public int Book() => ++bookings;")]
    [InlineData("private readonly List<int> {|DIKE0015:bookings|} = []; [Command] public void Book(int n) => bookings.Add(n);")]
    [InlineData("private readonly PriorityQueue<int, int> {|DIKE0015:bookings|} = new(); [Command] public void Book(int n) => bookings.Enqueue(n, n);")]
    [InlineData("public int {|DIKE0015:Bookings|} { get; private set; } [Command] public int Book() => ++Bookings;")]
    [InlineData("private readonly Log {|DIKE0015:log|} = new(); [Command] public int Book() => ++log.Count; public sealed class Log { public int Count { get; set; } }")]
    [InlineData("private readonly long[] {|DIKE0015:sums|} = new long[4]; [Command] public long Book(int n) => sums[n & 3] += n;")]
    [InlineData("private readonly IList<int> {|DIKE0015:all|} = []; [Command] public void Book(int n) => all.Add(n);")]
    [InlineData("private readonly Log {|DIKE0015:log|} = new([]); [Command] public void Book(int n) => log.All.Add(n); public sealed record Log(List<int> All);")]
    [InlineData("private Func<int, int> {|DIKE0015:step|} = n => n; [Command] public void Book(int n) => step = m => m + n; [Query] public int Try() => step(1);")]
    [InlineData("private readonly int[] {|DIKE0015:seats|} = new int[4]; [Command] public void Book(int n) => seats[n] = 1; [Command] public bool Has(int n) => seats[n] > 0;")]
    public Task Field_InNoSnapshot_IsFlagged(string members) => VerifyAsync(members);

    [SampledTheory]
    [InlineData("[Transient] private int cached; [Transient] public int Shown { get; set; } [Command] public void Book() { cached++; Shown++; }")]
    [InlineData("private int cached; [Command] public int Book() => ++cached; private void OnRestored() => cached = 0;")]
    [InlineData("private readonly int[] table = [1, 2]; private readonly int limit = 7; private readonly Func<int, int> twice = n => 2 * n; private static int {|DIKE0016:s_all|}; private const int Most = 3; [Query] public int F() => table[0] + limit + twice(Most) + s_all;")]
    [InlineData("public event Action? Changed; [Command] public void Book() => Changed?.Invoke();")]
    [InlineData("private readonly int[] table = [1, 2]; private readonly int[] sums = [0]; private void OnRestored() => sums[0] = 0; [Command] public void Book() => sums[table[0] - 1] += table[1];")]
    [InlineData("private readonly System.Text.StringBuilder text = new(); [Command] public string Book(string name) { text.Clear(); text.Append(name); return text.ToString(); }")]
    [InlineData("private Func<int, int>? twice; [Command] public int Book(int n) => (twice ??= m => 2 * m)(n);")]
    [InlineData("private readonly byte[] buffer = new byte[8]; [Command] public int Book(long n) { System.Buffers.Binary.BinaryPrimitives.WriteInt64LittleEndian(buffer, n); return buffer[0]; }")]
    [InlineData("private readonly int[] counts = new int[4]; [Command] public int Book(int n) { System.MemoryExtensions.AsSpan(counts).Clear(); counts[n]++; return counts[0]; }")]
    [InlineData("private readonly System.Text.StringBuilder text = new(); [Command] public string Book(string name) { text.Length = 0; text.Append(name); return text.ToString(); }")]
    public Task Field_ThatIsNoState_IsQuiet(string members) => VerifyAsync(members);

    /// <summary>What other methods, queries among them, do for the export counts as well.</summary>
    [Theory]
    [InlineData("private int a, b; [Query] public int[] All() => [a, B]; private int B => b; [Command] public void Set(int n) => (a, b) = (n, n); public int[] Export() => All(); public void Import(int[] s) => Set(s[0]);")]
    [InlineData("private int a; private int b; public int[] Export() => Of(this); public void Import(int[] s) => (a, b) = (s[0], s[0]); private static int[] Of(M machine) => [machine.a];")]
    [InlineData("private int a; int[] ISnapshotState<int[]>.Export() => [a]; void ISnapshotState<int[]>.Import(int[] s) => a = s[0];")]
    public Task Field_UsedOnTheWay_IsQuiet(string members) => Verify.SourceAsync($"[StateMachine] public sealed partial class M : ISnapshotState<int[]> {{ {members} }}");

    [Fact]
    public Task MachineWithoutASnapshotOfItsOwn_IsQuiet() => Verify.MachineAsync("private int value; [Command] public int Add(int n) => value += n;");

    private static Task VerifyAsync(string members) => Verify.SourceAsync($$"""
        [StateMachine]
        public sealed partial class M : ISnapshotState<decimal>
        {
            private decimal balance;
            {{members}}
            public decimal Export() => balance;
            public void Import(decimal snapshot) => balance = snapshot;
        }
        """);
}
