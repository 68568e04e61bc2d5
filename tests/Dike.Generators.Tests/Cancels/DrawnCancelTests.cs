using System.Collections.Immutable;
using Dike.Wire;
using Dike.Workflows;
using Microsoft.CodeAnalysis;
using static System.FormattableString;
using Helper = System.Func<
    System.Func<int, System.Threading.CancellationToken, Dike.Workflows.WorkflowTask<int>>, Dike.Generators.Tests.Cancels.Dice,
    System.Threading.CancellationToken, Dike.Workflows.WorkflowTask>;
using Plain = System.Func<
    System.Func<int, System.Threading.CancellationToken, System.Threading.Tasks.Task<int>>, Dike.Generators.Tests.Cancels.Dice,
    System.Threading.CancellationToken, System.Threading.Tasks.Task>;

namespace Dike.Generators.Tests.Cancels;

/// <summary>
/// Draws methods, and cancels each at every step. A workflow must take the same steps as the same method under a cancellation token.
/// The build may refuse a method instead, but only one with an await that the compiler drops.
/// </summary>
public sealed class DrawnCancelTests
{
    private const int Methods = 40;

    public static MatrixTheoryData<int, OptimizationLevel> Builds { get; } =
        new(Enumerable.Range(1, Tier.Pick(1, 15)), [OptimizationLevel.Debug, OptimizationLevel.Release]);

    [SlowTheory]
    [MemberData(nameof(Builds))]
    public async Task Cancel_StopsTheSameStepsAsAToken(int seed, OptimizationLevel level)
    {
        var random = new Random(seed);
        string[] bodies = [.. Enumerable.Range(0, Methods).Select(index => new DrawnMethod(random, MayDrop(index)).Draw())];
        string source = SourceOf(bodies, "Dike.Workflows.WorkflowTask", "Dike.Workflows.WorkflowCancelledException");
        Compilation library = HelperLibrary.Compile(source, level);
        Type helpers = HelperLibrary.Load(library);
        Type plain = HelperLibrary.Load(HelperLibrary.Compile(SourceOf(bodies, "Task", "System.OperationCanceledException"), level));

        ImmutableArray<Diagnostic> errors = await HelperLibrary.CheckAsync(library);
        Assert.All(errors, error => Assert.True(error.Id == "DIKE0105" && MayDrop(IndexOf(error)), $"{error}\n{bodies[IndexOf(error)]}"));
        Assert.NotEmpty(errors);

        int compared = 0;
        foreach (int index in Enumerable.Range(0, Methods).Except(errors.Select(IndexOf)))
        {
            string name = Invariant($"M{index}");
            compared += Compare(helpers.GetMethod(name)!.CreateDelegate<Helper>(), plain.GetMethod(name)!.CreateDelegate<Plain>(), bodies[index]);
        }

        Assert.InRange(compared, 5 * Methods, int.MaxValue);
    }

    private static bool MayDrop(int index) => index % 4 == 0;

    /// <summary>Each method has one line, after the first.</summary>
    private static int IndexOf(Diagnostic error) => Math.Max(error.Location.GetLineSpan().StartLinePosition.Line - 1, 0);

    private static string SourceOf(string[] bodies, string task, string cancelled)
    {
        const string Parameters = "Func<int, CancellationToken, JOB<int>> step, Dike.Generators.Tests.Cancels.Dice dice, CancellationToken token";
        IEnumerable<string> lines =
        [
            $"using Cancelled = {cancelled}; public static partial class Helpers {{ const bool Off = false; static partial void Unwritten(int n);",
            .. bodies.Select((body, index) => Invariant($"public static async JOB M{index}({Parameters}) {{ {body} }}")),
            "}",
        ];
        return string.Join('\n', lines).Replace("JOB", task, StringComparison.Ordinal);
    }

    /// <returns>At how many steps it has cancelled.</returns>
    private static int Compare(Helper helper, Plain plain, string body)
    {
        int steps = RunPlain(plain, cancelAt: -1).Steps.Count;
        for (int cancelAt = 0; cancelAt < steps; cancelAt++)
        {
            (List<int> expected, WorkflowPhase phase) = RunPlain(plain, cancelAt);

            // Every other instance begins before the level rises.
            int level = FeatureLevels.CheckedBlocks - (cancelAt % 2);
            var instance = HostedHelper.Start(level, (_, step) => helper(step, new Dice(), default));
            for (int step = 0; step < cancelAt; step++)
            {
                instance.Answer();
            }

            instance.Level = FeatureLevels.CheckedBlocks;
            instance.Cancel();
            instance.Finish();
            Assert.True(
                expected.SequenceEqual(instance.Done) && phase == instance.History.Phase,
                Invariant($"Begun at level {level}, and cancelled after {cancelAt} steps: expected {string.Join(' ', expected)} {phase}, ")
                + $"got {string.Join(' ', instance.Done)} {instance.History.Phase} {instance.History.Error}\n{body}");
        }

        return steps;
    }

    /// <summary>No step waits, so the method has ended when it returns.</summary>
    private static (List<int> Steps, WorkflowPhase Phase) RunPlain(Plain plain, int cancelAt)
    {
        using var source = new CancellationTokenSource();
        List<int> done = [];
        Task run = plain(Step, new Dice(), source.Token);
        Assert.True(run.IsCanceled || run.IsCompletedSuccessfully);
        return (done, run.IsCanceled ? WorkflowPhase.Cancelled : WorkflowPhase.Completed);

        Task<int> Step(int number, CancellationToken token)
        {
            if (done.Count == cancelAt)
            {
                source.Cancel();
            }

            token.ThrowIfCancellationRequested();
            done.Add(number);
            return Task.FromResult(1);
        }
    }
}
