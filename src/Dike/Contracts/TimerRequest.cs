namespace Dike;

/// <summary>A timer that a command sets. Buffered in its context: it takes effect only if the command itself is neither rejected nor failed.</summary>
/// <param name="Call">What is to run, and how much later.</param>
/// <param name="Method">The number of the command on the wire.</param>
/// <param name="Arguments">The serialized arguments.</param>
/// <param name="Every">Null unless it is a schedule.</param>
internal readonly record struct TimerRequest(ScheduledCall Call, uint Method, byte[] Arguments, Recurrence? Every);
