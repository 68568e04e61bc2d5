namespace Dike.Wire;

/// <summary>Where a linearizable read-only procedure may run. Needs <see cref="FeatureLevels.PassedReports"/>.</summary>
internal enum ReadPass : byte
{
    /// <summary>On the leader.</summary>
    None = 0,

    /// <summary>The leader may answer <see cref="CallStatus.ReplyElsewhere"/>, with the name of a follower.</summary>
    Allowed = 1,

    /// <summary>The leader has named this follower, which asks it for a read index.</summary>
    Passed = 2,
}
