using Dike.Compatibility;
using Dike.Wire;

namespace Dike.Workflows;

/// <summary>Decides when an instance's key goes, and what must follow from that.</summary>
internal static class WorkflowLifetime<T>
    where T : class, IStateMachine<T>
{
    private const long ShortestWaitTicks = TimeSpan.TicksPerSecond;
    private const long LongestWaitTicks = TimeSpan.TicksPerHour;

    private static bool HasOwnCommands => T.Contract.Methods.Any(method =>
        method is { IsQuery: false, IsEffect: false, IsProcedure: false }
        && !method.Name.StartsWith(GeneratedCommands.WorkflowPrefix, StringComparison.Ordinal));

    /// <summary>Names what a command's deletion of its key would drop of the workflow, or null.</summary>
    /// <exception cref="InvalidOperationException">As for <see cref="FollowForget"/>, which comes too late to roll back the fields.</exception>
    public static string? FindOwed(WorkflowEngine<T> engine, T machine, CommandContext context)
    {
        WorkflowHistory history = engine.Code.Read(machine);
        if (history.Phase is not (WorkflowPhase.Running or WorkflowPhase.Failed))
        {
            // Forget leaves them as dead letters.
            bool hasSignals = context.HasLeftSignals || history.Events.Exists(one => one.IsUnread);
            return context.IsErased && hasSignals ? "signals that its workflow has not read" : null;
        }

        if (context.DropsWork)
        {
            RefuseStartedStep(context);
        }

        return history.Phase == WorkflowPhase.Running ? "its running workflow" : "its failed workflow";
    }

    /// <summary>Follows a deletion that drops early signals or an instance, whose callers, parent and children would wait for ever.</summary>
    /// <exception cref="InvalidOperationException">The same command has started a step, whose outcome would find no instance.</exception>
    public static void FollowForget(WorkflowEngine<T> engine, T machine, CommandContext context)
    {
        if (!context.HasScopes || engine.Code.Read(machine) is not { HasEnded: false } history)
        {
            return;
        }

        RefuseStartedStep(context);
        new UpdateCallers(engine.Catalog, machine, context, history).EndRound(WorkflowPhase.Completed);
        if (context.KeepsSignals && !context.IsErased)
        {
            new UnreadSignals<T>(engine, machine, context).FollowForget(history);
        }

        if (history.Parent is { IsWaiting: true } parent)
        {
            var outcome = new AskResult(default, AskOutcome.Rejected, WorkflowCodes.Forgotten, "Its key was forgotten or erased.");
            engine.Calls.AnswerParent(context, parent, outcome, null);
        }

        foreach (StoredStep child in history.Steps.Where(step => step is { Kind: StepKind.Workflow, IsUnderWay: true }))
        {
            engine.Calls.NotifyChild(context, child, cancel: null, isWaiting: false);
        }
    }

    /// <summary>A late message must not bring back a key that is gone. If the class has commands of its own, the key may hold their data.</summary>
    public static Reply LeaveNoKey(WorkflowEngine<T> engine, WorkflowInstance<T> instance, T machine, CommandContext context)
    {
        if (instance is { HasScopes: true, History: { Phase: WorkflowPhase.NotStarted, Events.Count: 0 } }
            && (context.WasErased || !HasOwnCommands || IsUnused(engine, machine, context)))
        {
            context.Forget(dropWork: true);
        }

        return Reply.Done;
    }

    /// <summary>Takes the timers and orders that are about the key's lifetime.</summary>
    public static Reply Tidy(WorkflowEngine<T> engine, WorkflowInstance<T> instance, T machine, CommandContext context, int step)
    {
        if (step == WorkflowCatalog.ExpiredSignalStep)
        {
            return EarlySignals<T>.Refusal;
        }

        if (step == WorkflowCatalog.SignalExpiryStep && instance.History.Phase == WorkflowPhase.NotStarted)
        {
            var early = new EarlySignals<T>(engine, machine, context, instance.History);
            early.Expire();
            early.SetTimer();
            instance.Save();
            return LeaveNoKey(engine, instance, machine, context);
        }

        if (instance.History.HasEnded)
        {
            ApplyRetention(engine, machine, context, instance.History);
            return Reply.Done;
        }

        return step == WorkflowCatalog.RetentionStep ? Reply.Reject("not-ended", "This key has no workflow that has ended.") : Reply.Done;
    }

    private static void RefuseStartedStep(CommandContext context)
    {
        if (context.HasStartedWorkflowStep)
        {
            throw new InvalidOperationException(
                "A command cannot both forget its key and start a step of its workflow. Forget the key, and send it the start as a message.");
        }
    }

    /// <summary>Whether the class's own commands have left nothing on a key without an instance. A key that one of them must create stays.</summary>
    private static bool IsUnused(WorkflowEngine<T> engine, T machine, CommandContext context)
    {
        if (!context.KeepsSignals || !T.Contract.Creators.IsEmpty || context.HasPendingWork?.Invoke(context.Key) != false)
        {
            return false;
        }

        T unused = T.Create();
        engine.Catalog.HistoryOf(unused) = engine.Catalog.HistoryOf(machine);
        return Export(machine).AsSpan().SequenceEqual(Export(unused));

        static byte[] Export(T one) => EncodedArguments.Of(one, static (ref writer, value) => T.Export(value, ref writer));
    }

    /// <summary>Sets the expiry of an instance that has ended by the current <c>KeepFor</c>, or forgets it if that has passed.</summary>
    private static void ApplyRetention(WorkflowEngine<T> engine, T machine, CommandContext context, WorkflowHistory history)
    {
        engine.Calls.Timer(context.Cancel(machine), WorkflowCatalog.ExpiryStep);
        if (engine.KeepFor is not { } time)
        {
            return;
        }

        long left = history.ChangedAt + time.Ticks - context.Time.UtcTicks;

        // A rollback repeats only commands that have kept their key. The longer work has delayed the expiry, the less often it is looked at.
        if (left <= 0 && context.Level >= FeatureLevels.OwedWork && context.DelaysExpiry?.Invoke(context.Key) != false)
        {
            left = Math.Clamp(-left, ShortestWaitTicks, LongestWaitTicks);
        }

        if (left > 0)
        {
            engine.Calls.Timer(context.After(machine, TimeSpan.FromTicks(left)), WorkflowCatalog.ExpiryStep);
        }
        else
        {
            context.Forget();
        }
    }
}
