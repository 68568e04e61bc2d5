using System.Buffers.Binary;
using System.Collections.Immutable;
using System.ComponentModel;
using Dike.Compatibility;

namespace Dike.Workflows;

/// <summary>The members in which a machine keeps its workflow. Made by generated code.</summary>
/// <param name="history">The bytes of the history.</param>
/// <param name="result">Null if the workflow has no value.</param>
/// <param name="inputs">By parameter: those of the current method in their order, then those that only retired methods have.</param>
/// <param name="steps">All that it can await.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WorkflowCatalog(
    WorkflowValues.Member<byte> history, WorkflowValues? result, OrderedDictionary<string, WorkflowValues> inputs, WorkflowStepType[] steps)
{
    /// <summary>The argument with which <see cref="GeneratedCommands.Timer"/> forgets an instance that has ended.</summary>
    internal const int ExpiryStep = -2;

    /// <summary>Likewise, with which it ends the wait of signals whose instance has not started.</summary>
    internal const int SignalExpiryStep = -3;

    /// <summary>Likewise, with which it rejects, to leave an empty dead letter for those signals at feature level 7.</summary>
    internal const int ExpiredSignalStep = -4;

    /// <summary>Likewise, with which it sets the expiry of an ended instance by the current <c>KeepFor</c>. Clients may send this one.</summary>
    internal const int RetentionStep = -5;

    private Func<string>? _machineName;

    /// <summary>Null unless a field has <see cref="DikeWorkflowStateAttribute"/>.</summary>
    public DikeWorkflowStateMember? State { get; init; }

    /// <summary>Null unless a key may start again.</summary>
    public DikeWorkflowInstances? Instances { get; init; }

    /// <summary>Whether writing the state or a reply may run the user's code, which a replay would not run as often as a suspended run.</summary>
    public bool AlwaysReplays { get; init; }

    internal bool HasUpdates { get; } = Array.Exists(steps, step => step.TicketOf is not null);

    /// <summary>The machine's wire name.</summary>
    internal string MachineName => _machineName!();

    internal WorkflowValues? Result => result;

    internal OrderedDictionary<string, WorkflowValues> Inputs => inputs;

    internal Dictionary<string, WorkflowStepType> Steps { get; } = steps.ToDictionary(step => step.Name);

    internal static bool IsRetentionOrder(MethodContract method, ReadOnlySpan<byte> arguments) => IsTimer(method, arguments, RetentionStep);

    /// <summary>Whether a command is a generated one that can run the method. It changes the stored values only through the engine.</summary>
    internal bool Advances(MethodContract command) =>
        command.Name is GeneratedCommands.Timer or GeneratedCommands.Start or GeneratedCommands.RunAsChild or GeneratedCommands.Cancel
        || Array.Exists(steps, step => step.Command == command.Name || SignalCommandOf(step) == command.Name
            || SignalCommandOf(step, GeneratedCommands.SignalOrStartPrefix) == command.Name);

    /// <param name="machineName">Is asked later, because a machine's contract may not exist yet when its engine is made.</param>
    internal WorkflowCatalog NamedBy(Func<string> machineName)
    {
        _machineName = machineName;
        return this;
    }

    internal ref ImmutableArray<byte> HistoryOf(object machine) => ref history(machine);

    internal WorkflowStepType SignalOf(Type type) =>
        Steps.Values.FirstOrDefault(step => StoredStep.KindOf(step.Name) == StepKind.Signal && step.Values!.Type == type)
        ?? throw new InvalidOperationException($"The workflow's class does not declare this signal. Add [Awaits<{type.Name}>] to it.");

    /// <returns>False if a deploy has deleted the signals of its type.</returns>
    internal bool TryGetSignal(object machine, StoredEvent signal, out object? value)
    {
        value = null;
        return Steps.GetValueOrDefault(signal.Signal)?.Values is { } values && values.TryGet(machine, signal.Value, out value);
    }

    /// <summary>Drops the values of all steps and signals, except those of some signals.</summary>
    /// <returns>These signals, with their new places.</returns>
    internal StoredEvent[] KeepOnly(object machine, IEnumerable<StoredEvent> signals)
    {
        List<(StoredEvent Signal, object? Value)> kept = [];
        foreach (StoredEvent signal in signals)
        {
            if (TryGetSignal(machine, signal, out object? value))
            {
                kept.Add((signal, value));
            }
        }

        foreach (WorkflowStepType step in Steps.Values)
        {
            step.Values?.Clear(machine);
        }

        return [.. kept.Select(one => one.Signal with { Value = Steps[one.Signal.Signal].Values!.Add(machine, one.Value) })];
    }

    private static bool IsTimer(MethodContract method, ReadOnlySpan<byte> arguments, int step) =>
        method.Name == GeneratedCommands.Timer && arguments.Length == sizeof(int) && BinaryPrimitives.ReadInt32LittleEndian(arguments) == step;

    private static string? SignalCommandOf(WorkflowStepType step, string prefix = GeneratedCommands.SignalPrefix) =>
        StoredStep.KindOf(step.Name) == StepKind.Signal ? prefix + step.Name["signal ".Length..] : null;
}
