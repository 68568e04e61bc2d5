using System.ComponentModel;

namespace Dike.Workflows;

/// <summary>The fields behind <c>flow.State</c>. Made by generated code.</summary>
/// <remarks>A replay must not see what an earlier replay has set, so the method reads the value with which its round began.</remarks>
/// <param name="read">Reads the fields of a machine.</param>
/// <param name="write">Sets them.</param>
/// <param name="start">Keeps the value with which the round began, and then those to which a refusal has rolled it back.</param>
/// <param name="create">Makes an empty machine.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class DikeWorkflowStateMember(Func<object, object?> read, Action<object, object?> write, WorkflowValues start, Func<object> create)
{
    /// <summary>What the method has last set, or else the value with which the round began.</summary>
    public static object? ValueIn(WorkflowContext flow)
    {
        ArgumentNullException.ThrowIfNull(flow);
        WorkflowReplay replay = flow.Replay;
        replay.Refusals.Read();
        return (replay.State ??= new(replay.Catalog.State!.StartOf(replay.Machine))).Value;
    }

    /// <summary>Sets the value. The fields get it at the end of the command.</summary>
    public static void SetValueIn(WorkflowContext flow, object? value)
    {
        ArgumentNullException.ThrowIfNull(flow);
        flow.Replay.Refusals.Assign();
        flow.Replay.State = new(value);
    }

    /// <summary>A new instance begins with the initial values, a next round with the last, and a retried round as it began before.</summary>
    /// <param name="machine">The machine.</param>
    /// <param name="before">The phase from which the round begins.</param>
    internal void Begin<T>(T machine, WorkflowPhase before)
        where T : class, IStateMachine<T>
    {
        if (before == WorkflowPhase.Failed)
        {
            return;
        }

        if (before is WorkflowPhase.Completed or WorkflowPhase.Cancelled)
        {
            write(machine, CopyOf<T>(read(create())));
        }

        start.Clear(machine);
        start.Add(machine, CopyOf<T>(read(machine)));
    }

    /// <summary>Also if the method has not touched the state, because a retry may have taken back the code that had set it.</summary>
    internal void Publish<T>(T machine, WorkflowReplay replay)
        where T : class, IStateMachine<T>
    {
        if (replay.State is { } set)
        {
            write(machine, CopyOf<T>(set.Value));
        }
        else if (start.TryGet(machine, 0, out object? first))
        {
            write(machine, CopyOf<T>(first));
        }
    }

    /// <summary>Keeps what the fields hold, so that each replay can roll back to it.</summary>
    /// <returns>Its index.</returns>
    internal int KeepPublished<T>(T machine)
        where T : class, IStateMachine<T>
    {
        if (!start.TryGet(machine, 0, out _))
        {
            start.Add(machine, CopyOf<T>(read(create())));
        }

        return start.Add(machine, CopyOf<T>(read(machine)));
    }

    internal void RollBack(WorkflowReplay replay, int index)
    {
        if (start.TryGet(replay.Machine, index, out object? value))
        {
            replay.State = new(value);
        }
    }

    internal void End(object machine) => start.Clear(machine);

    /// <summary>A round has no stored value if it began before its class had this state.</summary>
    private object? StartOf(object machine) => start.TryGet(machine, 0, out object? value) ? value : read(create());

    /// <summary>The method may still change its objects, and no object may stand in two members.</summary>
    private object? CopyOf<T>(object? value)
        where T : class, IStateMachine<T>
    {
        if (T.Contract.Undo == UndoKind.Fields)
        {
            return value;
        }

        var carrier = (T)create();
        write(carrier, value);
        return read(WorkflowCode<T>.CopyIfMutable(carrier, out _));
    }
}
