using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>Follows the <see cref="SubclassRule"/> in a log from before the first feature level. Owned by the <see cref="HandlerInvoker"/>.</summary>
internal sealed class SubclassGuard(MachineType type)
{
    // The last slot that ran in a SubclassScope.
    private Slot _refusedThrough;

    /// <summary>Precedes a command of such a log.</summary>
    public void Enter(Slot slot)
    {
        if (type.Subclasses == SubclassRule.Open)
        {
            type.Subclasses = SubclassRule.Succeed;
        }
        else if (type.Subclasses is SubclassRule.Fail or SubclassRule.Unknown)
        {
            _refusedThrough = slot;
            SubclassScope.Enter();
        }
    }

    /// <summary>Follows every command.</summary>
    public void Leave(Slot slot)
    {
        if (_refusedThrough == slot && SubclassScope.Leave() && type.Subclasses == SubclassRule.Unknown)
        {
            throw new GroupHaltedException(
                slot,
                "the command stores or returns a subclass, which failed in Dike 0.1 and succeeds since 0.2, and this node has lost its record of "
                + $"the release that logged it. Set Dike:StateMachines:{type.Contract.Name}:LoggedBy to 0.1 or 0.2, and restart the node.");
        }
    }

    /// <summary>A handler from before the group's level entry may have caught the refusal of a subclass, and must get it again.</summary>
    public void InvokeAgain(object machine, ref MachineCall call, Slot past, Slot current)
    {
        if (past > _refusedThrough || _refusedThrough == current)
        {
            type.Invoke(machine, ref call);
            return;
        }

        SubclassScope.Enter();
        try
        {
            type.Invoke(machine, ref call);
        }
        finally
        {
            SubclassScope.Leave();
        }
    }
}
