using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0077Tests
{
    private const string Agenda = "StateSet<(long Due, int Id)>";

    [SampledTheory]
    [InlineData(Agenda, "[Query] public long A() => x.First().Due;")]
    [InlineData(Agenda, "[Query] public long[] A() => [.. x.Select(one => one.Due)];", DiagnosticSeverity.Warning)]
    [InlineData(Agenda, "[Command] public void A(long now) { foreach (var one in x) { if (one.Due > now) break; x.Remove(one); } }")]
    [InlineData(Agenda, "long Next => x.First().Due; [Command] public long A() => Next; [Query] public long B() => Next;")]
    [InlineData("StateDictionary<Slot, int>", "[Command] public int A() { var all = x.Values; return all.Take(3).Sum(); }")]
    [InlineData("StateSet<Version>", "[Query] public Version A() => x.Last();")]
    public async Task UseOfTheOrder_IsReportedOnce(string type, string members, DiagnosticSeverity severity = DiagnosticSeverity.Error)
    {
        Diagnostic said = Assert.Single(await WarningsAsync(type, members));

        Assert.Equal(("DIKE0077", severity), (said.Id, said.Severity));
        Assert.Contains("declare it as a StateSorted", said.GetMessage(null), StringComparison.Ordinal);
    }

    [SampledTheory]
    [InlineData(Agenda, "[Query] public long A() => x.Min().Due + x.Sum(one => one.Id) + x.MinBy(one => one.Due).Id + x.Count;")]
    [InlineData(Agenda, "[Query] public int A() => x.Where(one => one.Id > 0).OrderBy(one => one.Due).First().Id + x.Order().First().Id;")]
    [InlineData(Agenda, "[Query] public int A() => (from one in x where one.Id > 0 orderby one.Due select one.Id).First();")]
    [InlineData(Agenda, "[Command] public void A(long now) { x.Add((now, 1)); foreach (var one in x) { if (one.Due < now) x.Remove(one); } }")]
    [InlineData("StateDictionary<Slot, int>", "[Query] public List<int> A() => x.Values.ToList(); [Query] public int B(Slot at) => x[at];")]
    [InlineData("StateSet<OrderId>", "[Query] public OrderId[] A() => [.. x.Skip(10).Take(10)];")]
    [InlineData("StateSet<long>", "[Query] public long A() => x.First();")]
    [InlineData("StateSortedSet<(long Due, int Id)>", "[Query] public long A() => x.First().Due;")]
    public async Task OtherUses_AreNotReported(string type, string members) => Assert.Empty(await WarningsAsync(type, members));

    private static async Task<IEnumerable<Diagnostic>> WarningsAsync(string type, string members)
    {
        using var project = new UserProject($$"""
            public sealed record Slot(int Day, int Hour);
            public readonly record struct OrderId(Guid Value);
            [StateMachine] public sealed partial class M { readonly {{type}} x = []; {{members}} }
            """);
        project.MoreAnalyzers.Add(new LargeStateAnalyzer());
        return (await project.DiagnosticsAsync()).Where(said => said.Severity >= DiagnosticSeverity.Warning);
    }
}
