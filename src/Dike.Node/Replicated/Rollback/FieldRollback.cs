using System.Runtime.CompilerServices;

namespace Dike.Node.Replicated;

/// <summary>
/// For <see cref="UndoKind.Fields"/>. The dispatch table puts the fields back if the handler itself refuses, so only a refusal by the group needs
/// a copy.
/// </summary>
internal sealed class FieldRollback(HandlerInvoker handler, UndoPoints points) : KeyRollback(checksState: false)
{
    private object? _original;

    /// <summary>The fields hold nothing mutable, so a shallow copy is enough.</summary>
    public static object Copy(object machine) => MemberwiseClone(machine);

    public override void ExpectOverruling(object machine) => _original = Copy(machine);

    public override void Undo(ref KeptMachine kept, uint method, in CommandOutcome outcome)
    {
        if (_original is not null && IsOverruled(outcome.Result))
        {
            kept.Machine = _original;
        }

        points.Pass(handler.At.Slot);
    }

    public override void End() => _original = null;

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "MemberwiseClone")]
    private static extern object MemberwiseClone(object machine);
}
