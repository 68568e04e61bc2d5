using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Dike.Workflows;

/// <summary>A <see cref="WorkflowTask"/> with a value.</summary>
/// <typeparam name="T">The value's type.</typeparam>
[AsyncMethodBuilder(typeof(WorkflowTaskBuilder<>))]
public sealed class WorkflowTask<T> : WorkflowTask
{
    internal WorkflowTask()
    {
    }

    /// <inheritdoc cref="WorkflowTask.GetAwaiter"/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public new WorkflowAwaiter<T> GetAwaiter() => new(this);
}
