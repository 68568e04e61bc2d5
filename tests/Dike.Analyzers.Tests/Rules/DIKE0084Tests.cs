using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0084Tests
{
    [Fact]
    public Task Members_ThatNeverChange_AreReported() => MarkedLines.AssertAsync(Verify.WithUsings("""
        public sealed record Plan(string Name, decimal Price);
        public abstract class Base<T>
        {
            protected readonly int Inherited = 3;
            protected readonly T Generic = default!;
        }
        [StateMachine] public partial class M : Base<int> // DIKE0084 'Inherited'
        {
            private readonly int _fee = 1; // DIKE0084 make it const
            private readonly string _currency = "EUR"; // DIKE0084 make it const
            private readonly DayOfWeek _day = DayOfWeek.Monday; // DIKE0084 make it const
            public decimal Rate { get; } = 0.19m; // DIKE0084 make it const
            private readonly int? _limit = 5; // DIKE0084 make it static readonly
            private readonly TimeSpan _grace = TimeSpan.FromDays(3) * 2; // DIKE0084 make it static readonly
            private readonly Plan _plan = new("free", 0); // DIKE0084 make it static readonly
            private readonly System.Collections.Immutable.ImmutableArray<int> _steps = [1, 2]; // DIKE0084 make it static readonly
            private readonly IReadOnlyList<string> _names = ["a"]; // DIKE0084 make it static readonly
            private readonly int _computed = Twice(2); // DIKE0084 make it static readonly
            private long _total;
            public M() => _total = _fee + _grace.Days;
            private static int Twice(int n) => 2 * n;
        }
        """));

    [SlowFact]
    public Task NearMisses_AreQuiet() => MarkedLines.AssertAsync(Verify.WithUsings("""
        public sealed class Box { public int Count; }
        public interface IShape;
        public sealed class Circle : IShape { public int Radius { get; set; } }
        public struct Point { public int X; public void Move() => X++; }
        [StateMachine] public partial class M
        {
            private const int Fee = 1;
            private static readonly TimeSpan Grace = TimeSpan.FromDays(3);
            private int _changes = 1;
            public int Settable { get; private set; } = 1;
            public int Computed => 1;
            private readonly List<int> _list = [];
            private readonly StateDictionary<int, int> _table = [];
            private readonly int[] _slots = new int[3];
            private readonly Box _box = new();
            private readonly IShape _shape = new Circle();
            private readonly IReadOnlyList<Box> _boxes = [new()];
            private readonly int _atSignUp = 1, _swapped = 2;
            private readonly Point _moved = new(), _set = new();
            [Transient] private readonly int _cached = 1;
            [RenamedFrom("_old")] private readonly int _migrated = 1;
            private readonly Guid _id = Guid.NewGuid(); // DIKE0003
            public M() { _atSignUp = 2; (_changes, _swapped) = (1, 3); _moved.Move(); _set.X = 1; }
            [Migrate(nameof(_migrated))] private static int Convert(int old) => old * 2;
        }
        [StateMachine] public partial class Own : ISnapshotState<int>
        {
            private readonly int _fee = 1;
            private int _total;
            public int Export() => _total;
            public void Import(int total) => _total = total;
        }
        """));

    [SlowTheory]
    [InlineData("private readonly int _fee = 1;", "private const int _fee = 1;")]
    [InlineData("readonly TimeSpan _grace = TimeSpan.FromDays(3);", "static readonly TimeSpan _grace = TimeSpan.FromDays(3);")]
    [InlineData("private readonly int _fee = 1; [Query] public int Fee() => this._fee;", null)]
    [InlineData("public readonly int Fee = 1;", null)]
    public Task Fix_MakesAPrivateFieldAConstant(string members, string? expected) => Shop.FixesAsync<DIKE0084Fix>(members, expected);
}
