using System.Collections.Immutable;
using Dike.TestCluster.Tests.Workflows;
using Dike.Workflows;

namespace Dike.Testing.Tests.Workflows;

/// <summary>Draws workflows and their commands. Each command must give the same bytes and outputs with and without a suspended run.</summary>
public sealed class SuspendedRunTests
{
    public static TheoryData<int> Seeds { get; } = [.. Enumerable.Range(1, Tier.Pick(3, 30))];

    [SlowTheory]
    [MemberData(nameof(Seeds))]
    public void DrawnWorkflows_GiveTheSameResults(int seed)
    {
        var random = new Random(seed);
        int continued = 0;
        for (int instance = 0; instance < 200; instance++)
        {
            ImmutableArray<Statement> script = Script.Draw(random, Op.Child, depth: 7);
            var replicas = new Triplets<Player>(random);
            replicas.Apply((machine, context) => replicas.Engine.Start(machine, context, [script, script.Length - 1]));
            Play(replicas, random, ("signal Ping", () => new Ping()), commands: 80, cancelOdds: 25);
            continued += replicas.Continued;
        }

        Assert.InRange(continued, 500, int.MaxValue);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(Seeds))]
    public void WorkflowThatChangesItsValues_GivesTheSameResults(int seed)
    {
        var random = new Random(seed);
        int continued = 0;
        for (int steps = 20; steps < 30; steps++)
        {
            var replicas = new Triplets<Hoarder>(random);
            replicas.Apply((machine, context) => replicas.Engine.Start(machine, context, [NewSack(), steps]));
            Play(replicas, random, ("signal Sack", NewSack), commands: 200, cancelOdds: 300);
            continued += replicas.Continued;
        }

        Assert.InRange(continued, 150, int.MaxValue);
    }

    [SlowFact]
    public void WorkflowOverTheLimitOfSteps_FailsAlike()
    {
        var replicas = new Triplets<Tally>(new Random(1));
        replicas.Apply((machine, context) => replicas.Engine.Start(machine, context, [WorkflowReplay.MaxSteps + 1, 1]));
        for (int step = 0; step < WorkflowReplay.MaxSteps; step++)
        {
            replicas.Apply((machine, context) => replicas.Engine.Signal(machine, context, "signal Tick", new Tick()));
        }

        Assert.Equal(WorkflowPhase.Failed, replicas.History.Phase);
        Assert.Equal(WorkflowReplay.MaxSteps - 1, replicas.Continued);
    }

    [Fact]
    public void StartingSignals_ReachTheirInstancesAlike()
    {
        var random = new Random(1);
        var replicas = new Triplets<Relay>(random);
        WorkflowEngine<Relay> engine = replicas.Engine;
        List<string?> progress = [];
        int sent = 0;
        for (int turn = 0; turn < 400 && (sent < 60 || !replicas.History.HasEnded); turn++)
        {
            if (sent < 60 && (random.Next(3) > 0 || replicas.History.Phase != WorkflowPhase.Running))
            {
                int number = sent++;
                replicas.Apply((machine, context) => engine.SignalOrStart(machine, context, "signal Baton", new Baton(number), [number]));
            }
            else
            {
                int step = replicas.History.Steps.FindIndex(one => one is { Kind: StepKind.Delay, IsUnderWay: true });
                replicas.Apply((machine, context) => engine.Wake(machine, context, step));
            }

            progress.Add(replicas.History.Progress);
        }

        Assert.Equal(Enumerable.Range(0, 60).Select(number => $"{number - (number % 3)} has {number}"), progress.OfType<string>().Distinct());
        Assert.InRange(replicas.Continued, 30, int.MaxValue);
    }

    private static Sack NewSack() => new() { Items = { 7 } };

    private static void Play<T>(Triplets<T> replicas, Random random, (string Name, Func<object> Make) signal, int commands, int cancelOdds)
        where T : class, IStateMachine<T>
    {
        WorkflowEngine<T> engine = replicas.Engine;
        for (int command = 0; command < commands && replicas.History is { HasEnded: false } history; command++)
        {
            // A child that has failed may be retried, and then answers again.
            int[] open =
            [
                .. from one in history.Steps.Index()
                   where one.Item.IsUnderWay || (one.Item is { Kind: StepKind.Workflow, Outcome: WorkflowStepOutcome.Failed } && random.Next(4) == 0)
                   select one.Index,
            ];
            if (random.Next(cancelOdds) == 0)
            {
                WorkflowCancelMode mode = random.Next(4) == 0 ? WorkflowCancelMode.Abandon : WorkflowCancelMode.Wait;
                replicas.Apply((machine, context) => engine.Cancel(machine, context, mode));
            }
            else if (history.Phase == WorkflowPhase.Failed && random.Next(2) == 0)
            {
                bool fromStart = random.Next(4) == 0;
                replicas.Apply((machine, context) => engine.Retry(machine, context, fromStart));
            }
            else if (history.Steps.Count == 0)
            {
                replicas.Apply((machine, context) => engine.Wake(machine, context, WorkflowInstance<T>.NextRound));
            }
            else if (open.Length == 0 || random.Next(6) == 0)
            {
                replicas.Apply((machine, context) => engine.Signal(machine, context, signal.Name, signal.Make()));
            }
            else
            {
                replicas.Apply(DrawOutcome(engine, history, open[random.Next(open.Length)], random));
            }
        }
    }

    private static Func<T, CommandContext, Reply> DrawOutcome<T>(WorkflowEngine<T> engine, WorkflowHistory history, int index, Random random)
        where T : class, IStateMachine<T>
    {
        StoredStep step = history.Steps[index];
        string? error = random.Next(20) switch
        {
            0 => "half a pair \ud83d",
            < 4 => "down",
            _ => null,
        };
        bool isDefinite = error is not null && random.Next(2) == 0;
        string? code = isDefinite ? WorkflowCodes.Cancelled : null;
        return step.Kind switch
        {
            StepKind.Delay or StepKind.Signal => (machine, context) => engine.Wake(machine, context, index),
            StepKind.Effect => (machine, context) =>
                engine.ReceiveEffect(machine, context, step.Id, EffectErrors.ToStored(error, !isDefinite, code: null), NewSack()),
            _ => (machine, context) => engine.Receive(machine, context, step.Id, code, error, index),
        };
    }
}
