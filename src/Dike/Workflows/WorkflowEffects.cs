using System.ComponentModel;

namespace Dike.Workflows;

/// <summary>Made by <see cref="WorkflowContext{T}.Start()"/>. The generator gives it each effect of the machine as a method.</summary>
/// <typeparam name="T">The machine's class.</typeparam>
public readonly struct WorkflowEffects<T>
    where T : class
{
    private readonly WorkflowReplay _replay;
    private readonly DikeEffectOptions? _options;

    internal WorkflowEffects(WorkflowReplay replay, DikeEffectOptions? options = null)
    {
        _replay = replay;
        _options = options;
    }

    /// <summary>Adds a step. Called by generated code.</summary>
    /// <typeparam name="TValue">The effect's value.</typeparam>
    /// <param name="name">The name of the step's type.</param>
    /// <param name="call">Starts the effect.</param>
    /// <returns>What to await.</returns>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public WorkflowTask<TValue> AddStep<TValue>(string name, Action<EffectStarter<T>> call)
    {
        DikeEffectOptions? options = _options;
        return _replay.Call(new WorkflowTask<TValue>(), name, "", null, (context, _) => call(new EffectStarter<T>(context, options)));
    }
}
