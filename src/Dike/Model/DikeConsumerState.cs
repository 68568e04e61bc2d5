namespace Dike;

/// <summary>What an operator has decided about a consumer. Stable numbers.</summary>
public enum DikeConsumerState
{
    /// <summary>It gets events.</summary>
    Running = 0,

    /// <summary>It gets none, and its events are kept for it.</summary>
    Paused = 1,

    /// <summary>It gets none and keeps none, even while the application registers it.</summary>
    Removed = 2,
}
