using System.ComponentModel;

namespace Dike.Workflows;

/// <summary>Made by <see cref="WorkflowContext{T}.Ask"/>. The generator gives it the target's commands and its workflow as methods.</summary>
/// <typeparam name="T">The class of the workflow that asks.</typeparam>
/// <typeparam name="TTarget">The target's class.</typeparam>
public sealed class WorkflowTarget<T, TTarget>
    where TTarget : class
{
    private readonly WorkflowReplay _replay;
    private readonly (string Key, string? Ring) _to;

    internal WorkflowTarget(WorkflowReplay replay, string key, string? ring)
    {
        ArgumentNullException.ThrowIfNull(key);
        if (KeyRing.Invalid(key) is { } fault)
        {
            throw new ArgumentException(fault, nameof(key));
        }

        _replay = replay;
        _to = (key, ring);
    }

    /// <summary>Adds a step. Called by generated code.</summary>
    /// <typeparam name="TValue">The value of the command or workflow.</typeparam>
    /// <param name="name">The name of the step's type.</param>
    /// <param name="call">Sends the command. It gets the id by which a child workflow answers.</param>
    /// <returns>What to await.</returns>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public WorkflowTask<TValue> AddStep<TValue>(string name, Action<Schedule<TTarget>, Guid> call) =>
        _replay.Call(new WorkflowTask<TValue>(), name, _to.Key, _to.Ring, (context, id) => call(context.Send<TTarget>(_to.Key, _to.Ring), id));

    /// <summary>Adds a step of a helper that workflows share. Called by generated code.</summary>
    /// <typeparam name="TValue">The value of the command or workflow.</typeparam>
    /// <param name="name">The name of the step's type.</param>
    /// <param name="call">Sends the command. It gets the wire name of the asking machine, and the id by which a child workflow answers.</param>
    /// <returns>What to await.</returns>
    /// <exception cref="NotSupportedException">The build has not seen that the workflow uses this step.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public WorkflowTask<TValue> AddSharedStep<TValue>(string name, Action<Schedule<TTarget>, string, Guid> call)
    {
        string machine = _replay.Catalog.MachineName;
        if (!_replay.Catalog.Steps.ContainsKey(name))
        {
            throw new NotSupportedException(
                $"The build has not seen that {machine} uses the step '{name}'. "
                + "Keep a shared helper in the workflow's project, and call it by name.");
        }

        return AddStep<TValue>(name, (to, id) => call(to, machine, id));
    }
}
