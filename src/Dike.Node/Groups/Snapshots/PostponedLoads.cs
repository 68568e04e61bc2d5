namespace Dike.Node.Groups.Snapshots;

/// <summary>
/// Counts the loads of a replica's own snapshot that found the disk full, and says when to repeat one. A load writes if it copies or
/// converts records on disk. The snapshot is sound, so the replica waits for space and does not halt.
/// </summary>
internal sealed class PostponedLoads
{
    /// <summary>A conversion may run long before it runs out of space.</summary>
    private const int RetryTicks = 200;

    private int _count;
    private int _ticks;

    public bool Any => _count > 0;

    public void Add() => _count++;

    /// <returns>Whether one load is to be repeated now.</returns>
    public bool Tick()
    {
        if (!Any)
        {
            return false;
        }

        _ticks++;
        if (_ticks < RetryTicks)
        {
            return false;
        }

        _ticks = 0;
        _count--;
        return true;
    }
}
