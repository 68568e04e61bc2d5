namespace Dike.Workflows;

/// <summary>The workflow that has started an instance.</summary>
/// <param name="Machine">Its wire name.</param>
/// <param name="Address">Its ring and key.</param>
/// <param name="Step">The id of its step.</param>
/// <param name="IsWaiting">Whether it is still owed the outcome.</param>
internal sealed record WorkflowParent(string Machine, DikeSender Address, Guid Step, bool IsWaiting);

/// <summary>All that an instance has recorded, except for the user's values. It is a decoded copy, so a rollback has nothing to undo.</summary>
internal sealed class WorkflowHistory
{
    public WorkflowPhase Phase { get; set; }

    /// <summary>The hash of its code. Empty until a round has run.</summary>
    public string Pin { get; set; } = "";

    /// <summary>Null until a round has run at feature level 7.</summary>
    public CodeStamp? Stamp { get; set; }

    /// <summary>The hash that the status shows. With a stamp, harmless edits do not change it.</summary>
    public string Code => Stamp?.Code ?? Pin;

    /// <summary>How many events were stored before this command, so that the code may have seen them. It is not stored.</summary>
    public int KnownEvents { get; set; }

    /// <summary>False in a command below feature level 7. It is not stored.</summary>
    public bool CanRecordPatches { get; set; } = true;

    /// <summary>Of the random numbers and the steps' ids of this round.</summary>
    public UInt128 Seed { get; set; }

    public WorkflowRules Rules { get; set; } = WorkflowRules.Initial;

    /// <summary>Of the GUIDs and the steps' ids of this round. Null under <see cref="WorkflowRules.Initial"/>.</summary>
    public IdSecret? Secret { get; set; }

    public long StartedAt { get; set; }

    public long ChangedAt { get; set; }

    public string? Progress { get; set; }

    /// <summary>It holds no message of the user's exception, because that can differ between hosts.</summary>
    public string? Error { get; set; }

    /// <summary>The code with which <c>flow.Fail</c> has given it that error, or null.</summary>
    public string? FailureCode { get; set; }

    /// <summary>The strongest cancel so far.</summary>
    public WorkflowCancelMode? Cancel { get; set; }

    /// <summary>Whether that cancel has yet to throw.</summary>
    public bool IsCancelPending { get; set; }

    public OpenWork Open { get; set; }

    /// <summary>Whether a cancel has come after the method's failure, so that the instance only waits for its helpers' compensation.</summary>
    public bool IsFailureDismissed { get; set; }

    /// <summary>By how many steps retries have raised the limit of this round.</summary>
    public int ExtraSteps { get; set; }

    public WorkflowParent? Parent { get; set; }

    public List<StoredStep> Steps { get; } = [];

    public List<StoredEvent> Events { get; } = [];

    /// <summary>The parameters for which the round has no argument, although index 0 of the <see cref="StoredInputs"/> is filled.</summary>
    public List<string> MissingInputs { get; } = [];

    /// <summary>Set only while a command runs the method. It is not stored.</summary>
    public LiveCommand? Live { get; set; }

    public bool HasEnded => Phase is WorkflowPhase.Completed or WorkflowPhase.Cancelled;

    public void End(int step, WorkflowStepOutcome outcome, long time, int value = -1)
    {
        WorkflowInvariant.Require(Steps[step].Outcome == WorkflowStepOutcome.Pending, "ends twice", Steps[step]);
        Steps[step].Outcome = outcome;
        Steps[step].EndedAt = time;
        Events.Add(new StoredEvent(time, step, "", value, IsUnread: false));
    }

    /// <summary>Call it before a refusal is written. A round that has had one must replay it as the exception that its code has caught.</summary>
    public void AdoptOwnRefusals()
    {
        if (Rules == WorkflowRules.YieldingLosers && !Events.Exists(one => one.Refusal is { Kind: not RefusalKind.Deadlock }))
        {
            Rules = WorkflowRules.OwnRefusals;
        }
    }

    /// <summary>Takes back the failures that have ended the workflow. The steps keep their ids, which services use to spot a repeat.</summary>
    public WorkflowHistory ReopenCauses()
    {
        ReopenRefusal();
        Events.RemoveAll(one => one.Step >= 0 && Steps[one.Step].IsCause);
        KnownEvents = Events.Count;
        for (int index = 0; index < Steps.Count; index++)
        {
            if (Steps[index].IsCause)
            {
                Steps[index] = new StoredStep(Steps[index].Name) { Id = Steps[index].Id };
            }
        }

        return this;
    }

    /// <summary>Raises the limit of steps, and drops the steps that the old limit has kept from starting.</summary>
    public WorkflowHistory RaiseLimit(int extraSteps)
    {
        ExtraSteps = extraSteps;
        int kept = Steps.FindLastIndex(step => step is not { StartedAt: 0, Outcome: WorkflowStepOutcome.Failed }) + 1;
        Steps.RemoveRange(kept, Steps.Count - kept);
        Events.RemoveAll(one => one.Step >= kept);
        KnownEvents = Events.Count;
        return this;
    }

    /// <summary>Takes back the failure of a child that has been retried, before any code has acted on it.</summary>
    public void Reopen(int step)
    {
        Events.RemoveAll(one => one.Step == step);
        KnownEvents = Events.Count;
        Steps[step].Outcome = WorkflowStepOutcome.Pending;
    }

    /// <summary>Names in the status's error the children that failed under a cancel, and the unread signals, which also get a step.</summary>
    public void NoteLooseEnds(long time)
    {
        List<string> notes =
        [
            .. from child in Steps
               where child is { Kind: StepKind.Workflow, Outcome: WorkflowStepOutcome.Cancelled, Error: not null }
                   && !WorkflowCodes.IsReserved(child.Code)
               select $"The child {child} has failed instead of ending, so see its status.",
        ];
        foreach (IGrouping<string, StoredEvent> unread in Events.Where(one => one.IsUnread).GroupBy(one => one.Signal, StringComparer.Ordinal))
        {
            string note = FormattableString.Invariant($"It has ended with {unread.Count()} unread {unread.Key}.");
            Steps.Add(new StoredStep(unread.Key) { Outcome = WorkflowStepOutcome.Cancelled, EndedAt = time, Error = note });
            notes.Add(note);
        }

        if (notes.Count > 0)
        {
            Error = string.Join(' ', Error is null ? notes : notes.Prepend(Error.TrimEnd('.') + "."));
        }
    }

    public WorkflowStatus ToStatus() => new(
        Phase,
        Progress,
        [.. Steps.Where(step => step.IsAwaited && Phase == WorkflowPhase.Running).Select(step => step.ToString())],
        CodedError.Of(FailureCode, Error),
        Cancel is not null,
        Code,
        TimeOf(StartedAt),
        TimeOf(ChangedAt));

    public IEnumerable<WorkflowStep> ToSteps() => Steps.Select(step =>
        new WorkflowStep(step.ToString(), step.Outcome, TimeOf(step.StartedAt), TimeOf(step.DueAt), TimeOf(step.EndedAt), ErrorOf(step)));

    /// <summary>Drops the refusal that has ended the workflow. The steps that it has failed are causes, which a wait does not store.</summary>
    private void ReopenRefusal()
    {
        int last = Events.FindLastIndex(one => one is { Step: < 0, Refusal: not null });
        if (last < 0 || Events[last].Refusal!.Code != FailureCode)
        {
            return;
        }

        Events.RemoveAt(last);
        foreach (StoredEvent failure in Events.Skip(last).Where(one => one.Refusal is not null))
        {
            Steps[failure.Step].IsCause = true;
        }
    }

    private static string? ErrorOf(StoredStep step) =>
        step is { Kind: StepKind.Effect, Outcome: WorkflowStepOutcome.Failed or WorkflowStepOutcome.Cancelled, MayHaveHappened: true }
            ? $"{(step.Error ?? "It was abandoned").TrimEnd('.')}. It may have taken effect."
            : step.Error;

    private static DateTimeOffset? TimeOf(long ticks) => ticks == 0 ? null : new DateTimeOffset(ticks, TimeSpan.Zero);
}
