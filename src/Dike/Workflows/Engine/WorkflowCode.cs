using MemoryPack;
using static System.FormattableString;

namespace Dike.Workflows;

/// <summary>Decides which of a build's methods runs an instance. The first method is the current one.</summary>
internal sealed class WorkflowCode<T>(WorkflowCatalog catalog, WorkflowMethod<T>[] methods)
    where T : class, IStateMachine<T>
{
    public WorkflowMethod<T> Current => methods[0];

    public WorkflowMethod<T>[] Methods => methods;

    public WorkflowHistory Read(T machine) => HistoryCodec.Read(catalog.HistoryOf(machine));

    public WorkflowReplay Replay(WorkflowMethod<T> method, T machine, string key, WorkflowHistory history, bool comparesArguments = false)
    {
        var replay = new WorkflowReplay(history, catalog, CopyIfMutable(machine, out long bytes), comparesArguments)
        {
            CopiedBytes = bytes,
            Outline = method.Outline,
        };
        replay.Run(method.Run, key);
        return replay;
    }

    /// <summary>Gives what <see cref="Replay"/> would, from a suspended replay of the same method and history.</summary>
    public static WorkflowReplay Continue(WorkflowReplay replay, T machine)
    {
        replay.Continue(CopyIfMutable(machine, out long bytes));
        replay.CopiedBytes = bytes;
        return replay;
    }

    /// <summary>The methods that claim an instance, in the order in which they may take it.</summary>
    /// <param name="history">Its history.</param>
    /// <param name="hasScopes">False for the order of 0.4, in which <c>*</c> comes before the instance's own code.</param>
    public IEnumerable<WorkflowMethod<T>> Claiming(WorkflowHistory history, bool hasScopes = true)
    {
        WorkflowMethod<T>[] continuing = history.Pin == Current.Pin ? [] : Array.FindAll(methods, method => method.Continues(history));
        return continuing.Where(method => !hasScopes || method.Names(history)).Union(Owning(history)).Union(continuing);
    }

    /// <summary>The methods that are the instance's code: exactly, and then apart from harmless edits and patches.</summary>
    public IEnumerable<WorkflowMethod<T>> Owning(WorkflowHistory history) =>
        methods.Where(method => method.Pin == history.Pin).Union(methods.Where(method => history.Stamp?.Matching(method.Outline).Any() == true));

    /// <summary>
    /// The method for the next step of a running instance, or null. An instance that no method claims gets here only in Development, because
    /// other nodes refuse the build. The choice must not depend on the environment, which replicas need not share.
    /// </summary>
    public WorkflowMethod<T>? Choose(T machine, string key, WorkflowHistory history, bool hasScopes)
    {
        string pin = history.Pin;
        if (pin.Length == 0 || pin == Current.Pin)
        {
            return Current;
        }

        return Claiming(history, hasScopes).Append(Current).FirstOrDefault(method => method.Pin == pin || FindMismatch(method, machine, key) is null);
    }

    /// <summary>Why a method cannot take a running instance from where it stands, or null.</summary>
    public string? FindMismatch(WorkflowMethod<T> method, T machine, string key)
    {
        WorkflowReplay replay = Replay(method, machine, key, Read(machine), comparesArguments: true);
        if (replay.Fault is not null)
        {
            return replay.Fault;
        }

        if (replay.Steps.Count > replay.Recorded)
        {
            return Invariant($"the code has {replay.Steps[replay.Recorded].Stored} as step {replay.Recorded + 1}, which the instance has passed");
        }

        // A wait that has started keeps its timer, so it can neither gain a timeout nor lose one.
        LiveStep? other = replay.Steps.Find(step => step.IsAwaited != step.Stored.IsAwaited
            || (step.Stored is { IsWait: true, StartedAt: > 0, Outcome: not WorkflowStepOutcome.Succeeded }
                && step.Wait.Length.HasValue != step.Stored.DueAt > 0));
        return other is null ? null : Invariant($"the code waits for step {other.Index + 1}, {other.Stored}, in another way");
    }

    /// <summary>The method may change the objects that it is given, and the next replay must get them as they were.</summary>
    public static T CopyIfMutable(T machine, out long memoryBytes)
    {
        memoryBytes = 0;
        if (T.Contract.Undo == UndoKind.Fields)
        {
            return machine;
        }

        byte[] state = EncodedArguments.Of(machine, static (ref writer, value) => T.ExportUntracked(value, ref writer), T.Contract.HasPackables);
        using MemoryPackReaderOptionalState options = MemoryPackReaderOptionalStatePool.Rent(MemoryPackSerializerOptions.Default);
        var reader = new MemoryPackReader(state, options);
        long allocated = GC.GetAllocatedBytesForCurrentThread();
        T copy = T.Create();
        T.ImportUntracked(copy, machine, ref reader);
        memoryBytes = GC.GetAllocatedBytesForCurrentThread() - allocated;
        return copy;
    }
}
