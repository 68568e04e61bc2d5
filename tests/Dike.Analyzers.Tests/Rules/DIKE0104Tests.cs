using System.Collections.Immutable;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0104Tests
{
    [Fact]
    public Task Race_IsReportedIfWorkCanLoseIt() => MarkedLines.AssertAsync(Verify.WithUsings("""
        using Dike.Workflows;
        record Go;
        [StateMachine, Awaits<Go>] partial class M
        {
            [Workflow] static async WorkflowTask Run(WorkflowContext<M> flow)
            {
                await WorkflowTask.WhenAny(flow.Signal<Go>(), flow.Delay(default));
                await WorkflowTask.WhenAny(flow.Start().Pay(), flow.Delay(default)); // DIKE0104 flow.Within
                await WorkflowTask.WhenAny([Stopped(flow), flow.Signal<Go>()]); // DIKE0104 Cancel()
                var late = Joined(flow);
                if (await WorkflowTask.WhenAny(late, flow.Delay(default)) != late) { return; } // DIKE0104 'late'
                await late;
            }

            static async WorkflowTask Stopped(WorkflowContext<M> flow)
            {
                var pay = flow.Start().Pay();
                await WorkflowTask.WhenAny(pay, flow.Signal<Go>());
                pay.Cancel();
            }

            static async WorkflowTask Joined(WorkflowContext<M> flow)
            {
                var pay = flow.Start().Pay();
                if (await WorkflowTask.WhenAny(pay, flow.Delay(default)) != pay) { flow.Progress = "slow"; }
                await pay;
            }

            [Effect] static Task Pay() => Task.Delay(1);
        }
        """));

    [SlowTheory]
    [InlineData("await WorkflowTask.WhenAny(b ? Approval(flow) : flow.Signal<Go>(), day);")]
    [InlineData("WorkflowTask t = b ? Approval(flow) : flow.Signal<Go>(); await WorkflowTask.WhenAny(t, day);")]
    [InlineData("WorkflowTask t; if (b) t = flow.Signal<Go>(); else t = Approval(flow); await WorkflowTask.WhenAny(t, day);")]
    [InlineData("WorkflowTask? t = null; t ??= Approval(flow); var u = t; await WorkflowTask.WhenAny((u), day);")]
    [InlineData("await WorkflowTask.WhenAny(b switch { true => Approval(flow), _ => day }, day);")]
    [InlineData("var (t, u) = (Approval(flow), day); await WorkflowTask.WhenAny(t, u);")]
    [InlineData("await WorkflowTask.WhenAny(new[] { Approval(flow), day });")]
    [InlineData("var all = new List<WorkflowTask> { day }; all.Add(flow.Start().Pay()); await WorkflowTask.WhenAny(all);")]
    [InlineData("await WorkflowTask.WhenAny(Enumerable.Range(0, 2).Select(_ => flow.Start().Pay()));")]
    [InlineData("await WorkflowTask.WhenAny(WorkflowTask.WhenAll(flow.Start().Pay(), day), flow.Signal<Go>());")]
    [InlineData("await WorkflowTask.WhenAny(flow.Within(TimeSpan.FromDays(2), () => flow.Start().Pay()), day);")]
    [InlineData("Func<WorkflowTask> ask = async () => await flow.Signal<Go>(); await WorkflowTask.WhenAny(ask(), day);")]
    [InlineData("await Race(Approval(flow)); async WorkflowTask Race(WorkflowTask t) => await WorkflowTask.WhenAny(t, day);")]
    [InlineData("await WorkflowTask.WhenAny(Pay(), day); WorkflowTask Pay() => flow.Start().Pay();")]
    [InlineData("var t = Approval(flow); await WorkflowTask.WhenAny(t, day); day.Cancel();")]
    [InlineData("var t = Approval(flow); if (await WorkflowTask.WhenAny(t, day) == t) { await t; }")]
    [InlineData("while (true) { var t = Approval(flow); if (await WorkflowTask.WhenAny(t, flow.Delay(default)) == t) break; }")]
    [InlineData("var t = Approval(flow); for (int i = 0; i < 3; i++) { if (await WorkflowTask.WhenAny(t, flow.Delay(default)) == t) break; }")]
    public async Task Loser_ThatGoesOn_IsAnErrorInEverySpelling(string body)
    {
        Diagnostic said = Assert.Single(await CheckAsync(body));
        Assert.Equal(("DIKE0104", DiagnosticSeverity.Error), (said.Id, said.Severity));
    }

    [SlowTheory]
    [InlineData("await WorkflowTask.WhenAny(b ? day : flow.Signal<Go>(), Wait()); WorkflowTask Wait() => flow.Delay(default);")]
    [InlineData("await Race(flow.Signal<Go>()); async WorkflowTask Race(WorkflowTask t) => await WorkflowTask.WhenAny(t, day);")]
    [InlineData("var t = b ? Approval(flow) : flow.Signal<Go>(); try { await WorkflowTask.WhenAny(t, day); } finally { t.Cancel(); }")]
    [InlineData("WorkflowTask[] all = [Approval(flow), flow.Start().Pay()]; await WorkflowTask.WhenAny(all); foreach (var t in all) t.Cancel();")]
    [InlineData("var all = new List<WorkflowTask> { Approval(flow), Approval(flow) }; while (all.Count > 0) all.Remove(await WorkflowTask.WhenAny(all));")]
    [InlineData("var all = new List<WorkflowTask> { Approval(flow), day }; await WorkflowTask.WhenAny(all); await WorkflowTask.WhenAll(all);")]
    [InlineData("var t = Approval(flow); while (await WorkflowTask.WhenAny(t, flow.Delay(default)) != t) { flow.Progress = \"slow\"; }")]
    [InlineData("var t = Approval(flow); while (true) { if (await WorkflowTask.WhenAny(t, flow.Delay(default)) == t) break; }")]
    [InlineData("var t = Approval(flow); if (await WorkflowTask.WhenAny(t, day) == t) { return; } await t;")]
    [InlineData("var t = Approval(flow); if (await WorkflowTask.WhenAny(t, day) != t) { flow.Progress = \"slow\"; await t; }")]
    public async Task Loser_ThatOnlyWaitsOrIsSeenTo_IsQuiet(string body) => Assert.Empty(await CheckAsync(body));

    private static Task<ImmutableArray<Diagnostic>> CheckAsync(string body)
    {
        CSharpCompilation project = AnalyzerRun.Generate(AnalyzerRun.Compile(Verify.WithUsings($$"""
            using Dike.Workflows;
            record Go;
            [StateMachine, Awaits<Go>] partial class M
            {
                [Workflow] static async WorkflowTask Run(bool b, WorkflowContext<M> flow) { WorkflowTask day = flow.Delay(default); {{body}} }
                static async WorkflowTask Approval(WorkflowContext<M> flow) => await flow.Signal<Go>();
                [Effect] static Task Pay() => Task.Delay(1);
            }
            """)));
        Assert.Empty(project.GetDiagnostics(TestContext.Current.CancellationToken).Where(one => one.Severity == DiagnosticSeverity.Error));
        return AnalyzerRun.DiagnosticsAsync(project);
    }
}
