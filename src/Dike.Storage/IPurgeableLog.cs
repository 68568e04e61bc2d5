namespace Dike.Storage;

/// <summary>A log store that can remove old records from its files, and not only reuse their space.</summary>
internal interface IPurgeableLog
{
    /// <summary>Takes one step, and may ask groups for checkpoints. Safe from any thread.</summary>
    /// <param name="boundary">0 at first, and then as the last call has left it.</param>
    /// <returns>Whether all that was written before the first call is gone, but for what later checkpoints have copied.</returns>
    bool TryPurge(ref long boundary);
}
