namespace Dike.Workflows;

/// <summary>Decides whether a build may take over an instance, and says what has changed if it may not. No command depends on it.</summary>
internal sealed class WorkflowRefusal<T>(WorkflowEngine<T> engine, T machine, string key)
    where T : class, IStateMachine<T>
{
    private readonly WorkflowCode<T> _code = engine.Code;
    private readonly WorkflowHistory _history = engine.Code.Read(machine);

    /// <summary>A backup may hold a failed instance that no build could retry, and must still open.</summary>
    public bool IsRestore { get; init; }

    private string Subject => $"The workflow {T.Contract.Name} '{PlainText.Escape(key)}'";

    /// <summary>Why this build would strand the instance, or null. Even its own code replays it, because a migration may change values.</summary>
    public string? Find()
    {
        if (_history is { Phase: WorkflowPhase.Running, Pin.Length: > 0 })
        {
            // The first method that fits will run it, so a safer one after that is of no use.
            WorkflowMethod<T>? first = _code.Claiming(_history).FirstOrDefault(method => FindMismatch(method) is null);
            return first is not null && MayRun(first) ? null : ExplainRunning(first);
        }

        bool isOpen = _history.Open is OpenWork.Compensation or OpenWork.Helpers;
        if (_history.Phase != WorkflowPhase.Failed || !(isOpen || (!IsRestore && NeedsRetry())))
        {
            return null;
        }

        var recovery = new WorkflowRecovery<T>(engine, machine, key, hasScopes: true);
        if (recovery.FindUnwinding() is not null || recovery.FindResumption(out _) is not null)
        {
            return null;
        }

        string loss = isOpen
            ? "with its compensation open, and this build could not finish that"
            : "after a step that took effect, and this build could not retry it";
        return $"{Subject} has failed on code {WorkflowPins.Shorten(_history.Code)} {loss}: {FindMismatch(_code.Current)}. {WorkflowPins.KeepRetired}"
            + "Or first retry or cancel the instance on the running build.";
    }

    /// <summary>Why a migration to this build has deleted an unread signal, or null.</summary>
    /// <param name="wasStored">Whether the state had a place for the signals of a step before that migration.</param>
    public string? FindDeletedSignal(Func<string, bool> wasStored)
    {
        int at = _history.Events.FindIndex(one => one.IsUnread && StoredStep.KindOf(one.Signal) == StepKind.Signal
            && !engine.Catalog.TryGetSignal(machine, one, out _) && wasStored(one.Signal));
        if (at < 0)
        {
            return null;
        }

        string name = _history.Events[at].Signal["signal ".Length..];
        return $"{Subject} has an unread signal {name}, which this build would delete. Keep [Awaits] for that type until the instance has read "
            + $"the signal or has ended. If you have renamed the type, set Name = \"{name}\" in its [Awaits].";
    }

    /// <summary>Whether a failed instance has done work that it has not taken back. One that already fails to fit its code does not count.</summary>
    private bool NeedsRetry()
    {
        if (_history is { Open: OpenWork.Method, FailureCode: null } || !_history.Steps.Exists(step => step.MayHaveHappened))
        {
            return false;
        }

        int last = _history.Steps.FindLastIndex(step => step is { IsWait: false, StartedAt: > 0 });
        bool hasCompensated = last > _history.Steps.FindLastIndex(step => step.IsCause)
            && engine.Catalog.Steps.GetValueOrDefault(_history.Steps[last].Name) is { IsCompensation: true };
        return !hasCompensated;
    }

    private string? FindMismatch(WorkflowMethod<T> method) => _code.FindMismatch(method, machine, key);

    /// <summary>A method that has the instance's source may still call other code in a library, or pass another default value.</summary>
    private bool HasItsCode(WorkflowMethod<T> method) => method.Pin == _history.Pin || _history.Stamp?.IsKeptBy(method.Outline) == true;

    private bool MayRun(WorkflowMethod<T> method) => HasItsCode(method) || (method.Continues(_history) && FindUnchecked(method) is null);

    private StoredStep? FindUncompared(WorkflowMethod<T> method) =>
        _code.Replay(method, machine, key, _code.Read(machine), comparesArguments: true).Uncompared;

    /// <summary>A step without a digest, for which the method might give other values unnoticed.</summary>
    private StoredStep? FindUnchecked(WorkflowMethod<T> method) =>
        _history.Rules == WorkflowRules.Initial && !method.AcceptsUncomparedArguments ? FindUncompared(method) : null;

    /// <param name="first">The method that would run the instance, or null.</param>
    private string ExplainRunning(WorkflowMethod<T>? first)
    {
        string opening = $"{Subject} is running on code {WorkflowPins.Shorten(_history.Code)}, and this build cannot continue it. ";
        if (first is not null && first.Continues(_history))
        {
            return opening + $"{first.Name} claims that code. {ExplainUnchecked(first)}";
        }

        if (Array.Find(_code.Methods, HasItsCode) is { } same)
        {
            return opening + $"{same.Name} has its code, but takes other steps: {FindMismatch(same)}. "
                + "A package or a migrated value has changed, or a step has gained a parameter. Revert that until the instance has ended.";
        }

        WorkflowMethod<T>? copy = _code.Methods.Skip(1).Where(method => FindMismatch(method) is null).MinBy(method => ChangesOf(method).Length);
        if (copy is not null)
        {
            opening += $"If the retired {copy.Name} is that code, then it has changed{WorkflowPins.List(ChangesOf(copy))}. "
                + WorkflowPins.RestoreCopy;
            if (FindUnchecked(copy) is null)
            {
                opening += $"Only if running instances should get those changes, add \"{CodeFor(copy)}\" to its Continues. {WarnOfUncompared(copy)}";
            }
        }

        WorkflowMethod<T> current = _code.Current;
        string continues = WorkflowPins.AttributeFor(current.Continued, CodeFor(current));
        opening += _history.Stamp is null
            ? $"It has taken no step at feature level 7, so every edit counts, and Dike cannot name it. {WorkflowPins.KeepRetired}"
            : $"{current.Name} differs from that code{WorkflowPins.List(ChangesOf(current))}. "
                + WorkflowPins.AdviseOnEdit(ChangesOf(current), [CodeFor(current)], AdviseOnPatches(current));
        if (FindMismatch(current) is { } mismatch)
        {
            return opening + $"{continues} on {current.Name} continues only instances whose recorded steps match, and this one's do not: {mismatch}.";
        }

        if (FindUnchecked(current) is not null)
        {
            return opening + ExplainUnchecked(current);
        }

        return opening + $"Or, if its remaining steps should get the changes, continue on {current.Name} with {continues}; "
            + $"this instance's recorded steps match it. {WarnOfUncompared(current)}".TrimEnd();
    }

    /// <summary>An instance that has taken no step since a patch came has no record of it, and still needs its old branch.</summary>
    private string AdviseOnPatches(WorkflowMethod<T> method) =>
        Array.Exists(_history.Stamp!.Patches, patch => !method.Outline.Patches.Contains(patch.Name))
            ? "Keep that patch until 'dike workflows unused' says that it can go, or until its instances have ended, if this is a rollback. "
            : WorkflowPins.Patch + "If this build removes a patch, keep that until 'dike workflows unused' says that it can go. ";

    private string ExplainUnchecked(WorkflowMethod<T> method) =>
        $"Continues does not take this instance: the argument types of {FindUnchecked(method)} have changed, and its round began below "
        + "feature level 7, so Dike cannot compare the values. A refund could then differ from its charge. "
        + "Let the instance end on its old code and types. Only if you have checked that the new code gives the same values, "
        + $"set {nameof(WorkflowAttribute.AcceptsUncomparedArguments)} = true beside Continues = \"{CodeFor(method)}\".";

    private string[] ChangesOf(WorkflowMethod<T> method) => _history.Stamp?.FindChanges(method.Outline) ?? [];

    /// <summary>If only a library or a default has changed, the method's own code in its <c>Continues</c> would accept later changes too.</summary>
    private string CodeFor(WorkflowMethod<T> method) =>
        WorkflowPins.Shorten(_history.Stamp?.Matching(method.Outline).Any() == true ? _history.Pin : _history.Code);

    private string WarnOfUncompared(WorkflowMethod<T> method) =>
        FindUncompared(method) is { } step
            ? $"But the arguments of {step} cannot be compared, because their types have changed, so check that the code still gives the same. "
            : "";
}
