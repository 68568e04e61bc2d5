namespace Dike.Workflows;

/// <summary>The first letter of a step's name.</summary>
internal enum StepKind
{
    Ask = 'a',
    Delay = 'd',
    Effect = 'e',
    Refusal = 'r',
    Signal = 's',
    Update = 'u',
    Workflow = 'w',
}

/// <summary>Whose cancel has stopped a step. Ordinals of the history's format: never reused.</summary>
internal enum StopCause : byte
{
    /// <summary>Also of a step that the rules of 0.4 have cancelled.</summary>
    None = 0,

    Instance = 1,

    /// <summary>The code has cancelled a task, or a method has ended before its helper.</summary>
    Scope = 2,
}

/// <summary>One step in a <see cref="WorkflowHistory"/>. Times are ticks of log time, and 0 means none.</summary>
internal sealed class StoredStep(string name)
{
    /// <summary>That of its <see cref="WorkflowStepType"/>.</summary>
    public string Name => name;

    public StepKind Kind => KindOf(name);

    public bool IsWait => Kind is StepKind.Delay or StepKind.Signal or StepKind.Update;

    /// <summary>A call whose failure has arrived stays pending until the driver knows whether a cancel is thrown in its place.</summary>
    public bool IsUnderWay => StartedAt > 0 && Outcome == WorkflowStepOutcome.Pending && Error is null;

    /// <summary>Whether it is a call that has taken effect, or may have. A rejected child is one that has not started.</summary>
    public bool MayHaveHappened => !IsWait && StartedAt > 0 && !HadNoEffect && (Error is null || Kind switch
    {
        StepKind.Ask => new AskResult(Id, Code is null ? AskOutcome.Failed : AskOutcome.Rejected, Code, Error).MayHaveHappened,
        StepKind.Workflow => Code != WorkflowCodes.AlreadyStarted,
        _ => true,
    });

    /// <summary>Whether it is an effect that was declined, or was stopped before its first attempt.</summary>
    public bool HadNoEffect { get; set; }

    public StopCause StoppedBy { get; set; }

    /// <summary>Whether it is a failed child that was told to end.</summary>
    public bool IsDismissed { get; set; }

    /// <summary>The target's key; empty unless it calls another machine.</summary>
    public string Key { get; set; } = "";

    public string? Ring { get; set; }

    /// <summary>What its outcome comes with.</summary>
    public Guid Id { get; set; }

    /// <summary>Hashes of the parameters' types and of the arguments. Arguments compare only while the types are the same.</summary>
    public (uint Shape, ulong Hash) Arguments { get; set; }

    /// <summary>The <see cref="ArgumentDigest"/>, which compares once the types have changed. Empty in rounds from before feature level 7.</summary>
    public ulong[] Digest { get; set; } = [];

    public long StartedAt { get; set; }

    public long DueAt { get; set; }

    public long EndedAt { get; set; }

    public WorkflowStepOutcome Outcome { get; set; }

    public string? Code { get; set; }

    public string? Error { get; set; }

    public bool IsAwaited { get; set; }

    /// <summary>Whether its failure has left the workflow's method.</summary>
    public bool IsCause { get; set; }

    /// <summary>Whether the workflow's code has caught its failure in this replay. It is not stored.</summary>
    public bool IsCaught { get; set; }

    /// <summary>Whether it has failed in this replay because of a <see cref="StoredRefusal"/>. It is not stored.</summary>
    public bool IsRefused { get; set; }

    /// <summary>Whether this replay has taken it out of <see cref="WorkflowReplay.Open"/>. It is not stored.</summary>
    public bool IsSettled { get; set; }

    /// <summary>Whether it is a failed child that has yet to be told to end.</summary>
    /// <remarks>A child with a reserved code was cancelled, forgotten or never started. A message could create its key again.</remarks>
    public bool NeedsDismissal =>
        this is { Kind: StepKind.Workflow, Outcome: WorkflowStepOutcome.Failed, StartedAt: > 0, IsDismissed: false }
        && !WorkflowCodes.IsReserved(Code);

    public static StepKind KindOf(string name) => (StepKind)name[0];

    public static string Describe(string name, string key) => key.Length == 0 ? name : $"{name} '{key}'";

    public override string ToString() => Describe(name, Key);
}

/// <summary>The outcome of a step, or a signal. A replay hands them to the workflow in their logged order.</summary>
/// <param name="Time">Its log time.</param>
/// <param name="Step">The index of the step; -1 for a signal.</param>
/// <param name="Signal">The name of a signal's <see cref="WorkflowStepType"/>; otherwise empty.</param>
/// <param name="Value">The index in that type's <see cref="WorkflowValues"/>; -1 for none.</param>
/// <param name="IsUnread">Whether it is a signal that no step has taken.</param>
internal readonly record struct StoredEvent(long Time, int Step, string Signal, int Value, bool IsUnread)
{
    /// <summary>Of a signal that may start the next instance, the index of its arguments in the <see cref="StoredInputs"/>; otherwise 0.</summary>
    public int Input { get; init; }

    /// <summary>Null unless the event follows from the group's refusal of a command.</summary>
    public StoredRefusal? Refusal { get; init; }

    public bool IsUnreadStart => IsUnread && Input > 0;
}
