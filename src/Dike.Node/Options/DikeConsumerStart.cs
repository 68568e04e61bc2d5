namespace Dike.Node;

/// <summary>Where a consumer with a new name starts.</summary>
public enum DikeConsumerStart
{
    /// <summary>At the oldest retained events. Status warns if earlier ones were dropped.</summary>
    Oldest = 0,

    /// <summary>After the events that a partition has when its leader first registers the consumer.</summary>
    Now = 1,

    /// <summary>
    /// With a copy of each key's machine as <see cref="DikeEvent.Data"/>, followed by the events that the copy does not reflect.
    /// </summary>
    CurrentStates = 2,
}
