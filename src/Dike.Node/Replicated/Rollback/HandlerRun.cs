namespace Dike.Node.Replicated;

/// <summary>The machine that a command's handler runs on.</summary>
internal enum RunTarget
{
    /// <summary>The key's own, in place.</summary>
    Key,

    /// <summary>A new one, because the key has no state. It is dropped unless the command succeeds.</summary>
    NewKey,

    /// <summary>A transaction's copy. The <see cref="PartRunner"/> judges missing keys and unique values for its whole part.</summary>
    Copy,

    /// <summary>Any machine that the <see cref="RingSteps"/> run on. They too judge missing keys and unique values.</summary>
    Step,
}

/// <summary>How a command's handler runs.</summary>
/// <param name="Target">On which machine.</param>
/// <param name="Rollback">Checks the state that it leaves.</param>
/// <param name="Log">Takes its changes of state collections. Null for a machine without any.</param>
internal readonly record struct HandlerRun(RunTarget Target, KeyRollback Rollback, ChangeLog? Log)
{
    /// <summary>Whether no other command must commit with it.</summary>
    public bool IsByItself => Target is RunTarget.Key or RunTarget.NewKey;
}
