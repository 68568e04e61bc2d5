namespace Dike.Node;

/// <summary>How close a node's live data is to its heap limit. Heartbeats carry the numbers.</summary>
internal enum MemoryPressure : byte
{
    None = 0,

    /// <summary>Reported, and nothing is refused.</summary>
    High = 1,

    /// <summary>New keys and large commands are refused.</summary>
    Full = 2,

    /// <summary>Small commands have added up, so all commands with arguments are refused too.</summary>
    Critical = 3,
}
