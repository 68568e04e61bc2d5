namespace Dike.Client;

/// <summary>Judges the calls that a host makes at its startup: before its node runs, or for a ring that a rollout is yet to bring.</summary>
internal interface IStartupCalls
{
    bool IsHostStopping { get; }

    /// <summary>Whether a call that the calling code begins now belongs to the startup. The call of a request never does.</summary>
    bool IncludeCaller { get; }

    /// <summary>Why a call that begins before the node runs fails at once. Null lets it wait.</summary>
    string? RefuseEarlyCall();

    /// <summary>Whether a call of the startup to a missing ring waits without using up its timeout.</summary>
    bool Hold(string ring);

    /// <summary>Why a call that has been held for <paramref name="age"/> fails after all. Null lets it wait.</summary>
    string? RefuseHeldCall(TimeSpan age);
}
