namespace Dike;

/// <summary>What an <see cref="DikeOutboxEntry"/> is.</summary>
public enum OutboxEntryKind
{
    /// <summary>A message that its target has not acknowledged.</summary>
    Message = 0,

    /// <summary>An effect.</summary>
    Effect = 1,

    /// <summary>A message that has arrived. Unless it is a dead letter, it runs as soon as no transaction locks its key.</summary>
    Received = 2,

    /// <summary>The result of an effect or a request, likewise.</summary>
    Result = 3,

    /// <summary>A timer, or a run of a schedule, whose command threw.</summary>
    Timer = 4,

    /// <summary>An event that a consumer has parked. Its method is <c>consumer:NAME</c>, and its effect id is the event's id.</summary>
    Event = 5,

    /// <summary>A request whose key waits for the reply. It is selected with the messages.</summary>
    Request = 6,
}
