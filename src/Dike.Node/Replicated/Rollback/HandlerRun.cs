namespace Dike.Node.Replicated;

/// <summary>What a command commits with.</summary>
internal enum RunKind
{
    /// <summary>Nothing else. The <see cref="CommandRunner"/> keeps it or rolls it back.</summary>
    Alone,

    /// <summary>The other steps of its entry. Their unique values are claimed after the last one.</summary>
    Step,

    /// <summary>The other steps of a transaction's part, in a later entry. Their unique values are claimed before that.</summary>
    Part,
}

/// <summary>How a command's handler runs.</summary>
/// <param name="Kind">What it commits with.</param>
/// <param name="Rollback">Checks the state that it leaves.</param>
/// <param name="Log">Takes its changes of state collections. Null for a machine without any.</param>
/// <param name="IsNewKey">Whether the key has no state, so that the <see cref="CommandRules"/> make its machine.</param>
internal readonly record struct HandlerRun(RunKind Kind, KeyRollback Rollback, ChangeLog? Log, bool IsNewKey);
