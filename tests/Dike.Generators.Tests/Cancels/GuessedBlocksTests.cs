using System.Reflection.PortableExecutable;
using System.Text.RegularExpressions;
using Dike.Generators.Identity;
using Dike.Generators.Tests.Consumers;
using Dike.Generators.Tests.Identity;
using Dike.Wire;
using Dike.Workflows;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Step = System.Func<int, System.Threading.CancellationToken, Dike.Workflows.WorkflowTask<int>>;

namespace Dike.Generators.Tests.Cancels;

/// <summary>Feature level 7 takes the awaits of these loops in a wrong order. Its commands must keep their results.</summary>
public sealed partial class GuessedBlocksTests
{
    private const int Old = FeatureLevels.CheckedBlocks - 1, New = FeatureLevels.CheckedBlocks;
    private const int Ask = 1, Book = 2, Refund = 3;

    private const string Source = """
        using Dike.Workflows;

        public static class Helpers
        {
            public static async WorkflowTask Serve(Func<int, CancellationToken, WorkflowTask<int>> step)
            {
                while (await step(1, default) is var order)
                {
                    try { await step(2, default); }
                    finally { await step(3, default); }
                }
            }

            public static async WorkflowTask Confirm(Func<int, CancellationToken, WorkflowTask<int>> step, Func<WorkflowTask> wait)
            {
                while (await step(1, default) is var order)
                {
                    try { order++; }
                    finally { await wait(); }
                }
            }

            public static async WorkflowTask GiveUp(Func<int, CancellationToken, WorkflowTask<int>> step)
            {
                try { await step(2, default); }
                finally { await step(3, default); throw new WorkflowCancelledException(); }
            }
        }
        """;

    private static readonly Compilation Library = HelperLibrary.Compile(Source);
    private static readonly Type Helpers = HelperLibrary.Load(Library);

    [Theory]
    [InlineData(Old, Old, new[] { Ask, Book })]
    [InlineData(Old, New, new[] { Ask, Refund })]
    [InlineData(New, New, new[] { Ask, Refund })]
    public void Cancel_GoesByTheLevelOfItsCommand(int atStart, int atCancel, int[] expected)
    {
        var instance = HostedHelper.Start(atStart, (_, step) => Call("Serve", step));
        instance.Answer();
        instance.Level = atCancel;
        instance.Cancel();
        instance.Finish();

        Assert.Equal(expected, instance.Done);
        Assert.Equal(WorkflowPhase.Cancelled, instance.History.Phase);
    }

    [Fact]
    public void CancelThatHasSparedAStep_StillRunsTheFinallyOnceTheLevelRises()
    {
        var instance = HostedHelper.Start(Old, (_, step) => Call("Serve", step));
        instance.Answer();
        instance.Cancel();
        instance.Level = New;
        instance.Finish();

        Assert.Equal([Ask, Book, Refund], instance.Done);
    }

    [Fact]
    public void RefundThatWasStopped_StaysSoOnceTheLevelRises()
    {
        var instance = HostedHelper.Start(Old, (_, step) => Call("Serve", step));
        instance.Answer();
        instance.Answer();
        instance.Cancel();
        instance.Level = New;
        instance.Finish();

        Assert.Equal([Ask, Book], instance.Done);
        Assert.Equal(WorkflowPhase.Cancelled, instance.History.Phase);
    }

    [Fact]
    public void RefundThatFailsUnderACancel_LeavesTheCompensationOpen()
    {
        var instance = HostedHelper.Start(Old, (_, step) => Call("Serve", step));
        instance.Answer();
        instance.Answer();
        instance.Level = New;
        instance.Cancel();
        instance.Answer("declined");

        Assert.Equal((WorkflowPhase.Failed, OpenWork.Compensation), (instance.History.Phase, instance.History.Open));
    }

    [Theory]
    [InlineData(Old)]
    [InlineData(New)]
    public void TimeLimit_RunsTheFinally(int atStart)
    {
        var instance = HostedHelper.Start(atStart, (flow, step) => flow.Within(TimeSpan.FromSeconds(1), () => Call("Serve", step)));
        instance.Answer();
        instance.Level = New;
        instance.Wake(step: 0);
        instance.Finish();

        Assert.Equal([Ask, Refund], instance.Done);
        Assert.Equal(nameof(DikeWorkflowTimeoutException), instance.History.Error);
    }

    [Theory]
    [InlineData(Old, WorkflowStepOutcome.Cancelled)]
    [InlineData(New, WorkflowStepOutcome.Pending)]
    public void TimeLimit_EndsAWaitInAFinallyOnlyIfTheReplayWouldGiveItNoSignal(int atStart, WorkflowStepOutcome expected)
    {
        var instance = HostedHelper.Start(atStart, (flow, step) => flow.Within(TimeSpan.FromSeconds(1), () => Call("Confirm", step, WaitOf(flow))));
        instance.Answer();
        instance.Level = New;
        instance.Wake(step: 0);

        Assert.Equal(expected, instance.History.Steps.Single(step => step.Kind == StepKind.Signal).Outcome);

        static Func<WorkflowTask> WaitOf(WorkflowContext flow) =>
            () => flow.Replay.Wait(new WorkflowTask(), flow.Replay.Catalog.Steps["signal Ping"], length: null);
    }

    [Fact]
    public void FinallyThatThrows_IsFoundWithoutAFieldForItsException()
    {
        var instance = HostedHelper.Start(New, (_, step) => Call("GiveUp", step));
        instance.Answer();
        instance.Cancel();
        instance.Finish();

        Assert.Equal([Book, Refund], instance.Done);
    }

    [Fact]
    public void Lists_KeepTheGuessAndTheHashOfTheLibrary()
    {
        Assert.Contains("""("Helpers/Serve/", "-f-", Checked = "--f")""", Library.SyntaxTrees.Last().ToString(), StringComparison.Ordinal);
        Assert.Equal(HashOf(WithOnlyGuesses()), HashOf(Library));

        static string HashOf(Compilation library)
        {
            using var image = new PEReader(new MemoryStream(BuiltCode.Emit(library)));
            return LibraryHash.Of(image);
        }
    }

    [SlowFact]
    public async Task LibraryWithOnlyGuesses_IsRefused()
    {
        Assert.False(BlockTable.AreCheckedIn(HelperLibrary.Load(WithOnlyGuesses()).Assembly));
        Assert.True(BlockTable.AreCheckedIn(Helpers.Assembly));
        Assert.Empty(await HelperLibrary.CheckAsync(UserOf(Library)));
        Diagnostic error = Assert.Single(await HelperLibrary.CheckAsync(UserOf(WithOnlyGuesses())));
        Assert.Contains("the library Library: an earlier Dike has compiled it", error.GetMessage(null), StringComparison.Ordinal);

        static CSharpCompilation UserOf(Compilation library) => Consumer.Compile("""[assembly: Dike.Workflows.DikeWorkflowBlocks("", "")]""")
            .AddReferences(MetadataReference.CreateFromImage(BuiltCode.Emit(library)));
    }

    private static WorkflowTask Call(string helper, Step step, params object[] others) =>
        (WorkflowTask)Helpers.GetMethod(helper)!.Invoke(null, [step, .. others])!;

    /// <summary>The library as release 0.5 compiles it.</summary>
    private static Compilation WithOnlyGuesses()
    {
        SyntaxTree lists = Library.SyntaxTrees.Last();
        string guesses = CheckedList().Replace(lists.ToString(), "");
        return Library.ReplaceSyntaxTree(lists, CSharpSyntaxTree.ParseText(guesses, (CSharpParseOptions)lists.Options));
    }

    [GeneratedRegex(", Checked = \"[-cf]*\"")]
    private static partial Regex CheckedList();
}
