using System.Collections.Concurrent;
using System.ComponentModel;

namespace Dike.Workflows;

/// <summary>Schedules and sends the commands that every workflow's machine has. Made by generated code.</summary>
/// <typeparam name="T">The machine's class.</typeparam>
/// <param name="timer">Names the command behind <see cref="WorkflowEngine{T}.Wake"/>.</param>
/// <param name="alarm">Names the one behind <see cref="WorkflowEngine{T}.RaiseAlarm"/>.</param>
/// <param name="notify">Names the one behind <see cref="WorkflowEngine{T}.FollowParent"/>.</param>
/// <param name="answer">Names the one by which a parent takes this workflow's outcome and value.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WorkflowCalls<T>(
    Action<Schedule<T>, int> timer,
    Action<Schedule<T>> alarm,
    Action<Schedule<T>, Guid, WorkflowCancelMode?, bool> notify,
    Action<Schedule<T>, AskResult, object?> answer)
    where T : class, IStateMachine<T>
{
    private readonly ConcurrentDictionary<string, MachineContract> _aliases = [];

    internal Action<Schedule<T>, int> Timer => timer;

    internal Action<Schedule<T>> Alarm => alarm;

    internal void NotifyChild(CommandContext context, StoredStep step, WorkflowCancelMode? cancel, bool isWaiting)
    {
        // With the step's id, the node can answer for a child that the notice does not reach.
        Guid id = isWaiting && context.Level >= Wire.FeatureLevels.WithdrawnCalls ? step.Id : default;
        Send(context, step.Name.Split(' ')[1], step.Ring, step.Key, to => notify(to, step.Id, cancel, isWaiting), id);
    }

    internal void AnswerParent(CommandContext context, WorkflowParent parent, AskResult outcome, object? value) => Send(
        context, parent.Machine, parent.Address.Ring, parent.Address.Key, to => answer(to, outcome with { Id = parent.Step }, value), parent.Step);

    /// <summary>
    /// A child does not know its parent's class. But both declare the command, so the child sends its own under the parent's name,
    /// and the parent converts it like any message.
    /// </summary>
    private void Send(CommandContext context, string machine, string? ring, string key, Action<Schedule<T>> call, Guid step = default)
    {
        CommandRequest own = CommandContext.Capture(scratch => call(scratch.Send<T>(key)));
        MachineContract target = _aliases.GetOrAdd(machine, AliasOf);
        context.Leave(own with { Machine = target, Method = target.Find(own.Method.Tag)!, Id = step }, ring);
    }

    private static MachineContract AliasOf(string name)
    {
        MachineContract own = T.Contract;
        return new MachineContract(name, own.Scope, 1, 1, "", own.Hash, [.. own.Methods.Select(method => method with { })])
        {
            Text = string.Concat(own.Sheet!.Lines.Select(line => $"{line with { Machine = name }}\n")),
            Notes = string.Concat(Compatibility.SchemaNote.AllIn(own.Schema.Text, own.Name).Select(note => note.ToLine(name))),
        };
    }
}
