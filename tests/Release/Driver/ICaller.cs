namespace Dike.Release;

/// <summary>One stream of the load during a <see cref="RollingUpgrade"/>.</summary>
internal interface ICaller
{
    /// <summary>How much work has succeeded. Safe from any thread.</summary>
    long Progress { get; }

    Task RunAsync(Func<bool> isStopped);

    Task CheckTotalsAsync();
}
