namespace Dike.Soak;

/// <summary>What the parent asks of a <see cref="SoakNode"/>, which answers each with a <see cref="Sample"/>.</summary>
internal enum NodeRequest
{
    /// <summary>Nothing but the sample.</summary>
    Sample,

    /// <summary>The customers end their visits, and begin no new one.</summary>
    Pause,

    /// <summary>The whole cluster drops its logs and its notes of erased keys.</summary>
    Purge,

    Resume,
}
