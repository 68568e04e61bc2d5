namespace Dike.Client;

/// <summary>A client whose node runs in the same host, so that the node's settings are known before the first call.</summary>
internal interface IOwnNodeClient
{
    /// <summary>The most that a call may ask for as <see cref="DikeCallOptions.IdempotencyRetention"/>.</summary>
    TimeSpan LongestRetention { get; }
}
