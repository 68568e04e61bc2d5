using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Replicated;

/// <summary>A step of a procedure that a timer or a message runs. A restore may repeat that, and its effects must get the same ids.</summary>
/// <param name="Procedure">The timer or message.</param>
/// <param name="Number">Counts the procedure's commands.</param>
internal sealed record HeldStep(HeldCommand Procedure, int Number) : HeldCommand(Procedure.Key, Procedure.Method, Procedure.Arguments)
{
    public override IdSecret? OriginOfRun() => Procedure.OriginOfRun()?.OriginOfStep(Number);

    protected override CommandId IdAt(GroupId group, Slot slot, ulong timerSalt) => Procedure.ToCommand(group, slot, default, timerSalt).CommandId;
}
