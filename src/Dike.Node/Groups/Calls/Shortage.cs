namespace Dike.Node.Groups;

/// <summary>Why a group takes no commands although it is led: they could not be stored.</summary>
/// <param name="Reason">What is full, for the caller.</param>
/// <param name="IsPassing">Whether a member that has space is about to lead instead: the caller should ask again soon.</param>
internal sealed record Shortage(string Reason, bool IsPassing)
{
    /// <summary>Set if memory is short. Then only <see cref="Growth"/> is refused.</summary>
    public MemoryPressure? Memory { get; init; }

    /// <summary>Whether undelivered messages take much of that memory, which only their delivery frees.</summary>
    public bool IsOfMessages { get; init; }
}
