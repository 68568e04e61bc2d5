using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0126Tests
{
    [Fact]
    public Task Checks_ThatANodeSkips_AreReportedOnce() => MarkedLines.AssertAsync(Verify.WithUsings("""
        public sealed class Quantity
        {
            public Quantity(int count) { ArgumentOutOfRangeException.ThrowIfNegative(count); Count = count; }
            public int Count { get; set; }
        }
        public sealed class Price { public int Cents { get; set => field = value > 0 ? value : throw new ArgumentException("price"); } }
        public sealed record Line(Price Price);
        [StateMachine] public partial class M
        {
            [Command] public void Add(Quantity quantity) { } // DIKE0126 the constructor of 'Quantity'
            [Command] public void Remove(Quantity quantity) { }
            [Command] public void Order(List<Line> lines) { } // DIKE0126 the setter of 'Price.Cents'
        }
        """));

    [Fact]
    public Task NearMisses_AreQuiet() => MarkedLines.AssertAsync(Verify.WithUsings("""
        public sealed class Runs
        {
            public Runs(int count) { if (count < 0) { throw new ArgumentException("count"); } Count = count; }
            public int Count { get; }
        }
        public sealed class NotNull
        {
            public NotNull(string text) { Text = text ?? throw new ArgumentNullException(nameof(text)); }
            public string Text { get; set; }
        }
        public sealed class Inner { public int Cents { get; set => field = value > 0 ? value : throw new ArgumentException("price"); } }
        [StateMachine] public partial class M
        {
            [Command] public void Add(Runs runs, NotNull text) { }
            [Command(Internal = true)] public void Take(Inner inner) { }
            [Query] public int Read(Inner inner) => 0;
        }
        """));
}
