using System.Collections.Immutable;
using System.ComponentModel;

namespace Dike.Workflows;

/// <summary>A generated member of the state that holds the values of one input or step. Being typed, they migrate like any state.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class WorkflowValues
{
    /// <summary>Reaches the member.</summary>
    public delegate ref ImmutableArray<T> Member<T>(object machine);

    internal abstract Type Type { get; }

    /// <summary>Called by generated code.</summary>
    public static WorkflowValues Of<T>(Member<T> member) => new Typed<T>(member);

    /// <returns>The index of the value.</returns>
    internal abstract int Add(object machine, object? value);

    internal abstract bool TryGet(object machine, int index, out object? value);

    /// <summary>Moves the later values up. Nothing happens if there is no such value.</summary>
    internal virtual void RemoveAt(object machine, int index) => throw new NotSupportedException("Make the values with WorkflowValues.Of.");

    internal abstract void Clear(object machine);

    private sealed class Typed<T>(Member<T> member) : WorkflowValues
    {
        internal override Type Type => typeof(T);

        internal override int Add(object machine, object? value)
        {
            member(machine) = member(machine).Add((T)value!);
            return member(machine).Length - 1;
        }

        internal override bool TryGet(object machine, int index, out object? value)
        {
            bool isThere = index >= 0 && index < member(machine).Length;
            value = isThere ? member(machine)[index] : null;
            return isThere;
        }

        internal override void RemoveAt(object machine, int index)
        {
            if (index < member(machine).Length)
            {
                member(machine) = member(machine).RemoveAt(index);
            }
        }

        internal override void Clear(object machine) => member(machine) = [];
    }
}
