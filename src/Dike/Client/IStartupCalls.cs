namespace Dike.Client;

/// <summary>Lets the calls that a host makes at its startup wait for a ring that a rollout is yet to bring.</summary>
internal interface IStartupCalls
{
    bool IsHostStopping { get; }

    /// <summary>Whether a call to a missing ring, begun <paramref name="age"/> ago, waits without using up its timeout.</summary>
    bool Hold(string ring, TimeSpan age);
}
