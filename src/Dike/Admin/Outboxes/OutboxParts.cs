namespace Dike;

/// <summary>The parts of an outbox.</summary>
[Flags]
public enum OutboxParts
{
    /// <summary>No entry.</summary>
    None = 0,

    /// <summary>Pending messages.</summary>
    Messages = 1,

    /// <summary>Pending effects.</summary>
    Effects = 2,

    /// <summary>Dead letters.</summary>
    DeadLetters = 4,

    /// <summary>All entries.</summary>
    All = Messages | Effects | DeadLetters,
}
