namespace Dike.Node;

/// <summary>What a command of a state machine has survived by the time its caller is answered. Chosen per class in <see cref="StateMachineOptions"/>.</summary>
public enum Durability
{
    /// <summary>A majority of the replicas has it synced to disk: it survives a loss of power everywhere at once. The default.</summary>
    Synced = 0,

    /// <summary>
    /// A majority has it in memory, and it is written within <see cref="DikeNodeOptions.BufferedInterval"/>. It survives as long as fewer than a majority of the replicas crash within
    /// that time. After a worse crash the group goes on with the best log that is left, once all its replicas are back, and says so (event 2409).
    /// </summary>
    Buffered = 1,

    /// <summary>
    /// A majority has it in memory, and only there: what is written is a snapshot now and then, and everything at a planned stop. It survives as long as fewer than a majority of the replicas
    /// crash before they have caught up again. After a worse crash the group goes on with the newest snapshot, as above.
    /// </summary>
    Memory = 2,
}
