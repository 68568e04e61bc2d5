using System.Buffers.Binary;
using Dike.Wire;

namespace Dike.Workflows;

/// <summary>Takes an instance from phase to phase, during one command.</summary>
internal sealed class WorkflowInstance<T>(WorkflowEngine<T> engine, T machine, CommandContext context, WorkflowHistory history)
    where T : class, IStateMachine<T>
{
    /// <summary>The arguments of the timers that belong to no step.</summary>
    public const int NextRound = -1, Expiry = WorkflowCatalog.ExpiryStep;

    private const string CancelledCode = "cancelled";

    public WorkflowHistory History => history;

    /// <summary>The step of a <c>catch</c> or <c>finally</c> at which the instance has failed, or null.</summary>
    public StoredStep? FailedCompensation =>
        history.Steps.Find(step => step.IsCause && engine.Catalog.Steps.GetValueOrDefault(step.Name) is { IsCompensation: true });

    private long Now => context.Time.UtcTicks;

    private StepDriver<T> Driver => field ??= new(engine.Calls, machine, context, history);

    /// <summary>Begins a round. It keeps the unread signals, and the input unless there is a new one.</summary>
    public void Begin(object?[]? input)
    {
        // A command that starts a later step has no caller who could wait for the level.
        context.RequireLevel(FeatureLevels.Background);
        if (history.HasEnded)
        {
            engine.Calls.Timer(context.Cancel(machine), Expiry);
            engine.Catalog.Result?.Clear(machine);
            history.IsCancelPending = false;
        }

        Driver.LetGo();
        StoredEvent[] unread = engine.Catalog.KeepOnly(machine, history.Events.Where(one => one.IsUnread));
        history.Steps.Clear();
        history.Events.Clear();
        history.Events.AddRange(unread);
        history.Phase = WorkflowPhase.Running;
        history.Pin = "";
        history.Error = null;
        history.StartedAt = Now;
        history.Seed = BinaryPrimitives.ReadUInt128BigEndian(context.UniqueId().ToByteArray(bigEndian: true));
        history.Secret = context.NewSecret();
        history.Rules = history.Secret is null ? WorkflowRules.Initial : WorkflowRules.KeyedIds;
        if (!history.IsCancelPending)
        {
            history.Cancel = null;
        }

        if (input is not null)
        {
            engine.Catalog.SetInput(machine, input);
        }
    }

    /// <summary>Notes the outcome of a call.</summary>
    public void Record(int index, string? code, string? error, object? value)
    {
        StoredStep step = history.Steps[index];
        step.Code = code;
        step.Error = error;
        if (error is null)
        {
            int place = engine.Catalog.Steps.GetValueOrDefault(step.Name)?.Values?.Add(machine, value) ?? -1;
            history.End(index, WorkflowStepOutcome.Succeeded, Now, place);
        }
        else if (step.Kind == StepKind.Workflow && code == CancelledCode && history.IsCancelPending)
        {
            history.IsCancelPending = !step.IsAwaited || history.Steps.Exists(other => other.IsAwaited && other != step);
            history.End(index, WorkflowStepOutcome.Cancelled, Now);
        }
        else
        {
            history.End(index, WorkflowStepOutcome.Failed, Now);
        }
    }

    public Reply Cancel(WorkflowCancelMode mode)
    {
        // A second click must not interrupt the compensation of the first.
        if (history.Cancel is null || mode > history.Cancel)
        {
            history.Cancel = mode;
            history.IsCancelPending = true;
        }

        if (history.Phase == WorkflowPhase.Failed || (history.Phase == WorkflowPhase.Running && mode == WorkflowCancelMode.Terminate))
        {
            engine.Calls.Alarm(context.Cancel(machine));
            Driver.InterruptAll();
            Finish(WorkflowPhase.Cancelled);
        }

        return Advance();
    }

    public Reply Resume(WorkflowMethod<T> method)
    {
        history.Phase = WorkflowPhase.Running;
        history.Error = null;
        history.Steps.ForEach(step => step.IsCause = false);
        Run(method);
        return Save();
    }

    /// <summary>Runs the method as far as it gets. A failed instance only collects its events, for a retry.</summary>
    public Reply Advance()
    {
        if (history.Phase != WorkflowPhase.Running)
        {
            return Save();
        }

        if (engine.Code.Choose(machine, context.Key, history.Pin) is { } method)
        {
            Run(method);
        }
        else
        {
            Fail($"The workflow was edited, and {engine.Code.FindMismatch(engine.Code.Current, machine, context.Key)}");
        }

        return Save();
    }

    public Reply Save()
    {
        if (history is { Parent: { IsWaiting: true } parent, Phase: not WorkflowPhase.Running })
        {
            AskResult outcome = history.Phase switch
            {
                WorkflowPhase.Completed => default,
                WorkflowPhase.Cancelled => new(default, AskOutcome.Rejected, CancelledCode, "The workflow was cancelled."),
                _ => new(default, AskOutcome.Failed, null, history.Error),
            };
            engine.Calls.AnswerParent(context, parent, outcome, engine.ResultOf(machine));
            history.Parent = parent with { IsWaiting = false };
        }

        history.ChangedAt = Now;
        engine.Catalog.HistoryOf(machine) = HistoryCodec.Write(history);
        return Reply.Done;
    }

    private void Run(WorkflowMethod<T> method)
    {
        WorkflowReplay replay = engine.Code.Replay(method, machine, context.Key, history);
        Driver.Drive(replay);
        if (replay.Fault is { } fault)
        {
            Fail($"The workflow cannot continue, because {fault}");
            return;
        }

        history.Pin = method.Pin;
        history.Progress = replay.Context.Progress;
        if (replay.Root.Failure is { } failure and not WorkflowCancelledException)
        {
            (failure.GetBaseException() as WorkflowStepException)?.Steps.ForEach(step => step.IsCause = true);
            Fail(failure is WorkflowStepException ? failure.Message : failure.GetType().Name);
        }
        else if (!replay.Steps.Exists(step => step.IsAwaited))
        {
            Conclude(replay);
        }
    }

    private void Conclude(WorkflowReplay replay)
    {
        if (replay.FindLostCompensation() is [var first, ..] lost)
        {
            lost.ForEach(step => step.Stored.IsCause = true);
            Fail(first.Task.Failure!.Message);
        }
        else if (replay.Root.Failure is not null)
        {
            Finish(WorkflowPhase.Cancelled);
        }
        else if (replay.NextInput is { } input)
        {
            // The next round is a command of its own, so a workflow that only starts over cannot hang its node.
            Begin(input);
            engine.Calls.Timer(context.After(machine, TimeSpan.Zero), NextRound);
        }
        else if (replay.Root.HasEnded)
        {
            engine.Catalog.Result?.Add(machine, replay.Root.Value);
            Finish(WorkflowPhase.Completed);
        }
        else
        {
            Fail("The workflow's helpers wait for each other, and for no step");
        }
    }

    private void Fail(string error)
    {
        history.Phase = WorkflowPhase.Failed;
        history.Error = error;
        engine.Calls.Alarm(context.After(machine, TimeSpan.Zero));
    }

    /// <summary>Drops all values but the result, so that an instance which has ended holds up no deploy.</summary>
    private void Finish(WorkflowPhase phase)
    {
        Driver.LetGo();
        history.Phase = phase;
        history.Events.Clear();
        engine.Catalog.KeepOnly(machine, []);
        engine.Catalog.SetInput(machine, []);
        if (engine.KeepFor is { } time)
        {
            engine.Calls.Timer(context.After(machine, time), Expiry);
        }
    }
}
