namespace Dike.Workflows;

/// <summary>Finds the ways out for a failed instance, by trial replays. It changes nothing.</summary>
internal sealed class WorkflowRecovery<T>(WorkflowEngine<T> engine, T machine, string key, bool hasScopes)
    where T : class, IStateMachine<T>
{
    /// <summary>False in a command below <see cref="Wire.FeatureLevels.HeardRefusals"/>.</summary>
    public bool MayRaiseLimit { get; init; } = true;

    /// <summary>False in a command below <see cref="Wire.FeatureLevels.OwedWork"/>.</summary>
    public bool KeepsOwedWork { get; init; } = true;

    private WorkflowHistory History => field ??= engine.Code.Read(machine);

    private IEnumerable<WorkflowMethod<T>> Methods => engine.Code.Claiming(History, hasScopes).Prepend(engine.Code.Current).Distinct();

    public OpenWork FindOpenWork()
    {
        if (History.Phase != WorkflowPhase.Failed)
        {
            return OpenWork.None;
        }

        if (History.Open != OpenWork.Unknown)
        {
            return History.Open;
        }

        if (hasScopes && FindUnwinding() is { Replay: var replay })
        {
            return WorkflowFailure.Of(replay, KeepsOwedWork)?.Open ?? OpenWork.Method;
        }

        return FindNamedCompensation() is null ? OpenWork.None : OpenWork.Compensation;
    }

    /// <summary>A method that can run the instance's compensation, or null. Its own code comes first.</summary>
    public (WorkflowMethod<T> Method, WorkflowReplay Replay)? FindUnwinding()
    {
        foreach (WorkflowMethod<T> method in engine.Code.Owning(History).Union(Methods))
        {
            if (engine.Code.Replay(method, machine, key, engine.Code.Read(machine), comparesArguments: true) is { Fault: null } replay)
            {
                return (method, replay);
            }
        }

        return null;
    }

    /// <summary>The method and the history on which a retry continues, or null and the reason.</summary>
    public (WorkflowMethod<T> Method, WorkflowHistory History)? FindResumption(out string? obstacle)
    {
        obstacle = null;
        bool mayReopen = true;

        // A request has no id by which its target could spot a repeat.
        if (hasScopes && History.Steps.Find(step => step is { IsCause: true, Kind: StepKind.Ask, MayHaveHappened: true }) is { } request)
        {
            obstacle = $"{request} may have been applied, and would then run twice";
            mayReopen = false;
        }

        if (hasScopes && History.Steps.Find(step => step is { IsCause: true, Kind: StepKind.Workflow, Code: WorkflowCodes.Cancelled }) is { } child)
        {
            obstacle = $"{child} was cancelled, and stays so";
            mayReopen = false;
        }

        foreach (WorkflowMethod<T> method in Methods)
        {
            // A failed step runs again only if nothing has followed from its failure, such as compensation.
            foreach (bool reopens in (bool[])(mayReopen ? [true, false] : [false]))
            {
                WorkflowReplay trial = engine.Code.Replay(method, machine, key, Read(reopens), comparesArguments: true);
                if (trial.HasHitLimit && FindHigherLimit(method, reopens) is { } longer)
                {
                    return (method, longer);
                }

                if (MakesProgress(trial, reopens))
                {
                    return (method, Read(reopens));
                }

                obstacle ??= trial.Fault is { } fault ? $"it has compensated, or its steps do not match the code ({fault})" : "it would fail again";
            }
        }

        return null;
    }

    /// <summary>The way out that works for an instance whose compensation is open; otherwise null.</summary>
    public string? AdviseOnOpenWork() => FindOpenWork() switch
    {
        OpenWork.Unknown or OpenWork.None => null,
        OpenWork.Helpers or OpenWork.Method when FindUnwinding() is not null => WorkflowAdvice.CancelToCompensate,
        OpenWork.Helpers or OpenWork.Method or OpenWork.Compensation =>
            FindResumption(out _) is null ? WorkflowAdvice.CompensateByHand : WorkflowAdvice.RetryCompensation,
    };

    public Rejection NotCompensated() => Reply.Reject(
        "not-compensated",
        hasScopes
            ? $"The workflow has failed. {WorkflowAdvice.IsOpen} {AdviseOnOpenWork()}"
            : $"The workflow has failed at {FindNamedCompensation()}, so its compensation may be unfinished. "
                + "Retry it from there, or cancel it with the mode Terminate.");

    public Rejection CannotResume(string? obstacle)
    {
        string advice = "Deploy a fix, retry it from its start, or cancel it.";
        if (hasScopes)
        {
            bool hasDoneNothing = !History.Steps.Exists(step => step.MayHaveHappened);
            advice = AdviseOnOpenWork() ?? (hasDoneNothing ? "Retry it from its start, or cancel it." : "Cancel it.");
        }

        return Reply.Reject("cannot-resume", $"The workflow cannot resume: {obstacle}. {advice}");
    }

    private StoredStep? FindNamedCompensation() =>
        History.Steps.Find(step => step.IsCause && engine.Catalog.Steps.GetValueOrDefault(step.Name) is { IsCompensation: true });

    private WorkflowHistory Read(bool reopens) => reopens ? engine.Code.Read(machine).ReopenCauses() : engine.Code.Read(machine);

    /// <summary>The history with the lowest limit of steps that lets the method continue, or null.</summary>
    private WorkflowHistory? FindHigherLimit(WorkflowMethod<T> method, bool reopens)
    {
        const int Raise = WorkflowReplay.MaxSteps;
        for (int extra = History.ExtraSteps + Raise; MayRaiseLimit && extra <= WorkflowReplay.MaxExtraSteps; extra += Raise)
        {
            WorkflowReplay trial = engine.Code.Replay(method, machine, key, Raised(extra), comparesArguments: true);
            if (!trial.HasHitLimit)
            {
                return MakesProgress(trial, reopens) ? Raised(extra) : null;
            }
        }

        return null;

        WorkflowHistory Raised(int extra)
        {
            WorkflowHistory history = engine.Code.Read(machine).RaiseLimit(extra);
            return reopens ? history.ReopenCauses() : history;
        }
    }

    private bool MakesProgress(WorkflowReplay trial, bool reopens)
    {
        if (trial.Fault is not null)
        {
            return false;
        }

        if (!hasScopes)
        {
            return trial.Root.Failure is null or WorkflowCancelledException;
        }

        // Compensation that runs again is progress, even if the method's own failure stays.
        return WorkflowFailure.Of(trial, KeepsOwedWork) is not { } failure
            || (reopens && failure.Open != OpenWork.Compensation && FindOpenWork() == OpenWork.Compensation);
    }
}
