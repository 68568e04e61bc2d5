namespace Dike.Workflows;

/// <summary>
/// Writes the <see cref="CommandRefusals"/> of one command into the history. Each takes back one more piece of what the method does, so the
/// command does what its last run did up to that point.
/// </summary>
internal sealed class RefusedRun<T>(WorkflowEngine<T> engine, T machine, WorkflowHistory history, LiveCommand live, CommandRefusals refusals)
    where T : class, IStateMachine<T>
{
    private const string Unanswered = "The workflow has taken this update, but Dike has refused what it did then, and has taken that back.";

    private int _used;
    private int? _earlierState;

    /// <summary>Set once the method has had its last chance, and no step may start.</summary>
    public StoredRefusal? Final { get; private set; }

    private long Now => live.Context.Time.UtcTicks;

    private bool IsNextFinal => _used == CommandRefusals.MostCodes - 1;

    /// <summary>
    /// A refusal fails the next step, as a cancel does, so that a <c>try</c> which begins after the assignment compensates too.
    /// If the method awaits no new step, only its use of the state can tell it. Trial replays find those, before the real one.
    /// </summary>
    public void RefuseAssignments(WorkflowMethod<T> method)
    {
        WorkflowInvariant.Require(history.Live is null, "a trial replay would log and answer");
        while (_used < refusals.Codes.Length && !IsNextFinal && FindAccess(method) is var (kind, number))
        {
            history.Events.Add(new StoredRefusal(kind, refusals.Codes[_used++]).ToEvent(Now, number));
        }
    }

    /// <summary>Takes back the state and the answers of a replay that has got as far as it can.</summary>
    /// <returns>Whether the method may react to that.</returns>
    public bool RollBack(WorkflowReplay replay)
    {
        if (_used == refusals.Codes.Length)
        {
            return false;
        }

        var refusal = new StoredRefusal(RefusalKind.Rollback, refusals.Codes[_used]);
        Final = IsNextFinal ? refusal : null;
        _used++;
        _earlierState ??= engine.Catalog.State?.KeepPublished(machine) ?? -1;
        history.Events.Add(refusal.ToEvent(Now, _earlierState.Value));
        live.Updates.RejectAnswersOfRun(Reply.Reject(refusal.Code, Unanswered));
        replay.DeliverFrom(WorkflowCode<T>.CopyIfMutable(machine, out _));
        return Final is null;
    }

    /// <summary>The method that continues after an assignment: its own, or else the caller that has awaited it.</summary>
    private static TaskScope? FindContinuation(TaskScope? assigner) =>
        assigner?.Path.FirstOrDefault(method => method is not { HasEnded: true, Task.WasAwaited: true });

    private (RefusalKind Kind, int Number)? FindAccess(WorkflowMethod<T> method)
    {
        WorkflowReplay trial = engine.Code.Replay(method, machine, live.Context.Key, history);
        history.Steps.RemoveRange(trial.Recorded, history.Steps.Count - trial.Recorded);
        if (trial.Fault is not null)
        {
            return null;
        }

        if (trial.Refusals.LastAssignment is not { } last || !live.IsNew(history, last.Event))
        {
            return MayThrowFromRead(trial) ? (RefusalKind.Read, -1) : null;
        }

        // After one exception, another could cut short the compensation that the first has begun.
        List<LiveStep> awaited = trial.Steps.FindAll(step => step.Index >= trial.Recorded && step.IsAwaited);
        return last.IsCompensation || awaited.Exists(step => _used > 0 || Follows(step)) ? null : (RefusalKind.Assignment, last.Number);

        // The step of a parallel helper would tell the wrong method.
        bool Follows(LiveStep step) => !step.Task.Scope.IsCompensationBy(checkedBlocks: true)
            && (FindContinuation(last.Method) is not { } next || step.Task.Scope.IsWithin(next));
    }

    /// <summary>Only a read can tell a method that changes its state in place and returns. An update's validator must not be the reader.</summary>
    private bool MayThrowFromRead(WorkflowReplay trial) =>
        _used == 0 && trial is { HasReturned: true, Root.Failure: null, Refusals.LastRead: { IsCompensation: false } read }
        && read.Event == history.Events.Count - 1 && live.IsNew(history, read.Event)
        && !history.Events.Exists(one => one.IsUnread && StoredStep.KindOf(one.Signal) == StepKind.Update);
}
