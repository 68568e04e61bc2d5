using System.ComponentModel;

namespace Dike.Workflows;

/// <summary>The context of one machine's workflow. The generator adds <c>StartOver</c>, with the workflow's parameters.</summary>
/// <typeparam name="T">The machine's class.</typeparam>
public sealed class WorkflowContext<T> : WorkflowContext
    where T : class
{
    internal WorkflowContext(WorkflowReplay replay, string key)
        : base(replay, key)
    {
    }

    /// <summary>Runs an <see cref="EffectAttribute">effect</see> of this class: <c>await flow.Start().Charge(cents)</c>.</summary>
    /// <returns>What has the effects as methods.</returns>
    public WorkflowEffects<T> Start() => new(Replay);

    /// <summary>Runs an effect with options for this call: <c>await flow.Start(new() { MaxAttempts = 3 }).Charge(cents)</c>.</summary>
    /// <param name="options">They replace those of the effect's attribute.</param>
    /// <returns>What has the effects as methods.</returns>
    public WorkflowEffects<T> Start(DikeEffectOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        Replay.HasControlledStep = true;
        return new(Replay, options);
    }

    /// <summary>Runs a command or the workflow of any machine, exactly once: <c>await flow.Ask&lt;Stock&gt;(sku).Reserve(3)</c>.</summary>
    /// <typeparam name="TTarget">The target's class.</typeparam>
    /// <param name="key">The target's key.</param>
    /// <param name="ring">The target's ring, as for <see cref="CommandContext.Send{T}"/>.</param>
    /// <returns>What has the target's commands and its workflow as methods.</returns>
    public WorkflowTarget<T, TTarget> Ask<TTarget>(string key, string? ring = null)
        where TTarget : class => new(Replay, key, ring);

    /// <summary>Reads an argument of the workflow. Called by generated code.</summary>
    /// <typeparam name="TValue">Its type.</typeparam>
    /// <param name="name">The parameter.</param>
    /// <param name="fallback">The parameter's default value, if it has one.</param>
    /// <returns>The argument.</returns>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public TValue ReadInput<TValue>(string name, ReadOnlySpan<TValue> fallback)
    {
        if (!Replay.History.MissingInputs.Contains(name) && Replay.Catalog.Inputs[name].TryGet(Replay.Machine, 0, out object? value))
        {
            return (TValue)value!;
        }

        if (fallback.IsEmpty)
        {
            Replay.Fault = $"it was started without '{name}', which has no default value";
            return default!;
        }

        return fallback[0];
    }

    /// <summary>Ends this round of the workflow. Called by generated code.</summary>
    /// <typeparam name="TResult">The workflow's result.</typeparam>
    /// <param name="input">The arguments of the next round.</param>
    /// <returns>A task that never completes.</returns>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public WorkflowTask<TResult> EndRound<TResult>(object?[] input)
    {
        Replay.NextInput ??= input;

        // The methods that await the new round never continue, so no cancel must wait for them.
        foreach (TaskScope scope in Replay.Runner.Running?.Path ?? [])
        {
            scope.HasEnded = true;
        }

        return new WorkflowTask<TResult>();
    }
}
