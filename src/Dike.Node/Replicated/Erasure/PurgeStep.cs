using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>From an operator: clears the replicated state of what keys that were erased in any group have left in this one.</summary>
internal sealed record PurgeStep(PurgeOrder Order) : SystemCommand(SystemCommandKind.Purge)
{
    public override bool IsCallable => true;

    public static PurgeStep? TryRead(ref WireReader reader) =>
        reader.Byte() == (byte)SystemCommandKind.Purge ? new(PurgeOrder.Read(ref reader)) : null;

    protected override void Write(WireWriter writer) => Order.Write(writer);
}
